"""The values that a reason shows beside its expression: operands, and the processes or items behind them."""

from __future__ import annotations

import ast
from collections.abc import Iterator
from types import UnionType
from typing import Any

from ....models import language
from ...display.model_values import show
from ...moments import Reason
from .scope import EvaluationScope, if_explicable, iterate_bindings, locate_node

_Comprehension = ast.GeneratorExp | ast.ListComp | ast.SetComp


def make_reason(node: ast.expr, scope: EvaluationScope, truth: bool) -> Reason:
    """Build a reason for a whole expression, with the values of its operands."""
    values = dict(format_quantified(node, scope))
    for part in (*_list_operands(node, scope), *_list_heard_calls(node, scope)):
        text = scope.source.segment(part)
        if text not in values and not _is_redundant(part, scope):
            values[text] = scope.show(part, _find_compared_hint(part, node, scope)) + _format_contributors(part, scope)
    values |= _describe_candidates(node, scope) | _describe_difference(node, scope)
    return Reason(scope.source.segment(node), *locate_node(scope, node), tuple(values.items()), truth, scope.describe())


def _find_compared_hint(part: ast.expr, node: ast.expr, scope: EvaluationScope) -> Any:
    """Return the type of what an operand is compared with. A parameter or a loop variable has none of its own."""
    match node:
        case ast.Compare(ops=[ast.In() | ast.NotIn()]):
            return None
        case ast.Compare(left=left, comparators=[right]) if part in (left, right):
            return scope.find_hint(right if part is left else left)
    return None


def _format_contributors(count: ast.expr, scope: EvaluationScope) -> str:
    """Say what a `sum` or `len` has counted: `, from workers[0] and workers[1]`."""
    count, scope = _follow_names(count, scope)
    match count:
        case ast.Call(func=ast.Name(id="sum" | "len" as function), args=[argument]):
            counted, scope = _follow_names(argument, scope)
        case _:
            return ""
    if not isinstance(counted, _Comprehension):
        return ""
    parts = []
    with if_explicable():  # a variable may have changed since it was counted
        for inner in iterate_bindings(counted.generators, scope):
            amount = 1 if function == "len" else inner.value(counted.elt)
            items = [show(value) for name, value in inner.quantified.items() if name in _list_targets(counted)]
            name = items[0] if len(items) == 1 else f"({', '.join(items)})"
            if amount:
                parts.append(name if amount == 1 else f"{name} ({amount})")
    return f", from {' and '.join(parts)}" if parts else ""


def _follow_names(node: ast.expr, scope: EvaluationScope) -> tuple[ast.expr, EvaluationScope]:
    """Return the expression that a variable was given, if it still has that value."""
    definition = scope.follow(node)
    return (definition.node, definition.scope) if definition else (node, scope)


def _list_targets(comprehension: _Comprehension) -> set[str]:
    targets = (node for clause in comprehension.generators for node in ast.walk(clause.target))
    return {node.id for node in targets if isinstance(node, ast.Name)}


def _describe_candidates(node: ast.expr, scope: EvaluationScope) -> dict[str, str]:
    """Show the fields that an `any` or `all` has read in each process, if no single one decides it."""
    match node:
        case ast.Call(func=ast.Name(id="all" | "any"), args=[body]) if isinstance(body, _Comprehension):
            clause = body.generators[0]
        case _:
            return {}
    processes = scope.value(clause.iter)
    if not isinstance(clause.target, ast.Name) or not isinstance(processes, language.Cluster | tuple | list):
        return {}
    shown = []
    for process in processes:
        if not isinstance(process, language.Process):
            return {}
        fields = _format_accessed_fields(clause.target.id, list(ast.walk(body)), scope.choose(clause.target, process))
        shown.append(show(process) + fields)
    return {scope.source.segment(clause.iter): f"[{', '.join(shown)}]"}


def _describe_difference(node: ast.expr, scope: EvaluationScope) -> dict[str, str]:
    """Say where two sequences that a test compares first have different items."""
    match node:
        case ast.Compare(left=left, ops=[ast.Eq() | ast.NotEq()], comparators=[right]):
            one, other = scope.value(left), scope.value(right)
        case _:
            return {}
    if type(one) in (list, tuple) and type(other) in (list, tuple) and max(len(one), len(other)) > 1:
        for index, (mine, theirs) in enumerate(zip(one, other, strict=False)):
            if mine != theirs:
                return {"first difference": f"index {index}: {show(mine)} and {show(theirs)}"}
    return {}


