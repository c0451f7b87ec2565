"""Model-based testing of an implementation with Hypothesis."""

from __future__ import annotations

from collections.abc import Iterable
from typing import NamedTuple, cast

from hypothesis import strategies as st
from hypothesis.stateful import RuleBasedStateMachine, initialize, rule

from ..checker.semantics import Outcome, State, Step, System, Tried
from ..models.language import Protocol
from ..traces.display.encoded_values import format_encoded_step
from ..traces.stored.evidence import encode_step_in, find_evidence


class _DrawnStep(NamedTuple):
    """An enabled step with a readable `repr` for Hypothesis's failure report."""

    system: System
    before: State | None
    step: Step
    outcome: Outcome

    def __repr__(self) -> str:
        evidence = find_evidence(self.system, self.before, self.step)
        return format_encoded_step(encode_step_in(self.system, self.before, self.step, evidence))


class ModelMachine[P: Protocol](RuleBasedStateMachine):
    """A state machine that takes random steps of `protocol`. Override `follow` to apply them to an implementation.

    `model` is a view of the current state, with the fields that properties see. The next step updates it in place, so
    compare its values immediately. Steps that exceed the protocol's bounds are never taken, and neither are those
    that a crash interrupts, unless you override `follow_interrupted`.
    """

    protocol: P

    def __init__(self) -> None:
        super().__init__()
        self._system = System(self.protocol)
        self._view = self._system.new_view()
        self.model = cast(P, self._view.protocol)

    def follow(self, step: Step) -> None:
        """Apply the model's latest step to the implementation, using its `name`, `process` and `arguments`."""
        raise NotImplementedError

    def follow_interrupted(self, step: Step) -> None:
        """Apply a step until its sync point number `step.crash.sync` is about to complete, then crash the process."""
        raise NotImplementedError

    @initialize(data=st.data())
    def begin(self, data: st.DataObject) -> None:
        """Choose an initial state. This does not call `follow`."""
        self._choose(data, None, self._system.initial())

    @rule(data=st.data())
    def take_a_step(self, data: st.DataObject) -> None:
        """Take an enabled step, if there is one."""
        can_interrupt = type(self).follow_interrupted is not ModelMachine.follow_interrupted
        steps = [
            (step, tried)
            for step, tried in self._system.successors(self._state)
            if step.crash is None or (can_interrupt and not step.crash.unsent)
        ]
        step = self._choose(data, self._state, steps)
        if step is not None:
            (self.follow_interrupted if step.crash else self.follow)(step)

    def _choose(self, data: st.DataObject, before: State | None, steps: Iterable[tuple[Step, Tried]]) -> Step | None:
        enabled = [_DrawnStep(self._system, before, step, tried) for step, tried in steps if isinstance(tried, Outcome)]
        if not enabled:
            return None
        chosen = data.draw(st.sampled_from(enabled), label="step")
        self._state = chosen.outcome.state
        self._view.load(self._state)
        return chosen.step
