"""Build and verify a counterexample to induction from the solver's states."""

from __future__ import annotations

import itertools
from collections.abc import Iterator, Sequence

from ....traces import ASSUMED, Moment, Trace
from ....traces.replaying.violations import ExpectedViolation, find_property
from ...semantics import Outcome, PropertyFailed, State, Step, StepFailed, System
from ..failures import SelfCheckFailed
from .finding import FindingKind, failed_step
from .reconstruction import verify_and_explain


def build_cti(
    system: System, states: Sequence[State], violated: str, assumes: Sequence[str], *, fails: bool = False
) -> Trace:
    """Return a counterexample to induction: a trace from a possibly unreachable state to a violation.

    All states except the last satisfy the properties in `assumes`, as does a lone state. Consecutive states are joined
    by the first matching step. With `fails`, a failing step follows the last state, and `violated` is `assertion` or,
    for a model error, the title of that step. If the property raises in the last state, the result is an error trace.

    Raises: `SelfCheckFailed` if the states do not form a trace of the model; `ModelError` for an unknown property.
    """
    sort = _finding_kind(system, violated, fails)
    expected = ExpectedViolation(system, sort, violated)
    moments = [Moment(ASSUMED, (), states[0]), *_steps(system, states, expected)]
    if fails:
        moments.append(_failing_step(system, states[-1], violated))
    elif _property_raises(expected, moments):
        sort = "error"
    return verify_and_explain(Trace(system, tuple(moments), sort, violated, assumes=tuple(assumes)))


def _finding_kind(system: System, violated: str, fails: bool) -> FindingKind:
    if fails:
        return "assertion" if violated == "assertion" else "error"
    return "step invariant" if find_property(system, violated).on_step else "invariant"


def _steps(system: System, states: Sequence[State], expected: ExpectedViolation) -> Iterator[Moment]:
    pairs = list(itertools.pairwise(states))
    for number, (before, after) in enumerate(pairs, 1):
        leading = _steps_between(system, before, after)
        if not leading:
            raise SelfCheckFailed(f"no step leads to state {number} of the counterexample to induction")
        # Several steps may reach the last state, and only some may violate a step invariant.
        violating = (m for m in leading if number == len(pairs) and _violates(expected, before, m.step, after))
        yield next(violating, leading[0])


def _property_raises(expected: ExpectedViolation, moments: Sequence[Moment]) -> bool:
    before, last = (moments[-2].state if len(moments) > 1 else None), moments[-1]
    assert last.state is not None
    try:
        expected.occurs(before, last.step, last.state)
    except PropertyFailed:
        return True
    return False


def _violates(expected: ExpectedViolation, before: State, step: Step, after: State) -> bool:
    try:
        return expected.occurs(before, step, after)
    except PropertyFailed:
        # The replay reports this error.
        return False


def _steps_between(system: System, before: State, after: State) -> list[Moment]:
    """Return the steps from one state to another, in step order."""
    taken = ((step, tried) for step, tried in system.attempts(before) if isinstance(tried, Outcome))
    return [Moment.of(step, tried) for step, tried in taken if tried.state == after]


def _failing_step(system: System, state: State, name: str) -> Moment:
    for step, tried in system.attempts(state):
        if isinstance(tried, StepFailed) and failed_step(tried, state).name == name:
            return Moment(step, (), None)
    raise SelfCheckFailed(f"no step fails as {name} after the last state of the counterexample to induction")
