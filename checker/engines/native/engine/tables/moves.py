"""The numbering of the steps that need no message, as the generated code and the reference semantics know them."""

from __future__ import annotations

from itertools import product
from typing import NamedTuple

from ......models.language import Partition
from ......models.semantics import Step, StepFailed, System
from ......models.semantics.faults import FaultEffect
from ......models.semantics.local_transitions import Effect
from ......models.semantics.state import Locals
from ......models.semantics.steps import Cut, Kind


class Move(NamedTuple):
    """A step and its number in the generated code. A crash also has the number of its fault, and its effect."""

    number: int
    step: Step
    fault: int = -1
    change: FaultEffect | None = None


def own_moves(system: System, generated: System, process: int) -> list[Move]:
    """Return a process's actions and then its crashes. The code has the shape of `generated`, which may be wider."""
    ref = system.refs[process]
    choices = [
        (method.name, arguments)
        for method in generated.shape.shapes[ref.cluster].actions
        for arguments in product(*(tuple(each.domain.values()) for each in method.parameters))
    ]
    numbers = {choice: number for number, choice in enumerate(choices)}
    moves = [Move(numbers[step.name, step.arguments], step) for step in system.moves._choices[process]]
    for fault, semantics in enumerate(system.fault_semantics):
        crashes = ((step, change) for step, change in semantics.steps(semantics.fresh()) if change.crashed == ref)
        moves += [Move(len(choices) + fault, step, fault, change) for step, change in crashes]
    return moves


def shared_moves(system: System, generated: System) -> list[Move]:
    """Return the protocol's steps, and those that heal or form a partition, unless they are excluded."""
    numbers = {step: number for number, step in enumerate(generated.protocol_steps)}
    moves, first = [Move(numbers[step], step) for step in system.protocol_steps], len(generated.protocol_steps)
    for fault, semantics in zip(type(system.protocol).faults, system.fault_semantics, strict=True):
        if isinstance(fault, Partition):
            steps = [Step(Kind.HEAL, "heal"), *(step for step, _ in semantics.steps((1, frozenset())))]
            moves += [Move(number, step) for number, step in enumerate(steps, first) if semantics.fresh()[0]]
            first += len(steps)
    return [move for move in moves if system.takes(move.step.title)]


def run_move(system: System, process: int, fields: Locals, move: Move) -> Effect | Cut | StepFailed | None:
    """Run a process's move in CPython. Return None if it is disabled."""
    if move.change is None:
        return system.moves.execute(move.step, process, fields)
    crashed = system.moves.crash(move.step, process, fields, move.change)
    return None if crashed is None else crashed[1]
