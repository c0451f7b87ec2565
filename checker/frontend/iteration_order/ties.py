"""Decide whether distinct items can have equal keys in `max(items, key=...)`."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Set

from ....models.language import Map
from ... import ir

AccessPath = tuple[str | int, ...]
"""A local variable followed by a path of field names and indices."""

Clusters = Callable[[ir.Type], Set[str]]
"""A function that returns the clusters whose members occur in a type."""


def may_tie(key: ir.Expr, item: ir.Pattern, clusters: Clusters) -> bool:
    """Return True unless the key determines the whole item."""
    return not _is_determined((item.name,), item.type, set(_determined_paths(key, clusters)))


def _determined_paths(key: ir.Expr, clusters: Clusters) -> Iterator[AccessPath]:
    """Yield the components that the key determines."""
    match key:
        case ir.MakeTuple(items=items):
            yield from (part for item in items for part in _determined_paths(item, clusters))
        case ir.Arithmetic(op=ir.ArithmeticOp.SUBTRACT, left=ir.Literal(), right=value):
            yield from _determined_paths(value, clusters)
        case ir.MapItem(value=ir.Literal(value=Map() as table), key=value) if len({*table.values()}) == len(table):
            yield from _determined_paths(value, clusters)
        case ir.Rank(ref=ref) if len(clusters(ref.type)) == 1:  # each cluster counts from 0
            yield from _access_path(ref)
        case _:
            yield from _access_path(key)


def _access_path(expr: ir.Expr) -> Iterator[AccessPath]:
    """Yield the access path of an expression, if it is one."""
    match expr:
        case ir.Local(name=name):
            yield (name,)
        case ir.RecordItem(value=value, name=name):
            yield from ((*part, name) for part in _access_path(value))
        case ir.TupleItem(value=value, index=index):
            yield from ((*part, index) for part in _access_path(value))


def _is_determined(part: AccessPath, type_: ir.Type, determined: Set[AccessPath]) -> bool:
    match type_:
        case _ if part in determined:
            return True
        case ir.RecordT(names=names, items=items):
            return all(_is_determined((*part, name), item, determined) for name, item in zip(names, items, strict=True))
        case ir.TupleT(items=items):
            return all(_is_determined((*part, index), item, determined) for index, item in enumerate(items))
    return False
