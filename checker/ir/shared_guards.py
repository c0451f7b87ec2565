"""Find the guards of an action that do not depend on some of its arguments.

    def replicate(self, i: Server, first: Index, last: Index) -> None:
        require(self.role[i] is Role.LEADER and first <= last)

If `i` is no leader, a walk need not try each `first` and `last`. A guard too few only costs time. One too many would
keep walks from a step, so the analysis stops at the first statement that has an effect or needs such an argument.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator

from . import expressions as e
from .callgraph import walk_reachable
from .frozen import Node
from .program import Function, Program
from .statements import Assign, Require, Stmt, ToField, ToLocal
from .walk import walk

_CANNOT_FAIL = e.Contains, e.Equal, e.Order, e.Not, e.Logic, e.Local, e.Literal, e.ReadField, e.Self, e.Widen


def find_shared_guards(program: Program, action: str, varying: Collection[str]) -> Function | None:
    """Return the beginning of an action without what reads the `varying` parameters, or None if that has no guard."""
    function = program.functions[action]
    body: list[Stmt] = []
    for statement in _split_guards(function.body):
        reads_varying = any(isinstance(node, e.Local | ToLocal) and node.name in varying for node in walk(statement))
        if reads_varying and isinstance(statement, Require) and _cannot_fail(statement.condition):
            continue
        writes = any(isinstance(node, ToField) for node in walk_reachable(program, statement))
        if reads_varying or writes or not isinstance(statement, Require | Assign):
            break
        body.append(statement)
    while body and not isinstance(body[-1], Require):
        body.pop()
    return function.replaced(body=tuple(body)) if body else None


def _split_guards(body: tuple[Stmt, ...]) -> Iterator[Stmt]:
    for statement in body:
        match statement:
            case Require(condition=e.Logic(op=e.LogicOp.AND, items=conditions)):
                yield from _split_guards(tuple(statement.replaced(condition=condition) for condition in conditions))
            case _:
                yield statement


def _cannot_fail(condition: Node) -> bool:
    return all(isinstance(node, _CANNOT_FAIL) for node in walk(condition))
