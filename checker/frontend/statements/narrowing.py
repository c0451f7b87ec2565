"""Dependency tests that decide when an assignment invalidates type narrowing."""

from __future__ import annotations

import ast
from collections.abc import Mapping, Set
from functools import cache
from types import MappingProxyType

from ... import ir
from ..declarations.symbols import SymbolTable, is_builtin, is_property


def reads_local(text: str, name: str, variables: Mapping[str, ir.Type] = MappingProxyType({})) -> bool:
    """Return whether an expression reads a local variable, itself or through the nested functions in `variables`."""
    read: set[str] = set()
    new = {node.id for node in _nodes(text) if isinstance(node, ast.Name)}
    while new:
        read |= new
        new = {used for name_used in new for used in getattr(variables.get(name_used), "uses", ())} - read
    return name in read


def reads_fields(text: str, fields: Set[str], symbols: SymbolTable) -> bool:
    """Return whether an expression may read one of these fields.

    The receiver is ignored because `self` may have aliases. Helpers and properties may read any field.
    """
    names = {node.attr for node in _nodes(text) if isinstance(node, ast.Attribute)}
    calls = any(isinstance(node, ast.Call) for node in _nodes(text))
    reads_property = any(
        is_property(cls, name) for cls in symbols.fields for name in names if not is_builtin((cls,), name)
    )
    return calls or reads_property or not names.isdisjoint(fields)


@cache
def _nodes(text: str) -> tuple[ast.AST, ...]:
    return tuple(ast.walk(ast.parse(text, mode="eval")))
