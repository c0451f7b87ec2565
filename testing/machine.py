"""Model-based testing of an implementation with Hypothesis."""

from __future__ import annotations

from collections.abc import Iterable
from typing import Generic, NamedTuple, TypeVar, cast

from hypothesis import strategies as st
from hypothesis.stateful import RuleBasedStateMachine, initialize, rule

from ..models.language import Protocol
from ..models.semantics import Outcome, Step, System, Tried
from ..traces import Moment
from ..traces.data import encode_moment
from ..traces.formatting import format_encoded_step

P = TypeVar("P", bound=Protocol)


class _DrawnStep(NamedTuple):
    """An enabled step with a readable `repr` for Hypothesis's failure report."""

    system: System
    step: Step
    outcome: Outcome

    def __repr__(self) -> str:
        moment = Moment.of(self.step, self.outcome)
        return format_encoded_step(encode_moment(self.system, 0, moment))


class ModelMachine(RuleBasedStateMachine, Generic[P]):
    """A state machine that takes random steps of `protocol`. Override `follow` to apply them to an implementation.

    `model` is a view of the current state, with the fields that properties see. The next step updates it in place, so
    compare its values immediately. Steps that exceed the protocol's bounds are never taken.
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

    @initialize(data=st.data())
    def begin(self, data: st.DataObject) -> None:
        """Choose an initial state. This does not call `follow`."""
        self._choose(data, self._system.initial())

    @rule(data=st.data())
    def take_a_step(self, data: st.DataObject) -> None:
        """Take an enabled step, if there is one."""
        step = self._choose(data, self._system.successors(self._state))
        if step is not None:
            self.follow(step)

    def _choose(self, data: st.DataObject, steps: Iterable[tuple[Step, Tried]]) -> Step | None:
        enabled = [_DrawnStep(self._system, step, outcome) for step, outcome in steps if isinstance(outcome, Outcome)]
        if not enabled:
            return None
        chosen = data.draw(st.sampled_from(enabled), label="step")
        self._state = chosen.outcome.state
        self._view.load(self._state)
        return chosen.step
