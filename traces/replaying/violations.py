"""Re-evaluation and explanation of the violation that a trace records."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import replace

from ...checker.semantics import Property, PropertyEvaluator, PropertyFailed, State, Step, StepFailed, System, View
from ...checker.semantics.evaluator import violated_properties
from ...checker.semantics.properties import properties
from ...checker.semantics.recovery import UNRESTRICTED, RecoveryScope
from ...checker.semantics.temporal import TemporalSpecification
from ...models.language import ModelError
from ...models.language.errors import suggest_names
from ..data import TraceData
from ..explanation.why import explain, explain_failure
from ..explanation.why.refinement import explain_refinement, make_reason
from ..moments import Kind, Reason
from .lasso import Lasso
from .recovery import explain_stuck, find_silence, recovery_checker

"""Steps paired with their resulting states, in order."""


def find_property(system: System, name: str) -> Property:
    """Look up a property by name. Raises: `ModelError` if the model lacks it."""
    by_name = {p.name: p for p in properties(system.shape)}
    if name not in by_name:
        model = type(system.protocol).__name__
        raise ModelError(
            "unknown-property", f"{model} has no property {name}", instead=suggest_names(name, list(by_name))
        )
    return by_name[name]


class InductionHypothesis:
    """The properties that a counterexample to induction assumes. Raises: `ModelError` if one is missing."""

    def __init__(self, system: System, names: Iterable[str]) -> None:
        self._evaluator = PropertyEvaluator(system, [find_property(system, name).name for name in names])

    def find_violated(self, before: State | None, step: Step, after: State) -> Property | None:
        """Return the first property that the step or its resulting state violates. Raises: `PropertyFailed`."""
        of_step = iter(()) if before is None else self._evaluator.of_step(before, step, after)
        return next(of_step, None) or next(self._evaluator.broken(after), None)


class ExpectedViolation:
    """The violation recorded in a trace, re-evaluated during replay."""

    def __init__(self, system: System, kind: Kind, violated: str, recovery: RecoveryScope = UNRESTRICTED) -> None:
        self._system = system
        self.kind = kind
        self.violated = violated
        self.scope = recovery
        if kind in ("invariant", "step invariant"):
            find_property(system, violated)
        self._is_silence = kind == "stuck" and system.nodes is not None
        self._evaluator = PropertyEvaluator(system, [violated]) if kind != "error" else _build_full_evaluator(system)
        self._recovery = None
        if kind == "stuck" and not self._is_silence:
            self._recovery = recovery_checker(system, violated, recovery)

    @property
    def only_at_end(self) -> bool:
        """Whether the violation can occur only in the last state."""
        return self.kind in ("deadlock", "run", "error", "assertion") or self._is_silence

    def occurs(self, before: State | None, step: Step, after: State) -> bool:
        """Return whether the step or its resulting state exhibits the violation. Raises: `Undecided`."""
        if self._is_silence:
            return find_silence(self._system, after) is not None
        if self._recovery is not None:
            return self._recovery.find_stuck(after) is not None
        match self.kind:
            case "invariant":
                return any(True for _ in self._evaluator.of_state(after))
            case "step invariant":
                return before is not None and any(True for _ in self._evaluator.of_step(before, step, after))
            case "deadlock":
                return _is_deadlock(self._system, after)
            case "error":
                return _find_failure(self._system, self._evaluator, before, step, after) is not None
        return self.kind == "run"

    def matches_failure(self, failed: StepFailed) -> bool:
        """Return whether a step's failure is of the recorded kind."""
        return self.kind == ("assertion" if isinstance(failed.cause, AssertionError) else "error")


def _find_failure(
    system: System, evaluator: PropertyEvaluator, before: State | None, step: Step, after: State
) -> Exception | None:
    """Return the first exception that a property or constraint raises on a transition."""
    try:
        list(violated_properties(system, evaluator, before, step, after))
        TemporalSpecification(system).evaluate_all(after)
    except PropertyFailed as failed:
        return failed.cause
    return None


def _build_full_evaluator(system: System) -> PropertyEvaluator:
    """Include the lemmas, since any property may be the one that raised."""
    return PropertyEvaluator(system, [p.name for p in properties(system.shape)])


def _is_deadlock(system: System, state: State) -> bool:
    try:
        return not any(True for _ in system.successors(state))
    except StepFailed:
        return False


def explained[T: TraceData](trace: T) -> T:
    """Return a copy of the trace with the reasons for its violation in `why`."""
    return replace(trace, why=_find_reasons(trace))


def _find_reasons(trace: TraceData) -> tuple[Reason, ...]:
    if trace.kind == "temporal":
        return Lasso(trace).explain()
    system = trace.system
    before, last = (trace.moments[-2].state if trace.length else None), trace.moments[-1]
    if trace.kind in ("invariant", "step invariant") and last.state is not None:
        if reasons := _explain_specified(trace):
            return reasons
        states = [last.state] if trace.kind == "invariant" or before is None else [before, last.state]
        return explain(find_property(system, trace.violated), *(_load_view(system, state) for state in states))
    if trace.kind == "stuck" and last.state is not None:
        return explain_stuck(system, trace.violated, trace.recovery, last.state)
    if trace.kind in ("assertion", "error"):
        cause = reproduce_exception(system, before, last.step, last.state)
        return () if cause is None else explain_failure(cause)
    return ()


def _explain_specified(trace: TraceData) -> tuple[Reason, ...] | None:
    """Explain a violation of a specification in its own terms. Return None for any other property."""
    conflict = trace.conflict
    if conflict and conflict.sentence:
        return (make_reason(conflict.sentence, conflict.place),)
    states = [moment.state for moment in trace.moments if moment.state is not None]
    return explain_refinement(trace.system, trace.violated, states)


def _load_view(system: System, state: State) -> View:
    view = system.new_view()
    view.load(state)
    return view


def reproduce_exception(system: System, before: State | None, step: Step, after: State | None) -> Exception | None:
    """Return the exception that a step raises or, if it leads to `after`, that a property raises there."""
    if after is not None:
        return _find_failure(system, _build_full_evaluator(system), before, step, after)
    return next((result.cause for result in system.results_of(before, step) if isinstance(result, StepFailed)), None)
