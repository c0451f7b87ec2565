"""Rewrite a local `Counter` as a dict, and a local `deque` as a list, where its uses cannot tell the difference."""

from __future__ import annotations

import ast
from collections import Counter, deque
from collections.abc import Mapping

from ....models.language import only
from .. import build
from ..declarations.static import resolve_static, unsupported_error
from ..scope import LocalScope

Edits = dict[ast.AST, ast.AST | list[ast.stmt]]
"""The replacement of each node. It may contain the node's children, which are then edited too."""

Parents = Mapping[ast.AST, ast.AST]

_READERS = (len, bool, sorted, min, max, sum, any, all, set, frozenset, list, tuple, dict, enumerate, zip, only)
_SAME_METHODS: Mapping[type, tuple[str, ...]] = {
    Counter: ("keys", "values", "items", "get", "clear"),
    deque: ("append", "extend", "remove", "reverse", "clear", "count", "index"),
}


def container_class(scope: LocalScope, call: ast.Call) -> type | None:
    """Return `Counter` or `deque` if a call creates one."""
    callee = resolve_static(scope, call.func)
    if callee is Counter:
        return Counter
    return deque if callee is deque else None


def container_edits(scope: LocalScope, call: ast.Call, parents: Parents) -> Edits:
    """Return the edits for a call if it creates a `Counter` or a `deque`.

    Raises:
        ModelError: `outside-subset`, for a use in which a dict or list would behave differently.
    """
    cls = container_class(scope, call)
    if cls is None:
        return {}
    if len(call.args) > 1 or call.keywords:
        raise unsupported_error(scope, call, f"this use of a {cls.__name__}")
    empty = ast.Dict([], []) if cls is Counter else ast.List([], ast.Load())
    made: ast.expr = empty
    if call.args:
        made = build.call("Counter" if cls is Counter else "list", call, *call.args)
    edits: Edits = {call: build.at(made, call)}
    match parents[call]:
        case ast.Assign(targets=[ast.Name(id=name)]):
            uses = _uses(scope, name, cls, parents)
        case ast.AnnAssign(target=ast.Name(id=name), annotation=annotation):
            uses = _uses(scope, name, cls, parents)
            edits[annotation] = _annotation(scope, annotation, cls)
        case _:
            uses = [call]
    for use in uses:
        use_edits = _use_edits(scope, use, cls, parents)
        if use_edits is None:
            raise unsupported_error(scope, use, f"this use of a {cls.__name__}")
        edits |= use_edits
    return edits


def _uses(scope: LocalScope, name: str, cls: type, parents: Parents) -> list[ast.expr]:
    """Return the occurrences of a variable, except where it receives a new `cls`."""
    uses: list[ast.expr] = []
    for node, parent in parents.items():
        if isinstance(node, ast.Name) and node.id == name:
            is_target = isinstance(parent, ast.Assign | ast.AnnAssign) and isinstance(node.ctx, ast.Store)
            value = getattr(parent, "value", None) if is_target else None
            if not isinstance(value, ast.Call) or container_class(scope, value) is not cls:
                uses.append(node)
        elif name in (getattr(node, "name", None), getattr(node, "arg", None)) and not isinstance(node, ast.keyword):
            raise unsupported_error(scope, build.name(name, node), f"this use of a {cls.__name__}")
    return uses


def _annotation(scope: LocalScope, node: ast.expr, cls: type) -> ast.expr:
    if not isinstance(node, ast.Subscript):
        raise unsupported_error(scope, node, f"this use of a {cls.__name__}")
    item = ast.unparse(node.slice)
    parsed = ast.parse(f"dict[{item}, int]" if cls is Counter else f"list[{item}]", mode="eval").body
    for part in ast.walk(parsed):
        ast.copy_location(part, node)
    return parsed


def _use_edits(scope: LocalScope, use: ast.expr, cls: type, parents: Parents) -> Edits | None:
    """Return the edits for one use of a container, or None if it has no equivalent."""
    match parent := parents[use]:
        case ast.For(iter=read) | ast.comprehension(iter=read) | ast.UnaryOp(op=ast.Not(), operand=read):
            return {} if read is use else None
        case ast.Compare(ops=[ast.In() | ast.NotIn()], comparators=[read]):
            return {} if read is use else None
        case ast.Call(func=func, args=[read]) if read is use:
            return {} if resolve_static(scope, func) in _READERS else None
        case ast.Subscript(value=read, slice=index) if read is use and not isinstance(index, ast.Slice):
            return _count_edits(parent, parents[parent]) if cls is Counter else {}
        case ast.Attribute(attr=name) if isinstance(call := parents[parent], ast.Call) and call.func is parent:
            return {} if name in _SAME_METHODS[cls] else _method_edits(use, cls, name, call)
    return {} if _is_condition(use, parents) else None


def _is_condition(node: ast.AST, parents: Parents) -> bool:
    parent = parents[node]
    if isinstance(parent, ast.BoolOp):
        return _is_condition(parent, parents)
    return getattr(parent, "test", None) is node


def _method(owner: ast.expr, name: str, *arguments: ast.expr) -> ast.expr:
    return build.at(ast.Call(ast.Attribute(owner, name, ast.Load()), list(arguments), []), owner)


def _method_edits(owner: ast.expr, cls: type, name: str, call: ast.Call) -> Edits | None:
    match cls.__name__, name, call.args, call.keywords:
        case "Counter", "total", [], []:
            return {call: build.call("sum", call, _method(owner, "values"))}
        case "deque", "pop", [], []:
            return {}
        case "deque", "popleft", [], []:
            return {call: build.at(_method(owner, "pop", ast.Constant(0)), call)}
        case "deque", "appendleft", [item], []:
            return {call: build.at(_method(owner, "insert", ast.Constant(0), item), call)}
    return None


def _count_edits(item: ast.Subscript, statement: ast.AST) -> Edits | None:
    """Return the edits for `counts[key]`, which is 0 if the key is missing."""
    if isinstance(item.ctx, ast.Load):
        return {item: build.at(_method(item.value, "get", item.slice, ast.Constant(0)), item)}
    if not isinstance(statement, ast.AugAssign):
        return {} if isinstance(item.ctx, ast.Store) else None
    key, saved = item.slice, []
    if not isinstance(key, ast.Name) or any(isinstance(node, ast.NamedExpr) for node in ast.walk(statement)):
        saved, key = [build.assign(build.temporary(key, "key"), key, key)], build.name(build.temporary(key, "key"), key)
    count = ast.BinOp(_method(item.value, "get", key, ast.Constant(0)), statement.op, statement.value)
    return {statement: [*saved, build.assign(build.subscript(item.value, key, item), count, statement)]}
