"""Dispatch each kind of Python expression to its translator."""

from __future__ import annotations

import ast
from collections.abc import Callable
from types import MappingProxyType
from typing import Any

from ... import ir
from ..declarations.static import lower_global, mentions_every, resolve_static, unsupported_error
from ..scope import LocalScope
from ..statements.variables import ClassArgument, read_variable
from .attributes import lower_attribute, lower_subscript
from .calls import lower_call
from .compare import lower_compare
from .comprehensions import lower_display, make_map, map_comprehension, seq_comprehension, set_comprehension
from .operators import lower_binary, lower_boolean, lower_conditional, lower_unary
from .uniform import lower_named_constant
from .unions import narrow_class

_UNSUPPORTED_CONSTANTS: MappingProxyType[type, str] = MappingProxyType(
    {bytes: "this string", float: "a float", complex: "a complex number", type(...): "..."}
)

_UNSUPPORTED: MappingProxyType[type[ast.expr], str] = MappingProxyType(
    {
        ast.Lambda: "a lambda",
        ast.JoinedStr: "an f-string",
        ast.NamedExpr: "this := in a comprehension",
        ast.Yield: "yield",
        ast.YieldFrom: "yield",
        ast.Await: "await",
        ast.GeneratorExp: "a generator",
        ast.Starred: "* here",
        ast.Slice: "a slice here",
    }
)


_DISPLAYS: MappingProxyType[type[ast.expr], str] = MappingProxyType(
    {ast.Set: "set", ast.SetComp: "set", ast.Dict: "dict", ast.DictComp: "dict", ast.List: "list", ast.ListComp: "list"}
)


def lower(scope: LocalScope, node: ast.expr, hint: ir.Type | None) -> ir.Expr:
    """Translate an expression to the IR. `hint` is the expected type, used where the source leaves it open."""
    translate = TRANSLATORS.get(type(node))
    if translate is None:
        raise unsupported_error(scope, node, _UNSUPPORTED.get(type(node), type(node).__name__))
    if isinstance(hint, ir.OptionalT) and not isinstance(node, ast.IfExp) and mentions_every(scope, node):
        hint = hint.item  # a display passes on only the parts of a collection's type
    value = translate(scope, node, hint)
    if type(node) in _DISPLAYS:
        scope.mark(value, _DISPLAYS[type(node)])
    return narrow_class(scope, node, value)


def _constant(scope: LocalScope, node: ast.Constant, hint: ir.Type | None) -> ir.Expr:
    if type(node.value) in _UNSUPPORTED_CONSTANTS:
        raise unsupported_error(scope, node, _UNSUPPORTED_CONSTANTS[type(node.value)])
    return lower_global(scope, node, node.value, hint)  # the items of a constant collection come here too


def _name(scope: LocalScope, node: ast.Name, hint: ir.Type | None) -> ir.Expr:
    type_ = scope.locals.get(node.id)
    if type_ is None or isinstance(type_, ClassArgument):
        return lower_named_constant(scope, node, resolve_static(scope, node), hint)
    if node.id == scope.self_name:
        return ir.Self(scope.place(node), type_)
    return read_variable(scope, node)


TRANSLATORS: MappingProxyType[type[ast.expr], Callable[[LocalScope, Any, ir.Type | None], ir.Expr]] = MappingProxyType(
    {
        ast.Constant: _constant,
        ast.Name: _name,
        ast.Attribute: lower_attribute,
        ast.Subscript: lower_subscript,
        ast.Call: lower_call,
        ast.BinOp: lower_binary,
        ast.UnaryOp: lower_unary,
        ast.BoolOp: lower_boolean,
        ast.Compare: lower_compare,
        ast.IfExp: lower_conditional,
        ast.Tuple: lower_display,
        ast.List: lower_display,
        ast.Set: lower_display,
        ast.Dict: make_map,
        ast.ListComp: seq_comprehension,
        ast.SetComp: set_comprehension,
        ast.DictComp: map_comprehension,
    }
)
