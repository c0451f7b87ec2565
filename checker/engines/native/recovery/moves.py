"""The numbered actions of recovery's machine code. One that draws its arguments has a move for each place in a draw."""

from __future__ import annotations

from collections.abc import Iterator
from itertools import groupby, islice
from typing import NamedTuple

from .....models.language import Place
from ....codegen.lower.errors import NotNative
from ....semantics import Step
from ....semantics.choices import draw_steps
from ....semantics.recovery.steps import RecoveryStep
from ....semantics.recovery.system import RecoverySystem
from ....semantics.shape import MethodShape, ProcessShape, Shape
from ....semantics.state import Locals
from .workspace import CompiledSteps


class Move(NamedTuple):
    """An action, the number of its `method` in the code, and the cells that the code is `given`."""

    action: RecoveryStep
    method: int
    given: list[int]


class Moves:
    """The moves of each owner. Raises: the model error `NotNative`."""

    def __init__(self, system: RecoverySystem, compiled: CompiledSteps) -> None:
        self._compiled = compiled
        self.listed = [list(self._list(steps)) for steps in system.steps.listed]

    def _list(self, steps: list[RecoveryStep]) -> Iterator[Move]:
        reps = self._compiled.layout.reps
        for name, group in groupby(steps, lambda action: action.step.name):
            actions = list(group)
            process = actions[0].step.process
            number = find_method(self._compiled, process.cluster if process else "", name)
            if number in self._compiled.code.drawn:
                yield from (Move(actions[0], number, [index]) for index in range(self._compiled.code.drawn[number]))
                continue
            parameters = self._find_shapes(actions[0].step)[1].parameters
            for action in actions:
                pairs = zip(parameters, action.step.arguments, strict=True)
                cells = [cell for parameter, value in pairs for cell in reps.of(parameter.domain).flatten(value)]
                yield Move(action, number, cells)

    def _find_shapes(self, step: Step) -> tuple[ProcessShape | Shape, MethodShape]:
        """Return the owner and the method at the bounds of the code, which may be higher than those of the system."""
        shape = self._compiled.layout.system.shape
        owner = shape.shapes[step.process.cluster] if step.process else shape
        return owner, next(method for method in owner.actions if method.name == step.name)

    def action(self, move: Move, fields: Locals) -> RecoveryStep | None:
        """Return the action that a move takes from these fields of its owner, or None if they have too few to draw."""
        if move.method not in self._compiled.code.drawn:
            return move.action
        owner, method = self._find_shapes(move.action.step)
        drawn = draw_steps(method, owner.fields, fields, move.action.step.process)
        step = next(islice(drawn, move.given[0], None), None)
        return step and move.action._replace(step=step)


def find_method(compiled: CompiledSteps, cluster: str, method: str | int) -> int:
    """Return the number of an action, or of the handler of a class of message. Raises: the model error `NotNative`."""
    if (cluster, method) not in compiled.code.methods:
        raise NotNative(f"{cluster}.{method} is not compiled", Place("", 0))
    return compiled.code.methods.index((cluster, method))
