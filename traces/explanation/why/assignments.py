"""The expressions that statements and calls give to local names."""

from __future__ import annotations

import ast
from collections.abc import Iterable, Iterator
from types import CodeType


def list_assignments(statement: ast.stmt) -> Iterator[tuple[str, ast.expr]]:
    """Yield each name to which a statement gives the value of one expression, as in `a, b = x > 1, y`."""
    match statement:
        case ast.Assign(targets=targets, value=value):
            for target in targets:
                yield from _pair(target, value)
        case ast.AnnAssign(target=target, value=ast.expr() as value):
            yield from _pair(target, value)


def _pair(target: ast.expr, value: ast.expr) -> Iterator[tuple[str, ast.expr]]:
    match target, value:
        case ast.Name(id=name), _:
            yield name, value
        case ast.Tuple(elts=targets), ast.Tuple(elts=values) if not _has_star([*targets, *values]):
            for inner_target, inner_value in zip(targets, values, strict=False):
                yield from _pair(inner_target, inner_value)


def _has_star(nodes: Iterable[ast.expr]) -> bool:
    return any(isinstance(node, ast.Starred) for node in nodes)


def list_bound_names(nodes: Iterable[ast.AST]) -> set[str]:
    """Return the names that the nodes bind or delete in any way. Their children do not count."""
    names = set()
    for node in nodes:
        match node:
            case ast.Name(id=name, ctx=ast.Store() | ast.Del()):
                names.add(name)
            case ast.MatchAs(name=str(name)) | ast.MatchStar(name=str(name)) | ast.MatchMapping(rest=str(name)):
                names.add(name)
    return names


def list_read_names(node: ast.AST) -> set[str]:
    """Return the names that an expression reads, but for those whose only value is the one that it binds by `:=`."""
    parts = list(ast.walk(node))
    loads = [part for part in parts if isinstance(part, ast.Name) and isinstance(part.ctx, ast.Load)]
    bindings = [part for part in parts if isinstance(part, ast.NamedExpr)]
    read = {load.id for load in loads}
    for binding in bindings:
        name = binding.target.id
        is_only = all(other is binding or other.target.id != name for other in bindings)
        if is_only and all(_runs_before(binding, load, parts) for load in loads if load.id == name):
            read.discard(name)
    return read


def _runs_before(binding: ast.NamedExpr, load: ast.Name, parts: list[ast.AST]) -> bool:
    """Return whether a `:=` comes before a use of its name. Two forms do not run in the order of their text."""
    for part in parts:
        match part:
            case ast.IfExp(body=late) | ast.GeneratorExp(elt=late) | ast.ListComp(elt=late) | ast.SetComp(elt=late):
                inside, around = set(ast.walk(late)), set(ast.walk(part))
                if {binding, load} <= around and (binding in inside) != (load in inside):
                    return load in inside and not (isinstance(part, ast.IfExp) and binding in ast.walk(part.orelse))
    return (binding.end_lineno or 0, binding.end_col_offset or 0) <= (load.lineno, load.col_offset)


def list_calls(nodes: Iterable[ast.AST], name: str) -> list[ast.Call]:
    """Return those of the nodes that call a function, method or class of this name."""
    calls = []
    for node in nodes:
        match node:
            case ast.Call(func=ast.Name(id=called) | ast.Attribute(attr=called)) if called == name:
                calls.append(node)
    return calls


def match_arguments(call: ast.Call, parameters: Iterable[str]) -> dict[str, ast.expr] | None:
    """Return the expression that a call gives for each parameter, or None if `*` or `**` hides that."""
    named = {keyword.arg: keyword.value for keyword in call.keywords if keyword.arg}
    if _has_star(call.args) or len(named) < len(call.keywords):
        return None
    return dict(zip(parameters, call.args, strict=False)) | named


def find_arguments(nodes: Iterable[ast.AST], callee: CodeType) -> dict[str, ast.expr]:
    """Return the arguments of a running function, if exactly one of the nodes can be its call."""
    calls = list_calls(nodes, callee.co_name)
    if len(calls) != 1:
        return {}
    parameters = callee.co_varnames[: callee.co_argcount]
    if isinstance(calls[0].func, ast.Attribute) and parameters[:1] == ("self",):
        is_passed = any(isinstance(first, ast.Name) and first.id == "self" for first in calls[0].args[:1])
        if not is_passed:  # as it is in `Base.reply(self, m)`
            parameters = parameters[1:]
    return match_arguments(calls[0], parameters) or {}
