"""Confirm another engine's findings with the reference semantics."""

from __future__ import annotations

from collections.abc import Iterator

from ...semantics import Outcome, PropertyEvaluator, PropertyFailed, State, Step, StepFailed, System
from ...semantics.evaluator import violated_properties
from ..failures import SelfCheckFailed
from ..options import Problem
from .finding import Finding, failed_step


def check_transition(
    system: System,
    evaluator: PropertyEvaluator,
    before: State | None,
    step: Step | None,
    after: State,
    representative: State | None = None,
) -> Iterator[Finding]:
    """Yield a finding for each of `violated_properties`. A property that raises ends them with a model error."""
    state = after if representative is None else representative
    try:
        for p in violated_properties(system, evaluator, before, step, after, state):
            yield Finding("step invariant" if p.on_step else "invariant", p.name, before, state)
    except PropertyFailed as failed:
        yield Finding("error", failed.name, before, state, failed.cause)


def confirm_violation(system: System, evaluator: PropertyEvaluator, before: State | None, after: State) -> Finding:
    """Return the violation on a transition, or in an initial state if `before` is None.

    A property that raises yields a model error. Raises: `SelfCheckFailed` if there is no violation.
    """
    for step, tried in system.attempts(before):
        if isinstance(tried, Outcome) and tried.state == after:
            for finding in check_transition(system, evaluator, before, step, after):
                return finding
    raise SelfCheckFailed(f"the reference engine does not confirm the solver's violation in the state {after}")


def first_violation(problem: Problem, before: State | None, step: Step | None, after: State) -> Finding | None:
    """Return the model error or else the first violation on a random walk's step or in its initial state, if any."""
    findings = list(check_transition(problem.system, problem.evaluator, before, step, after))
    if not findings:
        return None
    return findings[-1] if findings[-1].kind == "error" else findings[0]


def confirm_failure(system: System, before: State | None) -> Finding:
    """Return the first failing step from a state, or failing initialiser. Raises: `SelfCheckFailed` if none fails."""
    for _, tried in system.attempts(before):
        if isinstance(tried, StepFailed):
            return failed_step(tried, before)
    raise SelfCheckFailed(f"the reference engine does not confirm the solver's failing step in the state {before}")
