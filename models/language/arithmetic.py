"""Evaluate the parameter expressions in bounds and derived parameters, such as `"entries + 1"`."""

from __future__ import annotations

import ast
import operator
from collections.abc import Callable, Mapping
from functools import lru_cache
from typing import Any

from .domains import Bound
from .errors import ModelError, suggest_names

MAX_LENGTH = 500
"""The longest expression, in characters. This also bounds its nesting."""

_OPERATORS: dict[type[ast.operator], Callable[[int, int], int]] = {
    ast.Add: operator.add,
    ast.Sub: operator.sub,
    ast.Mult: operator.mul,
    ast.FloorDiv: operator.floordiv,
    ast.Mod: operator.mod,
}


@lru_cache(1024)
def _parse(text: str) -> ast.Expression:
    return ast.parse(text, mode="eval")


def names_in(bound: Bound) -> list[str]:
    """Return the names used in a bound, or an empty list if it is malformed."""
    if isinstance(bound, int) or len(bound) > MAX_LENGTH:
        return []
    try:
        return list(_names_in(bound))
    except SyntaxError:
        return []  # reported when the bound is evaluated


@lru_cache(1024)
def _names_in(bound: str) -> tuple[str, ...]:
    return tuple(node.id for node in ast.walk(_parse(bound)) if isinstance(node, ast.Name))


def divisors_in(bound: Bound) -> list[str]:
    """Return the parts of a well-formed bound that must not be zero, each before any that contains it."""
    divisors = []
    for node in ast.walk(_parse(str(bound).strip())):
        if not isinstance(node, ast.BinOp) or not isinstance(node.op, ast.FloorDiv | ast.Mod):
            continue
        if not (isinstance(node.right, ast.Constant) and node.right.value):
            divisors.append(ast.unparse(node.right))
    return divisors[::-1]


@lru_cache(1024)
def rises_with(bound: str, name: str) -> bool:
    """Return whether a well-formed bound cannot fall when a parameter rises, if no parameter is negative."""

    def rises(node: ast.expr) -> bool:
        if not isinstance(node, ast.BinOp) or name not in names_in(ast.unparse(node)):
            return True
        if isinstance(node.op, ast.Sub | ast.FloorDiv) and name in names_in(ast.unparse(node.right)):
            return False
        if isinstance(node.op, ast.Mult | ast.FloorDiv) and "-" in ast.unparse(node):  # a factor may be negative
            return False
        return not isinstance(node.op, ast.Mod) and rises(node.left) and rises(node.right)

    return rises(_parse(bound).body)


def evaluate_bound(text: str, parameters: Mapping[str, Any], what: str = "bound") -> int:
    """Evaluate an expression. If it is invalid, raise a `ModelError` that refers to it as `what`."""
    if len(text) > MAX_LENGTH:
        problem = f"the {what} {text[:40]!r}... exceeds the limit of {MAX_LENGTH} characters"
        raise ModelError("input-limit", problem, instead="name parts of it with derived parameters")
    try:
        return _evaluate(_parse(text.strip()).body, text, parameters, what)
    except (SyntaxError, ZeroDivisionError) as error:
        problem = "divides by zero" if isinstance(error, ZeroDivisionError) else _NO_ARITHMETIC
        raise ModelError("bad-bound", f"the {what} {text!r} {problem}", instead=_SYNTAX_HINT) from error


def _evaluate(node: ast.expr, text: str, parameters: Mapping[str, Any], what: str) -> int:
    match node:
        case ast.Constant(value=int(value)):
            return value
        case ast.Name(id=name) if name in parameters:
            return int(parameters[name])
        case ast.Name(id=name):
            known = suggest_names(name, list(parameters))
            raise ModelError("unknown-bound", f"the {what} {text!r} names no parameter", instead=known)
        case ast.BinOp(left=left, op=op, right=right) if type(op) in _OPERATORS:
            one, other = (_evaluate(side, text, parameters, what) for side in (left, right))
            return _OPERATORS[type(op)](one, other)
    raise ModelError("bad-bound", f"the {what} {text!r} {_NO_ARITHMETIC}", instead=_SYNTAX_HINT)


_NO_ARITHMETIC = "is not arithmetic over parameters"
_SYNTAX_HINT = "use names, integers, + - * // %"
