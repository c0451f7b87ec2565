"""Explanation of a step disabled by `present`."""

from quorate.checker.semantics import Kind, Outcome, Step, System
from quorate.traces.explanation.disabled import explain_disabled

from ..zoo.optionals import Present


def test_guard_names_the_absent_value() -> None:
    system = System(Present())
    ((_, first),) = system.initial()
    assert isinstance(first, Outcome)
    guard = explain_disabled(system, first.state, Step(Kind.ACTION, "take")).guard
    assert guard is not None
    assert guard.statement == "present(self.held)"
    assert [(r.expression, r.bindings) for r in guard.because] == [("self.held is not None", (("self.held", "None"),))]
