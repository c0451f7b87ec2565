"""Search for a witness: one execution of the whole model that explains every event so far.

The search picks one viable transition per step, depth first, with conflict-directed backjumping (Prosser, "Hybrid
Algorithms for the Constraint Satisfaction Problem", 1993). It is incremental, so a log without ambiguity costs one
move per step. If no choice helps, it starts again from another initial state. Old steps are committed, which frees
their states: early if they leave no choice, and otherwise when the window is full.
"""

from __future__ import annotations

from collections import defaultdict, deque
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

from ..models.language import Ref
from .budget import size_of
from .events import Crashes
from .global_state import GlobalState, Mismatch
from .messages import Packet
from .process import ProcessValidator
from .steps import LocalState, LocalTransition, LogStep
from .system import LogSystem

WINDOW = 16_384
"""Number of recent steps whose choices can be revised."""

WINDOW_ELEMENTS = 2**24
"""Limit on the window times the size of the largest collection in a state, of which each step may hold a copy."""

MIN_WINDOW = 256

RECENT_SHARE = 16
"""The window divided by this is the number of steps that are kept for reports, even if they leave no choice."""

STEPS_PER_PROCESS = 16
"""Number of committed steps that each process keeps for reports."""

MAX_RETRIES = 20_000
"""Maximum number of steps that are repeated after backjumps, per event."""

Choice = tuple[LocalTransition, GlobalState | Mismatch]


@dataclass(slots=True)
class _Frame:
    """The choice at one step. `conflicts` holds the earlier steps that contributed to the failure of other choices."""

    untried: Iterator[Choice]
    state: GlobalState
    chosen: LocalTransition | None = None
    mismatches: list[Mismatch] = field(default_factory=list)
    conflicts: set[int] = field(default_factory=set)


