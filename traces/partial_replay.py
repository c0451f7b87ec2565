"""Replay of a trace with steps removed or parameters changed, for shrinking."""

from __future__ import annotations

from collections.abc import Container, Iterable
from dataclasses import replace

from ..models.semantics import Outcome, PropertyFailed, State, Step, StepFailed, System
from ..models.semantics.recovery import Undecided
from .errors import Json
from .matching import StepDisabled, match_step
from .moments import Moment
from .steps import encode_step
from .trace import Trace
from .verify import retake
from .violations import ExpectedViolation


class PartialReplayer:
    """Replayer that stops at the first step that reproduces the violation of `trace`.

    Raises: `ModelError` if the system lacks the property.
    """

    def __init__(self, system: System, trace: Trace) -> None:
        self._system = system
        self._expected = ExpectedViolation(system, trace.kind, trace.violated, trace.recovery)

    def follow(self, trace: Trace, without: Container[int] = ()) -> Trace | None:
        """Replay a trace except for the step numbers in `without`. Return None if the violation disappears.

        Steps are matched as in `replay`. Those that are disabled or break a state constraint are skipped.
        """
        return self.take(trace, [moment.step for number, moment in enumerate(trace.moments) if number not in without])

    def take(self, trace: Trace, steps: Iterable[Step]) -> Trace | None:
        """Take other `steps` of the system of `trace`, in the same way as `follow`."""
        try:
            moments = self._run_to_violation(trace.system, steps)
        except (PropertyFailed, Undecided):
            return None
        return replace(trace, system=self._system, moments=tuple(moments), why=()) if moments else None

    def _run_to_violation(self, recorded: System, steps: Iterable[Step]) -> list[Moment]:
        moments: list[Moment] = []
        for step in steps:
            before = moments[-1].state if moments else None
            moment = self._try_step(before, encode_step(recorded, step))
            if moment and self._is_violation(before, moment):
                return [*moments, moment]
            if moment and moment.state and self._system.within(moment.state):
                moments.append(moment)
            elif not moments:
                return []
        return []

    def _try_step(self, before: State | None, recorded: dict[str, Json]) -> Moment | None:
        """Take a step, or return None. A failing step counts only if its failure is the expected violation."""
        try:
            step = match_step(self._system, before, recorded)
            tried = retake(self._system, before, step, lambda state: True)
        except StepDisabled:
            return None
        except StepFailed as failed:
            return Moment(failed.step, (), None) if self._expected.matches_failure(failed) else None
        return Moment.of(step, tried) if isinstance(tried, Outcome) else None

    def _is_violation(self, before: State | None, moment: Moment) -> bool:
        return moment.state is None or self._expected.occurs(before, moment.step, moment.state)
