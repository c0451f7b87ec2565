"""The search for the steps of today's model that stand in for one recorded step, because they have its effects.

A replay and an update differ only in the steps that they may add. `detours` has the rules of the one, and
`updating/new_steps` those of the other.
"""

from __future__ import annotations

from abc import ABC, abstractmethod
from collections.abc import Iterable, Iterator

from ...checker.semantics import Cut, Outcome, State, Step, StepFailed, Tried
from ..errors import TraceError
from ..moments import Moment
from .matching import StepDisabled, match_step
from .targets import StandIn, Target
from .verify import retake


class StandInSearch(ABC):
    """A breadth-first search from the state in which a target starts.

    Attributes:
        nothing: The stand-in without steps.
        attempts: The number of calls of `take`.
        cut_by: The first bound that has pruned a step which was needed.
    """

    def __init__(self, target: Target) -> None:
        self.target = target
        self.nothing = StandIn((), target.start, target.compare(()))
        self.attempts = 0
        self.cut_by = ""
        self._seen: set[tuple[State | None, int]] = set()

    def take_recorded(self, before: StandIn) -> StandIn | None:
        """Add the recorded step as a plain replay would take it, or return None if that is impossible."""
        try:
            step = match_step(self.target.system, before.end, self.target.recorded)
        except StepDisabled, TraceError:
            return None
        return self.take(before, step, is_needed=True)

    def take(self, before: StandIn, step: Step, *, is_needed: bool = False) -> StandIn | None:
        """Add a step, or return None if it is disabled or pruned. Of several results, prefer the recorded one."""
        self.attempts += 1
        try:
            tried = retake(self.target.system, before.end, step, self._has_recorded_environment)
        except StepFailed as failed:
            return self._append(before, failed.step, failed)
        if tried is None or (isinstance(tried, Cut) and not is_needed):
            return None
        return self._append(before, step, tried)

    def _has_recorded_environment(self, state: State) -> bool:
        return not self.target.compare_environment(state)

    def _append(self, before: StandIn, step: Step, tried: Tried | StepFailed) -> StandIn | None:
        if isinstance(tried, Cut):
            self.cut_by = self.cut_by or tried.bound
            return None
        moment = Moment.of(step, tried) if isinstance(tried, Outcome) else Moment(step, (), None)
        moments = (*before.moments, moment)
        return before._replace(moments=moments, end=moment.state, difference=self.target.compare(moments))

    def _list_levels(self) -> Iterator[list[StandIn]]:
        """Yield the sequences of one step, then those of two, and so on."""
        level = [self.nothing]
        self._seen = {(self.nothing.end, 0)}
        while level:
            longer = [other for before in level for other in self._extend(before)]
            yield longer
            level = self._select(longer)

    def _select(self, longer: list[StandIn]) -> list[StandIn]:
        """Return the sequences to go on from: the first one that reaches each new state."""
        return list(self._with_new_states(longer))

    def _with_new_states(self, sequences: Iterable[StandIn]) -> Iterator[StandIn]:
        for sequence in sequences:
            key = sequence.end, sequence.false_guards
            if sequence.end is not None and key not in self._seen:
                self._seen.add(key)
                yield sequence

    @abstractmethod
    def _extend(self, before: StandIn) -> Iterator[StandIn]:
        """Yield a sequence with each step that may follow it."""
