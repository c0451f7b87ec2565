"""The test of the start states that one run offers."""

from __future__ import annotations

from collections.abc import Callable, Hashable
from typing import TYPE_CHECKING

from ...core import LimitExceeded, Stop, StopReason
from ...core.stored_state import StateReader, StoredState
from ...runtime.meter import allowing, charge, work_done
from ...semantics import PropertyFailed, State
from ...semantics.recovery import RecoveryChecker, Undecided
from ...semantics.recovery.checker import UnknownStart
from ...semantics.recovery.predicates import Down
from .machine_code import SECONDS_PER_STEP, SwitchingSearch
from .undecided import Patience, describe_state

if TYPE_CHECKING:
    from ...engines.native.recovery.starts import StartStates

SECONDS_PER_OFFER = 3e-6
"""The nominal price of looking at a state."""

SAMPLE_INTERVAL = 8
"""One in this many states of a walk is checked, besides those with a new local state."""

MANY_UNDECIDED = 16
"""The undecided states after which a run checks only a sample, so that it gets past their stall to others."""

MAX_UNDECIDED = 256
MAX_REPEATED_UNDECIDED = 3
"""The undecided states after which a run gives up, and its repetition. A later state is often easier to confirm."""


class StuckDetector:
    """The `is_target` of a run, which ends it once it `is_spent`, given its work and the states offered so far.

    With `is_sample`, it may pass over states. Undecided states have `patience` of their own, so that they do not take
    the work of the others.

    `states` counts those that met the precondition. States that differ only in what recovery ignores count as one.
    `unknown` counts those that need higher bounds, with which their fields are not known. `stuck` is the latest
    state that it has accepted, and `failure` the error of the goal in that state, if any.
    """

    def __init__(
        self,
        checker: RecoveryChecker,
        is_spent: Callable[[float, int], bool],
        patience: Patience,
        *,
        is_sample: bool = False,
        search_bounds: frozenset[str] = frozenset(),
        is_repetition: bool = False,
    ) -> None:
        self.checker = checker
        self._is_spent = is_spent
        self._patience = patience
        self._is_sample = is_sample
        self._is_repetition = is_repetition
        self._reads_network = checker.reads_network
        self.states = 0
        self.offered = 0
        self.unknown = 0
        self._tests = 0
        self._test_seconds = 0.0
        self.stuck: State | None = None
        self.is_stuck_in_listing = False
        self.passes_over: Callable[[State], bool] = lambda _: False
        """Whether a stuck state is known not to end the search. Raises: as `RecoveryChecker.find_stuck`."""
        self.undecided: set[tuple[object, ...]] = set()
        self.example = ""
        """The first undecided state as text."""
        self.example_state: State | None = None
        self.needs_headroom: State | None = None
        """The first state that has recovered only with a higher value of an undeclared parameter."""
        self.needs_silence: State | None = None
        """The first that has recovered only because a bound silences a sender."""
        self._search_bounds = search_bounds
        self.failure: PropertyFailed | None = None
        self._reader: StateReader | None = None
        self._checked: set[Hashable] = set()
        self._local_states: list[set[Hashable]] = []
        self._starts: dict[int, StartStates] = {}

    @property
    def has_given_up(self) -> bool:
        """Whether too many states are undecided."""
        if not (self._is_repetition and self.undecided):
            return len(self.undecided) >= MAX_UNDECIDED
        return len(self.undecided) >= MAX_REPEATED_UNDECIDED or self._patience.is_low

    @property
    def is_listing(self) -> bool:
        """Whether the latest states came from a listing."""
        return self._reader is not None and self._reader.is_listing

    @property
    def seconds_per_state(self) -> float:
        """The mean work of a test, without that of the search which has offered the state."""
        return SECONDS_PER_OFFER + self._test_seconds / max(1, self._tests)

    @property
    def is_spent(self) -> bool:
        """Whether the run has done its work."""
        return self._is_spent(work_done() - self._patience.spent, self.offered)

    @property
    def meets_failure(self) -> bool:
        """Whether a step fails during the recovery from the state at which the latest search ended."""
        evidence = self.stuck and self.checker.find_stuck(self.stuck)
        return evidence is not None and evidence.meets_failure

    def is_stuck(self, state: StoredState) -> bool:
        """Return whether a state is stuck, or the goal raises an error in it. Raises: `LimitExceeded` to give up."""
        self.offered += 1
        charge(SECONDS_PER_OFFER)
        if self.is_spent:
            raise LimitExceeded(Stop("the recovery check used up its budget", StopReason.STATES))
        if state.reader is not self._reader:  # the search has started again
            self._reader = state.reader
            self.states = 0
            self._checked = set()
            self._starts = {}
            self.unknown = 0
            self._local_states = [set() for _ in state.reader.parts(state.stored)]
        is_sample = self._is_sample or len(self.undecided) >= MANY_UNDECIDED
        if is_sample and not self._has_new_local_state(state) and self.offered % SAMPLE_INTERVAL:
            return False
        key = state.reader.identify(state.stored, with_messages=self._reads_network)
        if key in self._checked:
            return False
        self._checked.add(key)
        started = work_done()
        is_stuck = not self._is_cleared_by_dives(state) and self._examine(state.decode())
        self._tests += 1
        self._test_seconds += work_done() - started
        return is_stuck

    def _has_new_local_state(self, state: StoredState) -> bool:
        is_new = False
        for known, part in zip(self._local_states, state.reader.parts(state.stored), strict=True):
            if part not in known:
                known.add(part)
                is_new = True
        return is_new

    def _is_cleared_by_dives(self, state: StoredState) -> bool:
        """Return whether machine code shows that a state recovers, or need not."""
        first = None
        for number, search in enumerate(self.checker.list_first_searches()):
            is_padded = search.system.states.only_pads(with_messages=self._reads_network)
            if not (is_padded and isinstance(search, SwitchingSearch)):
                return False
            starts = self._starts_for(number, search, state.reader)
            dived = starts.check(state) if starts else None
            if dived is None:
                return False
            first = first or dived
            # Higher bounds could change the precondition.
            if dived.recovers and dived.choices == first.choices:
                self.states += dived.choices != 0
                return True
        return False

    def _starts_for(self, number: int, search: SwitchingSearch, reader: StateReader) -> StartStates | None:
        machine = search.machine
        starts = self._starts.get(number)
        if machine is None:
            return None
        if starts is None or starts.machine is not machine:
            from ...engines.native.recovery.starts import StartStates  # a small model never needs it

            starts = StartStates(machine, reader, self.checker.system, self.checker.list_choices_of_down)
            self._starts[number] = starts
        return starts

    def _examine(self, state: State) -> bool:
        checker = self.checker
        applied = checker.applied
        started = work_done()
        is_stuck = False
        failure = None
        charge(2 * SECONDS_PER_STEP)
        try:
            with allowing(self._patience.seconds) as allowance:
                is_stuck = checker.find_stuck(state) is not None and not self.passes_over(state)
            if allowance.is_spent:
                self._note_undecided(state, checker.last_suspect, work_done() - started)
        except UnknownStart:
            self.unknown += 1
        except PropertyFailed as failed:
            failure = failed
            is_stuck = True
        except Undecided as undecided:
            self._note_undecided(state, undecided.down, work_done() - started)
        self.states += checker.applied > applied
        if self.needs_headroom is None and checker.needed - self._search_bounds:
            self.needs_headroom = state
        if self.needs_silence is None and checker.used_up:
            self.needs_silence = state
        if is_stuck:
            self.stuck = state
            self.failure = failure
            self.is_stuck_in_listing = self.is_listing
        elif self.has_given_up:
            raise LimitExceeded(Stop("too many states are undecided", StopReason.STATES))
        return is_stuck

    def _note_undecided(self, state: State, down: Down, seconds: float) -> None:
        if not self.undecided:
            self.example = describe_state(self.checker.system, state, down)
            self.example_state = state
        self.undecided.add((state.shared, state.processes, state.network if self._reads_network else None))
        self._patience.note_undecided(seconds)
