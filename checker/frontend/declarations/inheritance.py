"""Resolve `super()` and calls through a base class as Python does."""

from __future__ import annotations

import ast
from types import FunctionType

from ... import ir
from ..errors import suggest_name
from ..scope import LocalScope
from .static import resolve_static
from .symbols import find_method


def is_super(scope: LocalScope, node: ast.expr) -> bool:
    """Return whether an expression calls the builtin `super`, under any name."""
    return isinstance(node, ast.Call) and resolve_static(scope, node.func) is super


def resolve_super(scope: LocalScope, node: ast.expr, access: ast.Attribute) -> tuple[ir.Self, FunctionType, type]:
    """Return the receiver, function and defining class of `super(...).name`. Errors point at `node`."""
    owner, start = scope.unit.owner, _start_class(scope, access.value)
    classes = ir.owner_classes(owner)
    if owner is None or not isinstance(start, type) or start not in classes[0].__mro__:
        details = {
            "reason": "super needs self and one of its classes, and does not find them itself inside a comprehension",
            "advice": "write super() directly in a method, or super(Class, self)",
        }
        raise scope.error("outside-subset", node, construct=f"this {ast.unparse(access.value)}", **details)
    method = find_method(classes[0], access.attr, start)
    if method is None:
        known = suggest_name(
            access.attr, [n for base in start.__mro__[1:-1] for n in vars(base) if not n.startswith("_")]
        )
        raise scope.error("unknown-attribute", node, owner="super()", name=access.attr, near=known)
    return ir.Self(scope.place(access.value), owner), *method


def resolve_base(scope: LocalScope, node: ast.Call, access: ast.Attribute) -> tuple[ir.Self, FunctionType, type] | None:
    """Return the receiver, function and defining class of `Base.name(self, ...)`, or None for any other call."""
    owner, receiver = scope.unit.owner, next(iter(node.args), None)
    if owner is None or not (isinstance(receiver, ast.Name) and receiver.id == scope.self_name):
        return None
    base = resolve_static(scope, access.value)
    if not isinstance(base, type) or base not in ir.owner_classes(owner)[0].__mro__:
        return None
    method = find_method(base, access.attr)
    return method and (ir.Self(scope.place(receiver), owner), *method)


def _start_class(scope: LocalScope, call: ast.expr) -> object:
    """Return the class after which the lookup starts, or None if the call is not supported."""
    match call:
        case ast.Call(args=[], keywords=[]) if not _in_nested_frame(scope.unit.definition, call):
            return scope.unit.names.get("__class__")
        case ast.Call(args=[cls, receiver], keywords=[]) if isinstance(scope.expr(receiver), ir.Self):
            return resolve_static(scope, cls)
    return None


def _in_nested_frame(function: ast.FunctionDef, call: ast.expr) -> bool:
    """Return whether Python evaluates a call in a frame whose first argument is not `self`."""
    for node in ast.walk(function):
        if isinstance(node, _FRAMES) and call in ast.walk(node):
            clauses = getattr(node, "generators", ())
            if not clauses or call not in ast.walk(clauses[0].iter):
                return True
    return False


_FRAMES = ast.Lambda, ast.GeneratorExp
"""The expressions with a frame of their own. Other comprehensions run in the enclosing one."""
