"""Translate `Timer(...)` and `outlasts(...)` to calls of placeholders, which get their code after all checks."""

from __future__ import annotations

import ast

from ....models.language.timers import RunningTimer
from ... import ir
from ...semantics.timers.timing import START
from ..expressions.arguments import check_arguments
from ..scope import LocalScope


def _placeholder(scope: LocalScope, name: str, owner: ir.Expr | None, result: ir.Expr, *given: ir.Expr) -> ir.Call:
    place = result.place
    parameters = tuple(ir.Variable(place, f"given{n}", ir.plain(argument.type)) for n, argument in enumerate(given))
    function = ir.Function(
        place, name, owner.type if owner else None, parameters, result.type, (ir.Return(place, result),)
    )
    return ir.Call(place, result.type, (scope.compiler.add_generated(function).name,), owner, given)


def lower_timer(scope: LocalScope, node: ast.Call, hint: ir.Type | None) -> ir.Expr:
    """Translate `Timer(duration)`."""
    if [keyword.arg for keyword in node.keywords] == ["duration"]:
        node = ast.copy_location(ast.Call(node.func, [*node.args, node.keywords[0].value], []), node)
    check_arguments(scope, node, 1, 1)
    place, owner = scope.place(node), scope.unit.owner
    if not isinstance(owner, ir.ProcessT):
        raise scope.error("timer-start", node, where="outside the methods of a process")
    duration = scope.of(node.args[0], ir.Int(), "the duration of a timer")
    timer = ir.MakeRecord(place, scope.compiler.annotations.record(RunningTimer), (ir.Literal(place, ir.Int(), 0),))
    call = _placeholder(scope, f"{owner.classes[0].__name__}.{START}", ir.Self(place, owner), timer, duration)
    scope.compiler.notes.timer_starts.add(call.functions[0])
    return call


def lower_outlasts(scope: LocalScope, node: ast.Call, hint: ir.Type | None) -> ir.Expr:
    """Translate `outlasts(p.first, q.second)`."""
    check_arguments(scope, node, 2, 2)
    place, owner = scope.place(node), scope.unit.owner
    if not isinstance(owner, ir.ProtocolT):
        raise scope.error("outlasts-place", node)
    (first, first_place), (second, second_place) = (_timer_field(scope, argument) for argument in node.args)
    state, unknown = ir.Self(place, owner), ir.Literal(place, ir.Bool(), False)
    call = _placeholder(
        scope, f"outlasts${first.name}${second.name}", None, unknown, state, *first_place, *second_place
    )
    scope.compiler.notes.outlasts[call.functions[0]] = first, second
    return call


def _timer_field(scope: LocalScope, node: ast.expr) -> tuple[ir.ReadField, list[ir.Expr]]:
    """Return the field of a timer, with its process and, in a map, its key."""
    read, keys = scope.expr(node), []
    if isinstance(read, ir.Unwrap):
        read = read.value
    is_timer = read.type == ir.OptionalT(scope.compiler.annotations.record(RunningTimer))
    if isinstance(read, ir.MapItem):
        keys, read = [read.key], read.value
    if not isinstance(read, ir.ReadField) or not is_timer or len(ir.owner_classes(read.owner.type)) != 1:
        details = {"wanted": "two timer fields, such as server.key", "actual": ast.unparse(node)}
        raise scope.error("wrong-arguments", node, function="outlasts", **details)
    return read, [read.owner, *keys]
