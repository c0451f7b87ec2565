"""Recognise a collection that can have no item unless a certain field has one."""

from __future__ import annotations

from .. import ir
from .value_flow import Value, ValueFlow


def stays_empty(flow: ValueFlow, value: Value, field: str, visiting: frozenset[Value] = frozenset()) -> bool:
    """Return True only if a value is an empty collection in each state in which the fields with that name are."""
    if value in visiting:  # a local that a loop shrinks
        return True

    def is_empty(*parts: ir.Expr) -> bool:
        return all(stays_empty(flow, Value(value.function, part), field, visiting | {value}) for part in parts)

    match value.expr:
        case ir.ReadField(name=name):
            return name == field
        case ir.Literal(value=tuple() | frozenset() as items):
            return not items
        case ir.MakeSet(items=()) | ir.MakeSeq(items=()) | ir.MakeMap(keys=()):
            return True
        case ir.Every(type=ir.DictT(), value=item):
            return _is_none(item)
        case ir.SetOperation(op=ir.SetOp.DIFFERENCE, left=left):
            return is_empty(left)
        case ir.SetOperation(op=ir.SetOp.INTERSECTION, left=left, right=right):
            return is_empty(left) or is_empty(right)
        case ir.SetOperation(left=left, right=right) | ir.Concat(left=left, right=right):
            return is_empty(left, right)
        case ir.Slice(value=whole) | ir.Widen(value=whole) | ir.ToSet(value=whole) | ir.ToSeq(value=whole):
            return is_empty(whole)
        case ir.Sorted(value=whole) | ir.Reversed(value=whole):
            return is_empty(whole)
        case ir.SetOf(generators=generators) | ir.SeqOf(generators=generators):
            return any(is_empty(generator.iterable) for generator in generators)
        case ir.MapUpdate(type=ir.DictT(), value=whole, entries=entries):
            removes = isinstance(entries, ir.MakeMap) and all(map(_is_none, entries.values))
            return is_empty(whole) and (removes or is_empty(entries))
    sources = flow.copied_from(value)
    if not sources or flow.is_chosen(value):
        return False
    return all(stays_empty(flow, source, field, visiting | {value}) for source in sources)


def _is_none(item: ir.Expr) -> bool:
    while isinstance(item, ir.Widen):
        item = item.value
    return isinstance(item, ir.Literal) and item.value is None
