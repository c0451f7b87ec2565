"""Independent re-execution of a trace before it is reported."""

from __future__ import annotations

from collections.abc import Callable

from ...checker.semantics import Cut, Kind, Outcome, Property, PropertyFailed, State, StepFailed, System, Tried
from ...checker.semantics.steps import Step
from ..data import TraceData
from ..display.model_values import show
from ..moments import Moment
from ..stored.states import sort_envelopes
from .lasso import Lasso
from .violations import ExpectedViolation, InductionHypothesis
from .well_formed import find_state_defect


class DoesNotReplay(Exception):
    """A trace is not a run of its own model. This is always a bug in the checker.

    `number` is the first diverging step and `difference` describes the divergence.
    """

    def __init__(self, number: int, difference: str) -> None:
        super().__init__(f"step {number}: {difference}")
        self.number = number
        self.difference = difference


def verify(trace: TraceData) -> None:
    """Re-execute a trace, independently of how it was found.

    An assumed first state must be well formed, and every state but the last must satisfy the assumed properties.

    Raises: `DoesNotReplay` if a step is disabled or has a different result, or if the violation does not occur.
    """
    expected = ExpectedViolation(trace.system, trace.kind, trace.violated, trace.recovery)
    before: State | None = None
    for number, moment in enumerate(trace.moments):
        if moment.state is None:
            _verify_failure(trace, number, before, expected)
        elif before is None and trace.from_anywhere:
            _verify_first(trace.system, moment, moment.state)
            before = moment.state
        else:
            _verify_moment(trace.system, number, before, moment)
            before = moment.state
    _verify_assumption(trace)
    if trace.kind == "temporal":
        _verify_lasso(trace)
    elif trace.moments[-1].state is not None and not _ends_in_violation(trace, expected):
        raise DoesNotReplay(trace.length, f"the end of the trace does not show the {trace.kind} {trace.violated}")


def _verify_lasso(trace: TraceData) -> None:
    try:
        defect = "the lasso has no loop" if trace.loop is None else Lasso(trace).find_defect()
    except PropertyFailed as failed:
        raise _make_property_error(trace.length, failed) from failed
    if defect:
        raise DoesNotReplay(trace.length, defect)


def _verify_assumption(trace: TraceData) -> None:
    """Check the assumed properties in every state but the last, or in the only state."""
    if trace.assumes and not trace.from_anywhere:
        raise DoesNotReplay(0, "a trace from an initial state cannot have assumed properties")
    assumption, before = InductionHypothesis(trace.system, trace.assumes), None
    for number, moment in enumerate(trace.moments[: max(1, trace.length)]):
        broken = _find_violated(assumption, number, before, moment)
        if broken is not None:
            raise DoesNotReplay(number, f"the assumed property {broken.name} is false")
        before = moment.state


def _find_violated(
    assumption: InductionHypothesis, number: int, before: State | None, moment: Moment
) -> Property | None:
    try:
        return None if moment.state is None else assumption.find_violated(before, moment.step, moment.state)
    except PropertyFailed as failed:
        raise _make_property_error(number, failed) from failed


def _make_property_error(number: int, failed: PropertyFailed) -> DoesNotReplay:
    return DoesNotReplay(number, f"the property {failed.name} fails: {failed.cause!r}")


def _verify_first(system: System, moment: Moment, state: State) -> None:
    problem = find_state_defect(system, state)
    if problem:
        raise DoesNotReplay(0, f"the first state is invalid for the model: {problem}")
    if moment.sent:
        raise DoesNotReplay(0, f"{moment.step.name} sends {show(moment.sent)}, not []")


def _ends_in_violation(trace: TraceData, expected: ExpectedViolation) -> bool:
    before, last = (trace.moments[-2].state if trace.length else None), trace.moments[-1]
    try:
        return last.state is not None and expected.occurs(before, last.step, last.state)
    except PropertyFailed as failed:
        raise _make_property_error(trace.length, failed) from failed


def _verify_moment(system: System, number: int, before: State | None, moment: Moment) -> None:
    try:
        tried = retake(system, before, moment.step, lambda state: state == moment.state)
    except StepFailed as failed:
        raise DoesNotReplay(number, f"{failed.step.name} fails: {failed.cause!r}") from failed
    if tried is None:
        raise DoesNotReplay(number, f"{moment.step.name} cannot be taken")
    if isinstance(tried, Cut):
        raise DoesNotReplay(number, f"{moment.step.name} is pruned by the bound {tried.bound}")
    if tried.state != moment.state:
        raise DoesNotReplay(number, f"{moment.step.name} leads to another state")
    if sort_envelopes(system, tried.sent) != sort_envelopes(system, moment.sent):
        raise DoesNotReplay(number, f"{moment.step.name} sends {show(tried.sent)}, not {show(moment.sent)}")


def _verify_failure(trace: TraceData, number: int, before: State | None, expected: ExpectedViolation) -> None:
    if number != trace.length:
        raise DoesNotReplay(number, "the trace continues after a failed step")
    try:
        retake(trace.system, before, trace.moments[number].step, None)
    except StepFailed as failed:
        if expected.matches_failure(failed):
            return
        raise DoesNotReplay(number, f"the step fails in another way: {failed.cause!r}") from failed
    raise DoesNotReplay(number, "the step that failed does not fail")


def retake(system: System, before: State | None, step: Step, wanted: Callable[[State], bool] | None) -> Tried | None:
    """Re-execute a step; `before` is None for an initial step. Raises: `StepFailed`.

    A loss has several results if the queue holds equal messages, as does a crash if several faults allow it. A state
    that satisfies `wanted` is preferred, and then any state. If `wanted` is None, a failure is preferred.
    """
    if before is None or step.kind not in (Kind.LOSE, Kind.CRASH):
        return system.take(before, step)
    results = list(system.results_of(before, step))
    for result in results:
        if wanted is None and isinstance(result, StepFailed):
            raise result
        if wanted is not None and isinstance(result, Outcome) and wanted(result.state):
            return result
    return next((result for result in results if isinstance(result, Outcome)), None) or system.take(before, step)