class WitnessSearch:
    """Maintains a witness while steps are added and pruned.

    Attributes:
        state: Final state of the latest complete witness.
        failure: The furthest mismatch of the latest search, and its step (None for the start state).
        doubt: If not empty, the reason why a failed search does not prove that no witness exists.
        backjumped: Whether any choice has been revised after a global mismatch.
    """

    def __init__(
        self, system: LogSystem, processes: Mapping[Ref[Any], ProcessValidator], initial: Sequence[GlobalState]
    ) -> None:
        self._processes = processes
        self._initial = list(initial)
        """The initial states that may explain the log, until a step is committed. The witness has the first."""
        self.state = self._base = initial[0]
        self.failure: tuple[Mismatch, LogStep | None] | None = None
        self.doubt = ""
        self.backjumped = False
        self.step_count = 0
        self._system = system
        self._begun: set[Ref[Any]] = set()
        self._start: GlobalState | None = None
        self._steps: dict[int, LogStep] = {}
        self._frames: dict[int, _Frame] = {}
        self._first = 0
        self._committed: dict[Ref[Any], LocalState] = {}
        self._committed_a_guess = False
        self._window = WINDOW
        self._last_committed: defaultdict[Ref[Any], deque[LogStep]] = defaultdict(deque)
        self._crashes: list[LogStep] = []

    @property
    def is_full(self) -> bool:
        """Whether the next step will push the oldest one out of the window."""
        return len(self._steps) >= self._window

    @property
    def has_start(self) -> bool:
        """Whether no step has been committed yet."""
        return self._first == 0

    @property
    def settled_state(self) -> GlobalState | None:
        """The state after the committed steps, unless a later crash may have lost some of them."""
        return self._base if self._crash_horizon(self._first) == self._first else None

    def revisable_sends(self) -> Iterator[Packet]:
        """Yield the packets that the steps in the window may send."""
        moves = (move for step in self._steps.values() for transition in step.transitions for move in transition.moves)
        return (packet for move in moves for packet in move.sent)

    def resize_window(self) -> None:
        """Fit the window to the size of the current state."""
        largest = max([1, *[size_of(value) for fields in self.state.processes for value in fields]])
        self._window = min(WINDOW, max(MIN_WINDOW, WINDOW_ELEMENTS // largest))

    def commit_forced(self, unsaved: Iterable[int]) -> None:
        """Commit the oldest steps that leave no choice. A later crash may lose the steps numbered in `unsaved`."""
        end = self._first + len(self._frames) - max(1, self._window // RECENT_SHARE)
        end = min([end, *[number for number in unsaved if number >= self._first]])
        number = self._first
        if self._other_initial_states():
            return
        while number < end and not self._is_guess(self._steps[number]):
            number += 1
        for _ in range(self._first, self._crash_horizon(number)):
            self._commit_oldest()

    def _crash_horizon(self, number: int) -> int:
        """Return the latest step up to `number` before which no crash from that step on loses anything."""
        self._crashes = [crash for crash in self._crashes if crash.number >= self._first]
        for crash in reversed(self._crashes):
            if crash.number >= number:
                times = [move.call.lost_from for transition in crash.transitions for move in transition.moves]
                number = min([number, *[time[0] for time in times if time]])
        return number

    def _is_guess(self, step: LogStep) -> bool:
        return len(step.viable) > 1 or self._system.network.has_branched

    def add(self, step: LogStep) -> None:
        """Append the step with number `step_count`."""
        while len(self._steps) >= self._window and self._frames:
            self._commit_oldest()
        if isinstance(step.event, Crashes):
            self._crashes.append(step)
        self._steps[step.number] = step
        self.step_count += 1

    def note_beginning(self, who: Ref[Any]) -> None:
        """Take the new initial fields of a process that has not moved yet."""
        self._begun.add(who)
        self.restart()

    def _initial_of(self, who: Ref[Any], initial: GlobalState) -> LocalState:
        return self._processes[who].initial[initial.processes[self._system.index[who]]]

    def _other_initial_states(self) -> list[GlobalState]:
        """Return the initial states besides that of the witness which no process has ruled out."""
        others = []
        for initial in self._initial[1:]:
            if all(process.may_start(self._initial_of(who, initial)) for who, process in self._processes.items()):
                others.append(initial)
        return others

    def restart(self) -> None:
        """Discard all choices in the window."""
        self._start, self.doubt = None, ""
        self._frames.clear()

    def rewind(self, number: int) -> None:
        """Discard the choices from step `number` on."""
        while self._frames and self._first + len(self._frames) > number:
            self._frames.popitem()

    def rewind_last_move(self) -> None:
        """Discard the choice that produced the final state, so that `solve` checks that state again."""
        if self.state is self._start:
            self.restart()
        else:
            self.rewind(min((n for n, frame in self._frames.items() if frame.state is self.state), default=self._first))

    def invalidate(self, step: LogStep) -> None:
        """Withdraw the choice at a step if it is no longer viable."""
        frame = self._frames.get(step.number)
        if frame is not None and frame.chosen not in step.viable:
            self.rewind(step.number + 1)
            frame.chosen = None

    def solve(self) -> bool:
        """Extend or repair the witness so that it covers all steps. Return whether that succeeded."""
        if self._solve_from_start():
            return True
        given, failures, doubt = self._initial, [self.failure], self.doubt
        others = self._other_initial_states()
        for other in others:
            self._start_from([other, *(initial for initial in given if initial is not other)])
            if self._solve_from_start():
                return True
            failures.append(self.failure)
            doubt = doubt or self.doubt
        if others:
            self._start_from(given)
            self.failure, self.doubt = max(failures, key=_reach), doubt
        return False

    def _start_from(self, initial: list[GlobalState]) -> None:
        self._initial, self._base = initial, initial[0]
        self.restart()

    def _solve_from_start(self) -> bool:
        self.failure = None
        if self._start is None:
            overrides = {who: self._initial_of(who, self._initial[0]).fields for who in self._begun}
            start = self._system.start(self._base, overrides)
            if isinstance(start, Mismatch):
                self.failure, self.doubt = (start, None), start.doubt
                return False
            self._start = start
        number = earliest = self._first + max(len(self._frames) - 1, 0)
        state, retries = self._start, 0
        while number < self.step_count:
            step = self._steps[number]
            frame = self._frames.get(number)
            if frame is None:
                frame = self._frames[number] = _Frame(self._choices(step, state), state)
            if frame.chosen is not None or self._choose(step, frame):
                state, number = frame.state, number + 1
                continue
            conflicts = self._conflicts(step, frame)
            if not conflicts or retries > MAX_RETRIES:
                if conflicts or self._committed_a_guess:
                    self.doubt = "the log allows too many executions to try them all"
                self.rewind(earliest)
                return False
            number = self._backjump(conflicts)
            retries += step.number - number
            earliest = min(earliest, number)
        self.state = state
        return True

    def _source(self, step: LogStep) -> LocalState:
        """Return the local state in which the current choices leave the process before a step."""
        frame = self._frames.get(step.previous.number) if step.previous else None
        if frame is not None and frame.chosen is not None:
            return frame.chosen.after
        if step.event.who in self._committed:
            return self._committed[step.event.who]
        return step.sources[0] if step.previous else self._initial_of(step.event.who, self._initial[0])

    def _choices(self, step: LogStep, state: GlobalState) -> Iterator[Choice]:
        source = self._source(step)
        transitions = [transition for transition in step.viable if transition.before is source]
        if len(transitions) > 1:
            # Duplicates are rare in real systems, so try undelivered messages first.
            pending = {None, *self._system.network.in_flight(state.network, object)}
            transitions.sort(key=lambda transition: transition.packet not in pending)
        for transition in transitions:
            if transition in step.viable:
                for result in self._system.successors(state, transition.moves):
                    yield transition, result

    def _choose(self, step: LogStep, frame: _Frame) -> bool:
        for transition, result in frame.untried:
            if isinstance(result, Mismatch):
                frame.mismatches.append(result)
                self.doubt = self.doubt or result.doubt
            elif transition in step.viable:
                frame.chosen, frame.state = transition, result
                return True
        furthest = self.failure[1] if self.failure else None
        if frame.mismatches and (furthest is None or step.number > furthest.number):
            self.failure = frame.mismatches[0], step
        return False

    def _conflicts(self, step: LogStep, frame: _Frame) -> set[int]:
        """Return the earlier steps at which a different choice might let this step succeed."""
        conflicts = {number for number in frame.conflicts if number >= self._first}
        source = self._source(step)
        if step.previous and step.previous.number >= self._first and any(t.before is not source for t in step.viable):
            conflicts.add(step.previous.number)
        if frame.mismatches:
            packets = {mismatch.packet for mismatch in frame.mismatches}
            earlier = (self._steps[number] for number in range(self._first, step.number))
            conflicts.update(other.number for other in earlier if self._may_affect(other, packets))
        return conflicts

    def _may_affect(self, step: LogStep, packets: set[Packet | None]) -> bool:
        """Return whether the choice at a step can affect a delivery of `packets`; None stands for any other check."""
        network = self._system.network
        if len(step.viable) == 1 and not network.has_branched:
            return False
        if None in packets or isinstance(step.event, Crashes):
            return True
        moves = [move for transition in step.viable for move in transition.moves]
        return any(network.interferes(move, packet) for packet in packets if packet for move in moves)

    def _backjump(self, conflicts: set[int]) -> int:
        number = max(conflicts)
        self.rewind(number + 1)
        self._frames[number].chosen = None
        self._frames[number].conflicts |= conflicts - {number}
        self.backjumped = True
        return number

    def _commit_oldest(self) -> None:
        step, frame = self._steps.pop(self._first), self._frames.pop(self._first)
        assert frame.chosen is not None
        self._first += 1
        self._committed[step.event.who] = frame.chosen.after
        self._committed_a_guess |= self._is_guess(step) or bool(self._other_initial_states())
        del self._initial[1:]
        self._start = self._base = frame.state
        self._begun.clear()
        frame.state.previous = None
        latest = self._last_committed[step.event.who]
        latest.append(step)
        if len(latest) >= STEPS_PER_PROCESS:
            latest.popleft().previous = None


def _reach(failure: tuple[Mismatch, LogStep | None] | None) -> int:
    """Return the number of the step at which a search failed, or less if there is no such step."""
    if failure is None:
        return -2
    return -1 if failure[1] is None else failure[1].number
