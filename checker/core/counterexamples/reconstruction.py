"""Reconstruct and verify the counterexample trace of a finding."""

from __future__ import annotations

from collections.abc import Callable, Iterable
from dataclasses import replace

from ....models.language import Crash, ModelError
from ....models.language.excuses import describe_internal_error
from ....traces import DoesNotReplay, Moment, Trace, explained, verify
from ....traces.moments import Reason
from ...runtime.stop import LimitExceeded
from ...semantics import Outcome, State, Step, StepFailed, System, Tried
from ..failures import SelfCheckFailed
from ..options import Problem
from ..reduction.send_only import saturating_steps, without_idle_sends
from ..source_files import raising_line
from ..stages import EXPLAINING, defer_stop
from .confirmation import check_transition
from .finding import Finding, failed_step

NO_EXPLANATION = "the check ended before it had explained this trace"


def reconstruct_trace(finding: Finding, problem: Problem) -> Trace:
    """Return the shortest trace along a finding's path, breaking ties by step order.

    Under message reduction the trace may not be shortest, but it has no unnecessary send-only steps.

    Raises: `SelfCheckFailed` if the trace does not replay or does not show the finding.
    """
    problem = _with_enough_crashes(problem, len(finding.path or ()) + 1)
    moments = tuple(_TraceReconstructor(problem).moments(finding))
    trace = Trace(problem.system, moments, finding.kind, finding.name)
    if problem.beginning:
        trace = problem.beginning.whole(trace)
    return verify_and_explain(trace if problem.reduction is None else without_idle_sends(trace))


def _with_enough_crashes(problem: Problem, steps: int) -> Problem:
    """Return the problem with the bounds of its uncounted crashes raised, so that each step of a path can be one."""
    if problem.reduction is None or not problem.reduction.uncounted:
        return problem
    protocol, faults = problem.system.protocol, problem.reduction.uncounted
    crashes = [(number, fault) for number, fault in enumerate(problem.system.faults) if isinstance(fault, Crash)]
    raised = {str(fault.times): faults[number] + steps for number, fault in crashes if number in faults}
    return replace(problem, system=System(protocol.with_parameters(**raised), problem.system.without)).fresh_copy()


class FailedExplanation(Reason):
    """The internal error that stands in place of the reasons for a violation."""


def verify_and_explain(trace: Trace) -> Trace:
    """Replay a trace and attach the explanation of its violation. Raises: `SelfCheckFailed` if replay fails."""
    # A fresh system has no cached transitions, so the model's code runs again.
    trace = replace(trace, system=System(trace.system.protocol))
    try:
        verify(trace)
    except DoesNotReplay as difference:
        raise SelfCheckFailed(f"the counterexample of {trace.violated} does not replay: {difference}") from difference
    return explain_if_possible(trace)


def explain_if_possible(trace: Trace) -> Trace:
    """Attach the explanation to a verified trace. Within a check, neither a stop nor an error of ours loses that."""
    if trace.kind == "run":
        return replace(trace, why=())
    if trace.from_anywhere:
        return explained(trace)
    try:
        return explained(trace)
    except (LimitExceeded, KeyboardInterrupt) as stop:
        defer_stop(stop)
        return without_explanation(trace)
    except ModelError, MemoryError:
        raise
    except Exception as error:
        return replace(trace, why=(FailedExplanation(describe_internal_error(error, f" while {EXPLAINING}"), "", 0),))


def without_explanation(trace: Trace) -> Trace:
    """Return a trace that says why it has no reasons."""
    return replace(trace, why=(Reason(NO_EXPLANATION, "", 0),))


def is_explained(trace: Trace) -> bool:
    """Return whether a trace has been through `verify_and_explain` to its end."""
    return trace.why != without_explanation(trace).why


class _TraceReconstructor:
    """Recovers concrete steps from a path of canonical states, taking the first matching step each time."""

    def __init__(self, problem: Problem) -> None:
        self._system = problem.system
        self._evaluator = problem.evaluator
        self._is_reduced = problem.reduction is not None
        self._canonical = problem.representative  # Random walks report states that are not canonical.

    def moments(self, finding: Finding) -> list[Moment]:
        """Return all steps of the trace, including the violating one."""
        moments: list[Moment] = []
        for state in finding.path or ():
            moments += self._steps_to(moments, state)
        return moments if finding.kind in ("deadlock", "run") else [*moments, *self._last(moments, finding)]

    def _last(self, moments: list[Moment], finding: Finding) -> list[Moment]:
        if finding.kind == "invariant" and finding.after is not None:
            return self._steps_to(moments, finding.after)
        sending = self._sending(moments)
        moments = [*moments, *sending]
        if finding.after is None:
            return [*sending, self._failing(moments, finding)]
        before = moments[-1].state if moments else None
        last = _first_matching(
            self._attempts(moments), lambda step, outcome: self._shows(finding, before, step, outcome.state)
        )
        return [*sending, last]

    def _steps_to(self, moments: list[Moment], seen: State) -> list[Moment]:
        """Return the step to the next state of the path, preceded by the send-only steps, which are taken eagerly."""
        wanted, sending = self._canonical(seen), self._sending(moments)
        for number, moment in enumerate(sending, 1):
            if moment.state and self._canonical(moment.state) == wanted:
                return sending[:number]
        tries = self._attempts([*moments, *sending])
        return [*sending, _first_matching(tries, lambda step, outcome: self._canonical(outcome.state) == wanted)]

    def _sending(self, moments: list[Moment]) -> list[Moment]:
        """Return the send-only steps that saturate the network, if the search used subsumption."""
        if not self._is_reduced or not moments or not moments[-1].state:
            return []
        return saturating_steps(self._system, moments[-1].state)

    def _attempts(self, moments: list[Moment]) -> Iterable[tuple[Step, Tried | StepFailed]]:
        return self._system.attempts(moments[-1].state if moments else None)

    def _shows(self, finding: Finding, before: State | None, step: Step, after: State) -> bool:
        findings = check_transition(self._system, self._evaluator, before, step, after)
        return any((shown.kind, shown.name) == (finding.kind, finding.name) for shown in findings)

    def _failing(self, moments: list[Moment], finding: Finding) -> Moment:
        for step, failed in self._attempts(moments):
            if isinstance(failed, StepFailed):
                again = failed_step(failed, finding.before)
                if finding.place is None:
                    is_same = again.name == finding.name
                else:
                    is_same = raising_line(failed.cause) == finding.place
                if is_same and again.kind == finding.kind:
                    return Moment(step, (), None)
        raise SelfCheckFailed("the failing step succeeds on replay")


def _first_matching(
    tries: Iterable[tuple[Step, Tried | StepFailed]], wanted: Callable[[Step, Outcome], bool]
) -> Moment:
    for step, outcome in tries:
        if isinstance(outcome, Outcome) and wanted(step, outcome):
            return Moment.of(step, outcome)
    raise SelfCheckFailed(
        "no step leads to the next state of the counterexample: the model is not deterministic, or not symmetric"
    )
