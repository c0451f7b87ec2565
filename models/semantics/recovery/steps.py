"""Selection of the actions that may be taken during recovery."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from typing import Any, NamedTuple

from ...language import ModelError, Ref
from ...language.decorators import CostRole, has_cost_role
from ...language.errors import place_of
from ...language.recovery import RecoveryGoal, RecoveryRole, recovery_roles, retransmissions_of
from ..choices import combinations
from ..shape import MethodShape, parameters_of
from ..steps import Kind, Step
from ..system import System


class RecoveryStep(NamedTuple):
    """An action with its arguments and its role."""

    step: Step
    is_timer: bool
    is_probe: bool
    is_retransmission: bool


def list_recovery_steps(system: System, goal: RecoveryGoal) -> list[list[RecoveryStep]]:
    """Return the steps of each process, followed by those of the protocol, except those that the system leaves out.

    Raises: `ModelError` if the goal has a probe and no action accepts one.
    """
    shape = system.shape
    by_process = [list(_classify(shape.classes[ref.cluster], _process_steps(system, ref), goal)) for ref in system.refs]
    shared = (step for step in system.protocol_steps if not shape.timing or step.name != shape.timing.failure)
    by_process.append(list(_classify(type(system.protocol), shared, goal)))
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


def _process_steps(system: System, ref: Ref[Any]) -> Iterator[Step]:
    cls, actions = system.shape.classes[ref.cluster], system.shape.shapes[ref.cluster].actions
    names = retransmissions_of(cls)  # an unchanged bundled protocol may omit them from its actions
    resends = [MethodShape(name, parameters_of(cls, name, system.shape.resolver)) for name in names]
    for method in {action.name: action for action in (*actions, *resends)}.values():
        for arguments in combinations([parameter.domain for parameter in method.parameters]):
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
