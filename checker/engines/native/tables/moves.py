"""The numbering of the steps that need no message, as the generated code and the reference semantics know them."""

from __future__ import annotations

from itertools import product
from typing import NamedTuple, assert_never

from .....models.language import Byzantine, Crash, Partition
from ....core.reduction.local_moves import FaultMove, fault_moves
from ....semantics import Step, System
from ....semantics.steps import Kind


class Move(NamedTuple):
    """A step and its number in the generated code. A fault's step has that fault, and its row among the faults."""

    number: int
    step: Step
    fault: FaultMove | None = None
    row: int = -1

    @property
    def is_free(self) -> bool:
        """Whether the step uses no budget."""
        return self.fault is None or self.fault.change.restores


def own_moves(system: System, generated: System, process: int) -> list[Move]:
    """Return a process's moves, with the free ones first. The code has the shape of `generated`, which may be wider."""
    ref = system.refs[process]
    choices = [
        (method.name, arguments)
        for method in generated.shape.shapes[ref.cluster].actions
        for arguments in product(*(tuple(parameter.domain.values()) for parameter in method.parameters))
    ]
    numbers = {choice: number for number, choice in enumerate(choices)}
    moves = [Move(numbers[step.name, step.arguments], step) for step in system.moves.actions_of(process)]
    places = {
        (fault.fault, fault.step): number for number, fault in enumerate(fault_moves(generated, ref), len(choices))
    }
    for fault in fault_moves(system, ref):
        row = fault.fault + len(system.fault_semantics) * fault.change.restores
        moves.append(Move(places[fault.fault, fault.step], fault.step, fault, row))
    return sorted(moves, key=lambda move: not move.is_free)


def shared_moves(system: System, generated: System) -> list[Move]:
    """Return the protocol's steps, and those that heal or form a partition, unless they are excluded."""
    numbers = {step: number for number, step in enumerate(generated.protocol_steps)}
    moves, first = [Move(numbers[step], step) for step in system.protocol_steps], len(generated.protocol_steps)
    for fault, semantics in zip(system.faults, system.fault_semantics, strict=True):
        if isinstance(fault, Partition):
            steps = [Step(Kind.HEAL, "heal"), *(step for step, _ in semantics.steps((1, frozenset())))]
            moves += [Move(number, step) for number, step in enumerate(steps, first) if semantics.fresh()[0]]
            first += len(steps)
        elif not isinstance(fault, Crash | Byzantine):
            assert_never(fault)
    return [move for move in moves if system.takes(move.step.title)]