def _list_operands(node: ast.expr, scope: EvaluationScope, *, is_open: bool = False) -> Iterator[ast.expr]:
    """Yield the operands that an expression has evaluated. It `is_open` if the reason does not imply its truth."""
    match node:
        case ast.Compare():
            yield from (side for side in _list_evaluated(node, scope) if not isinstance(side, ast.Constant))
        case ast.BoolOp(op=op):
            # Any one operand could have made an `or` true, or an `and` false.
            is_open = is_open or isinstance(op, ast.Or) == bool(scope.value(node))
            for operand in _list_evaluated(node, scope):
                yield from _list_operands(operand, scope, is_open=is_open)
        case ast.UnaryOp(operand=operand):
            yield from _list_operands(operand, scope, is_open=is_open)
        case ast.Name() | ast.Attribute() | ast.Subscript() | ast.Call() if is_open:
            yield node
            yield from _list_operands(node, scope)
        case ast.Call(
            func=ast.Name(id="all" | "any"), args=[ast.GeneratorExp() | ast.ListComp() | ast.SetComp() as body]
        ):
            yield body.generators[0].iter
        case ast.Call(args=arguments):
            yield from (a for a in arguments if isinstance(a, ast.Name | ast.Attribute | ast.Subscript | ast.Call))


def _list_evaluated(node: ast.BoolOp | ast.Compare | ast.IfExp, scope: EvaluationScope) -> list[ast.expr]:
    """Return the parts of an expression up to the one that decides it."""
    if isinstance(node, ast.IfExp):
        return [node.test, node.body if scope.value(node.test) else node.orelse]
    if isinstance(node, ast.BoolOp):
        for count, operand in enumerate(node.values[:-1], 1):
            if bool(scope.value(operand)) == isinstance(node.op, ast.Or):
                return node.values[:count]
        return node.values
    sides = [node.left, *node.comparators]
    for count in range(1, len(node.ops)):
        if not scope.value(ast.copy_location(ast.Compare(node.left, node.ops[:count], sides[1 : count + 1]), node)):
            return sides[: count + 1]
    return sides


def _walk_evaluated(node: ast.AST, scope: EvaluationScope) -> Iterator[ast.AST]:
    """Yield the nodes of an expression, without those that a short circuit skips."""
    nodes = [node]
    for outer in nodes:  # grows while it is read
        if isinstance(outer, _Comprehension | ast.DictComp | ast.Lambda):  # each item may skip other parts
            yield from ast.walk(outer)
            continue
        yield outer
        if isinstance(outer, ast.BoolOp | ast.Compare | ast.IfExp):
            nodes += _list_evaluated(outer, scope)
        else:
            nodes += ast.iter_child_nodes(outer)


def _list_heard_calls(node: ast.AST, scope: EvaluationScope) -> Iterator[ast.expr]:
    """Yield the calls of `heard` that an expression has evaluated for certain. They show who is missing."""
    if not isinstance(node, ast.Compare | ast.Call | ast.BinOp):
        return
    for child in ast.iter_child_nodes(node):
        match child:
            case ast.Call(func=ast.Name(id=name)) if scope.names.get(name) is language.heard:
                yield child
            case _:
                yield from _list_heard_calls(child, scope)


def _is_redundant(part: ast.expr, scope: EvaluationScope) -> bool:
    """Return whether an operand is a constant or is already shown with its quantified variable."""
    if isinstance(part, ast.Name):
        return isinstance(scope.value(part), type | UnionType)
    if isinstance(part, ast.Call) and not part.args:
        part = part.func
    if isinstance(part, ast.Attribute):
        part = part.value
        return isinstance(part, ast.Name) and (part.id in scope.quantified or isinstance(scope.value(part), type))
    return False


def format_quantified(node: ast.expr, scope: EvaluationScope) -> tuple[tuple[str, str], ...]:
    """Show the quantified variables, each process with the fields that an expression reads."""
    if not scope.quantified:
        return ()
    nodes = [*(n for part in scope.filters for n in ast.walk(part)), *_walk_evaluated(node, scope)]
    # The body of a loop may have assigned its variable since.
    values = {name: scope.names.get(name, chosen) for name, chosen in scope.quantified.items()}
    return tuple((name, show(value) + _format_accessed_fields(name, nodes, scope)) for name, value in values.items())


def _format_accessed_fields(name: str, nodes: list[ast.AST], scope: EvaluationScope) -> str:
    if not isinstance(scope.names.get(name), language.Process):
        return ""
    accessed = {}
    for node in nodes:
        match node:
            case ast.Call(func=ast.Attribute(value=ast.Name(id=owner), attr=method), args=[]) if owner == name:
                with if_explicable():  # the property may not have got as far as this call
                    accessed[f"{method}()"] = scope.show(node)
            case ast.Attribute(value=ast.Name(id=owner), attr=field) if owner == name and field != "id":
                with if_explicable():
                    accessed[field] = scope.show(node)
    plain = {f: v for f, v in accessed.items() if not callable(getattr(scope.names[name], f, None))}
    return f" ({', '.join(f'{k}={v}' for k, v in plain.items())})" if plain else ""
