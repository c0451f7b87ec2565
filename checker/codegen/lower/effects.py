"""Interprocedural side-effect analysis of model functions."""

from __future__ import annotations

from collections.abc import Iterator

from ....models.language import Fifo
from ... import ir
from ...ir.callgraph import fields_written, walk_reachable
from ...ir.walk import walk


def has_side_effects(program: ir.Program, *nodes: ir.Node) -> bool:
    """Return whether the nodes may assign a field, send a message or disconnect."""
    acting = ir.ToField | ir.Send | ir.Broadcast | ir.Disconnect
    return any(isinstance(node, acting) for node in walk_reachable(program, *nodes))


def disconnects(program: ir.Program) -> bool:
    """Return whether any process calls `disconnect` on a network that has queues to empty."""
    if not isinstance(program.network, Fifo):
        return False
    return any(isinstance(node, ir.Disconnect) for node in walk(*program.functions.values()))


def is_eager(program: ir.Program, stmt: ir.Stmt) -> bool:
    """Return whether a subexpression assigns fields that an earlier part of the statement may have read."""
    exprs = [e for e in _own_expressions(stmt) if any(isinstance(node, ir.Call) for node in walk(e))]
    return any(fields_written(program, e) for e in exprs) and not _is_plain_call(program, stmt)


def _own_expressions(stmt: ir.Stmt) -> Iterator[ir.Expr]:
    """Yield a statement's own expressions, excluding those of nested statements."""
    match stmt:
        case ir.Assign(values=values):
            yield from values
        case ir.If(test=one) | ir.For(iterable=one) | ir.Perform(call=one):
            yield one
        case ir.Require(condition=one) | ir.Assert(condition=one):
            yield one
        case ir.Return(value=value) if value is not None:
            yield value
        case ir.Send(to=to, message=message) | ir.Broadcast(to=to, message=message):
            yield from (to, message)
        case ir.Disconnect(peer=peer):
            yield peer


def _is_plain_call(program: ir.Program, stmt: ir.Stmt) -> bool:
    """Return whether a statement evaluates a single call whose arguments assign no fields."""
    match list(_own_expressions(stmt)):
        case [ir.Call(arguments=arguments)]:
            return not fields_written(program, *arguments)
    return False
