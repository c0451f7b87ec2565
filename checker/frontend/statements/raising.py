"""Translate `raise`."""

from __future__ import annotations

import ast
from bdb import BdbQuit
from collections.abc import Iterator

from ....models.language.decorators import Disabled
from ... import ir
from .. import build
from ..declarations.static import MISSING, resolve_static, unsupported_error
from ..scope import LocalScope

_INTERCEPTED = (Disabled, StopIteration, BdbQuit)
"""Exceptions that do not fail a step, because Python or the reference engine handles them."""


def lower_raise(scope: LocalScope, node: ast.Raise) -> tuple[ir.Stmt, ...]:
    """Translate `raise E` or `raise E(...)` to an assertion that fails.

    The compiled engines only record that a step fails. The reference engine then runs it and reports the exception.
    """
    call = node.exc if isinstance(node.exc, ast.Call) else None
    named = call.func if call else node.exc
    cls = MISSING if named is None else resolve_static(scope, named)
    if cls is MISSING and isinstance(named, ast.Name | ast.Attribute):
        scope.expr(named)
    has_cause = node.cause is not None and ast.unparse(node.cause) != "None"
    if has_cause or not (isinstance(cls, type) and issubclass(cls, Exception)) or issubclass(cls, _INTERCEPTED):
        raise unsupported_error(scope, node, "this raise")
    arguments = [*call.args, *(keyword.value for keyword in call.keywords)] if call else []
    checks = scope.block(
        [build.at(build.Evaluate(part), part) for argument in arguments for part in _values(scope, argument)]
    )
    place = scope.place(node)
    return *checks, ir.Assert(place, ir.Literal(place, ir.Bool(), False), ast.unparse(node))


def _values(scope: LocalScope, node: ast.expr) -> Iterator[ast.expr]:
    """Yield the values that an argument formats as text. A guard in one of them would prevent the exception."""
    parts: list[ast.expr]
    match node:
        case ast.Constant() | ast.Name():
            return
        case ast.JoinedStr(values=parts) | ast.Tuple(elts=parts):
            pass
        case ast.FormattedValue(value=value, format_spec=spec):
            parts = [value, *filter(None, [spec])]
        case ast.BinOp(left=left, right=right):
            parts = [left, right]
        case ast.Attribute(value=value, attr="name" | "__name__"):
            parts = [value]
        case ast.Call(func=ast.Attribute(value=ast.Constant(value=str()))):
            parts = [*node.args, *(keyword.value for keyword in node.keywords)]
        case ast.Call(func=func, args=parts, keywords=[]) if resolve_static(scope, func) in (str, repr, type):
            pass
        case _:
            yield node
            return
    yield from (evaluated for part in parts for evaluated in _values(scope, part))
