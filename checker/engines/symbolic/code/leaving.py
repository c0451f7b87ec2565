"""Analysis of how the body of a loop leaves it, by `break` or `return`."""

from __future__ import annotations

from collections.abc import Sequence

from .... import ir


def may_leave(body: Sequence[ir.Stmt]) -> bool:
    """Return whether an iteration may end the loop."""
    return _may_jump(body, ir.Break) or any(isinstance(node, ir.Return) for node in ir.walk(*body))


def up_to_leaving(body: Sequence[ir.Stmt]) -> tuple[ir.Stmt, ...]:
    """Return a body that breaks as soon as the original is sure to leave the loop, and is otherwise the same."""
    kept: list[ir.Stmt] = []
    for number, s in enumerate(body):
        if _must_leave(body[number:]):
            return (*kept, ir.Break(s.place))
        if isinstance(s, ir.If):
            s = s.replaced(then=up_to_leaving(s.then), other=up_to_leaving(s.other))
        kept.append(s)
    return tuple(kept)


def _must_leave(body: Sequence[ir.Stmt]) -> bool:
    for s in body:
        if isinstance(s, ir.Break | ir.Return):
            return True
        if isinstance(s, ir.If) and _must_leave(s.then) and _must_leave(s.other):
            return True
        if _may_jump([s], ir.Continue):
            return False
    return False


def _may_jump(body: Sequence[ir.Stmt], kind: type[ir.Break | ir.Continue]) -> bool:
    """Return whether a body has such a statement, other than in a loop of its own."""
    branches = (branch for s in body if isinstance(s, ir.If) for branch in (s.then, s.other))
    return any(isinstance(s, kind) for s in body) or any(_may_jump(branch, kind) for branch in branches)
