"""Whether two different items may have the same key in `max(items, key=...)`."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Set

from .. import ir

Part = tuple[str | int, ...]
"""A local variable, and the fields and positions that lead from it to a part of its value."""

Clusters = Callable[[ir.Type], Set[str]]
"""The clusters whose members occur in values of a type."""


def may_tie(key: ir.Expr, item: ir.Pattern, clusters: Clusters) -> bool:
    """They may, unless all of an item can be read from its key."""
    return not _is_whole((item.name,), item.type, set(_told(key, clusters)))


def _told(key: ir.Expr, clusters: Clusters) -> Iterator[Part]:
    """The parts that are equal wherever the key is."""
    match key:
        case ir.MakeTuple(items=items):
            yield from (part for each in items for part in _told(each, clusters))
        case ir.Arithmetic(op=ir.ArithmeticOp.SUBTRACT, left=ir.Literal(), right=value):
            yield from _told(value, clusters)
        case ir.Rank(ref=ref) if len(clusters(ref.type)) == 1:  # each cluster counts from 0
            yield from _part(ref)
        case _:
            yield from _part(key)


def _part(expr: ir.Expr) -> Iterator[Part]:
    """The part that an expression is, if it is one."""
    match expr:
        case ir.Local(name=name):
            yield (name,)
        case ir.RecordItem(value=value, name=name):
            yield from ((*part, name) for part in _part(value))
        case ir.TupleItem(value=value, index=index):
            yield from ((*part, index) for part in _part(value))


def _is_whole(part: Part, type_: ir.Type, told: Set[Part]) -> bool:
    match type_:
        case _ if part in told:
            return True
        case ir.RecordT(names=names, items=items):
            return all(_is_whole((*part, name), item, told) for name, item in zip(names, items, strict=True))
        case ir.TupleT(items=items):
            return all(_is_whole((*part, index), item, told) for index, item in enumerate(items))
    return False
