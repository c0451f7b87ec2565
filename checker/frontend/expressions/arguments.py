"""Check and expand the arguments of calls."""

from __future__ import annotations

import ast
import copy
from functools import reduce
from operator import attrgetter, itemgetter
from typing import Any

from ... import ir
from .. import build
from ..declarations.static import resolve_static, unsupported_error
from ..scope import LocalScope
from .ordered import as_tuple

ITEM = "item$"


MAX_ARGUMENTS = 1000


def check_arguments(
    scope: LocalScope, node: ast.Call, least: int, most: int, names: tuple[str, ...] = ()
) -> dict[str, ast.expr]:
    """Check the number of arguments and the names of the keywords, and return the keywords."""
    keywords = {keyword.arg or "**": keyword.value for keyword in node.keywords}
    check_not_starred(scope, node)
    unexpected = next((name for name in keywords if name not in names), None)
    if unexpected is not None or not least <= len(node.args) <= most:
        wanted = f"no {unexpected}=" if unexpected is not None else _describe_arity(least, most)
        given = ast.unparse(node)[len(ast.unparse(node.func)) :]
        raise scope.error("wrong-arguments", node, function=ast.unparse(node.func), wanted=wanted, actual=given)
    return keywords


def _describe_arity(least: int, most: int) -> str:
    if least == most:
        return "one argument" if least == 1 else f"{least} arguments"
    return f"{least} to {most} arguments" if most < MAX_ARGUMENTS else f"at least {least} argument"


def split_key(scope: LocalScope, key: ast.expr, item: str = ITEM) -> tuple[str, ast.expr]:
    """Return the parameter name and body of a key function, treating `f` as `lambda item: f(item)`."""
    if (body := _apply_getter(scope, key, build.name(item, key))) is not None:
        return item, body
    if not isinstance(key, ast.Lambda):
        return item, ast.copy_location(ast.Call(key, [ast.copy_location(ast.Name(item), key)], []), key)
    name = ast.unparse(key.args)
    if not name.isidentifier() or name in ("self", scope.self_name):
        raise scope.error("wrong-arguments", key, function="a key", wanted="one item", actual=f"({name})")
    return name, key.body


def _apply_getter(scope: LocalScope, function: ast.expr, item: ast.expr) -> ast.expr | None:
    """Return what an `attrgetter` or `itemgetter` of constants yields for an item, or None for another function."""
    kind: Any
    names: Any
    if isinstance(getter := resolve_static(scope, function), attrgetter | itemgetter):
        kind, names = type(getter), getter.__reduce__()[1]
    elif isinstance(function, ast.Call) and not function.keywords:
        kind = resolve_static(scope, function.func)
        try:
            names = [ast.literal_eval(argument) for argument in function.args]
        except ValueError:
            return None
    else:
        return None
    parts: list[ast.expr]
    if kind is attrgetter and all(type(name) is str and all(map(str.isidentifier, name.split("."))) for name in names):
        parts = [reduce(_attribute, name.split("."), item) for name in names]
    elif kind is itemgetter:
        parts = [ast.Subscript(item, ast.Constant(name), ast.Load()) for name in names]
    else:
        return None
    if not parts:
        return None
    return build.at(parts[0] if len(parts) == 1 else ast.Tuple(parts, ast.Load()), function)


def _attribute(owner: ast.expr, name: str) -> ast.expr:
    return ast.Attribute(owner, name, ast.Load())


def expand_starred(scope: LocalScope, node: ast.Call) -> ast.Call:
    """Replace each `*items` in a call by its items, if it is a tuple of fixed length."""
    if not any(isinstance(argument, ast.Starred) for argument in node.args):
        return node
    expanded = copy.copy(node)
    expanded.args = []
    for argument in node.args:
        value = (
            argument.value
            if isinstance(argument, ast.Starred) and not isinstance(argument.value, ast.GeneratorExp)
            else None
        )
        type_ = value and as_tuple(scope.non_optional(value)).type
        if value is not None and isinstance(type_, ir.TupleT) and type_.items:
            expanded.args += [build.subscript(value, index, argument) for index in range(len(type_.items))]
        else:
            expanded.args.append(argument)
    return expanded


def check_not_starred(scope: LocalScope, node: ast.Call) -> None:
    """Raise `outside-subset` if a call still has a starred argument."""
    for argument in node.args:
        if isinstance(argument, ast.Starred):
            raise unsupported_error(scope, argument, "* before this argument")
