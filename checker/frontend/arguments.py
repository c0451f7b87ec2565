"""Check the arguments of built-in functions and methods."""

from __future__ import annotations

import ast

from .scope import LocalScope

ITEM = "item$"


MAX_ARGUMENTS = 1000


def check_arguments(
    scope: LocalScope, node: ast.Call, least: int, most: int, names: tuple[str, ...] = ()
) -> dict[str, ast.expr]:
    """Check the number of arguments and the names of the keywords, and return the keywords."""
    keywords = {keyword.arg or "**": keyword.value for keyword in node.keywords}
    starred = any(isinstance(a, ast.Starred) for a in node.args)
    unexpected = next((name for name in keywords if name not in names), None)
    if unexpected is not None or starred or not least <= len(node.args) <= most:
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
    if not isinstance(key, ast.Lambda):
        return item, ast.copy_location(ast.Call(key, [ast.copy_location(ast.Name(item), key)], []), key)
    name = ast.unparse(key.args)
    if not name.isidentifier() or name in ("self", scope.self_name):
        raise scope.error("wrong-arguments", key, function="a key", wanted="one item", actual=f"({name})")
    return name, key.body
