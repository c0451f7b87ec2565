"""The variables that a block of statements assigns, and the ways in which control leaves it."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from .. import ir
from .signs import bound_by

Results = tuple[ir.Return, ...]


def assigned_names(body: Sequence[ir.Stmt]) -> list[str]:
    """Return the local variables that a block assigns or loops over."""
    nodes = list(ir.walk(*body))
    targets = (name for node in nodes if isinstance(node, ir.For) for name in bound_by(node.target))
    return list(dict.fromkeys([*targets, *(node.name for node in nodes if isinstance(node, ir.ToLocal))]))


def list_returns(body: Sequence[ir.Stmt]) -> Results:
    """Return the `return` statements of a block, at any depth."""
    return tuple(node for node in ir.walk(*body) if isinstance(node, ir.Return))


def always_returns(body: Sequence[ir.Stmt]) -> bool:
    """Return whether every path through a block ends in `return`."""
    if not body or find_jumps(body, ir.Break) or find_jumps(body, ir.Continue):
        return False
    last = body[-1]
    return isinstance(last, ir.Return) or (
        isinstance(last, ir.If) and all(map(always_returns, (last.then, last.other)))
    )


def _branches(body: Sequence[ir.Stmt]) -> Iterator[Sequence[ir.Stmt]]:
    """Yield a block and the blocks in its conditionals, but not those in its loops."""
    yield body
    for stmt in body:
        if isinstance(stmt, ir.If):
            yield from (*_branches(stmt.then), *_branches(stmt.other))


def find_jumps(body: Sequence[ir.Stmt], kind: type[ir.Stmt]) -> list[Sequence[ir.Stmt]]:
    """Return the statements that precede each `break` or `continue` of the enclosing loop in its own block."""
    return [block[:i] for block in _branches(body) for i, stmt in enumerate(block) if isinstance(stmt, kind)]


def up_to_continue(*body: ir.Stmt) -> tuple[ir.Stmt, ...]:
    """Return the statements before the first `continue` among these."""
    return body[: next((i for i, stmt in enumerate(body) if isinstance(stmt, ir.Continue)), len(body))]
