"""Selection of the actions that may be taken during recovery."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from typing import Any, NamedTuple

from ....models.language import ModelError, Ref
from ....models.language.decorators import CostRole, has_cost_role
from ....models.language.errors import place_of
from ....models.language.recovery import RecoveryGoal, RecoveryRole, recovery_roles, retransmissions_of
from ..choices import draw_steps, list_all_steps
from ..domains import combinations
from ..shape import MethodShape, ProcessShape, Shape, parameters_of
from ..state import Locals
from ..steps import Kind, Step
from ..system import System


class RecoveryStep(NamedTuple):
    """An action with its arguments and its role."""

    step: Step
    is_timer: bool
    is_probe: bool
    is_retransmission: bool


class RecoverySteps:
    """The steps of each *owner*: a process by its number, or the protocol as the last.

    `listed` has them in order, except those that the system leaves out. An action that draws its arguments is there
    once, without any. `possible` draws them, unless the action has at most `listed_up_to` choices.

    Raises: `ModelError` if the goal has a probe and no action accepts one.
    """

    def __init__(self, system: System, goal: RecoveryGoal) -> None:
        shape = system.shape
        self.listed = _list_steps(system, goal)
        self.listed_up_to = 0
        owners: list[ProcessShape | Shape] = [*(shape.shapes[ref.cluster] for ref in system.refs), shape]
        self._declared = [owner.fields for owner in owners]
        self._drawing = [{method.name: method for method in owner.actions if method.draws} for owner in owners]

    def possible(self, owner: int, fields: Locals) -> list[RecoveryStep]:
        """Return the steps that these fields of an owner may enable."""
        drawing = self._drawing[owner]
        if not drawing:
            return self.listed[owner]
        steps: list[RecoveryStep] = []
        for listed in self.listed[owner]:
            if method := drawing.get(listed.step.name):
                process = listed.step.process
                if method.arguments.cardinality <= self.listed_up_to:
                    drawn = list_all_steps(method, process)
                else:
                    drawn = draw_steps(method, self._declared[owner], fields, process)
                steps += (listed._replace(step=step) for step in drawn)
            else:
                steps.append(listed)
        return steps


def _list_steps(system: System, goal: RecoveryGoal) -> list[list[RecoveryStep]]:
    shape = system.shape
    by_process = [list(_classify(shape.classes[ref.cluster], _process_steps(system, ref), goal)) for ref in system.refs]
    by_process.append(list(_classify(type(system.protocol), _protocol_steps(system), goal)))
    if goal.probe and not any(step.is_probe for steps in by_process for step in steps):
        raise ModelError(
            "recovery-goal",
            f"the goal {goal.name} has probe=True, but no action accepts requests",
            place=place_of(goal.method),
            instead="mark the action that accepts a client's request with @from_client",
        )
    if shape.timing:
        expiries = shape.timing.expiries
        for steps in by_process:
            steps[:] = [step._replace(is_timer=True) if step.step.title in expiries else step for step in steps]
    return [[step for step in steps if system.takes(step.step.title)] for steps in by_process]


def _protocol_steps(system: System) -> Iterator[Step]:
    timing = system.shape.timing
    for method in system.shape.actions:
        if not timing or method.name != timing.failure:
            yield from [Step(Kind.ACTION, method.name)] if method.draws else system.listed_steps[method.name]


def _process_steps(system: System, ref: Ref[Any]) -> Iterator[Step]:
    cls = system.shape.classes[ref.cluster]
    methods = {action.name: action for action in system.shape.shapes[ref.cluster].actions}
    for name in retransmissions_of(cls):  # the variant whose cost is measured omits them from its actions
        methods.setdefault(name, MethodShape(name, parameters_of(cls, name, system.shape.resolver)))
    for method in methods.values():
        for arguments in [()] if method.draws else combinations(method.arguments.items):
            yield Step(Kind.ACTION, method.name, ref, arguments)


def _classify(cls: type, steps: Iterable[Step], goal: RecoveryGoal) -> Iterator[RecoveryStep]:
    roles = recovery_roles(cls)
    for step in steps:
        role = roles.get(step.name)
        is_fault = role is None and has_cost_role(cls, step.name, CostRole.FAILURE)
        is_request = has_cost_role(cls, step.name, CostRole.REQUEST)
        if role is not RecoveryRole.OPERATOR and not is_fault and not (goal.idle and is_request):
            is_probe = goal.probe and is_request
            yield RecoveryStep(step, role is RecoveryRole.TIMER, is_probe, role is RecoveryRole.RETRANSMISSION)
