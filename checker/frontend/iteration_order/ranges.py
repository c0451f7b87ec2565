"""Show that the numbers in a value are within the ranges of its type. Only the end of a step enforces those.

    def is_chosen(self, slot: Slot) -> bool:
        return self.chosen[slot]    # fails for `self.is_chosen(slot + 1)`, despite the annotation

A doubt counts as a number out of range, which only makes the search evaluate more.
"""

from __future__ import annotations

from collections.abc import Collection

from ... import ir
from ...ir.type_bounds import walk_types
from ...ir.value_flow import Value, flow_of
from ...semantics.traversal import BreadthFirst

_CHECKED = (ir.ReadField, ir.Domain, ir.Sent, ir.UnderWay)
_COPIES = (ir.Local, ir.Call, ir.Widen, ir.Unwrap, ir.Conditional)
_PARTS = (
    ir.RecordItem,
    ir.TupleItem,
    ir.SeqItem,
    ir.MapItem,
    ir.MapValues,
    ir.MapPairs,
    ir.Slice,
    ir.Sorted,
    ir.Reversed,
    ir.ToSeq,
    ir.ToSet,
)


def is_in_range(program: ir.Program, function: str, value: ir.Expr, changed: Collection[str]) -> bool:
    """Return whether a value only copies arguments of a step, domains, messages and fields that have not `changed`."""
    flow = flow_of(program)

    def list_sources(found: Value) -> list[Value]:
        if not _list_ranges(found.expr.type):
            return []
        if isinstance(found.expr, _PARTS):
            return [Value(found.function, found.expr.value)]
        if isinstance(found.expr, ir.MakeTuple | ir.MakeRecord):
            return [Value(found.function, item) for item in found.expr.items]
        return flow.definitions(found)

    def keeps_ranges(found: Value) -> bool:
        ranges = _list_ranges(found.expr.type)
        match found.expr:
            case _ if not ranges:
                return True
            case ir.ReadField(name=name):
                return name not in changed
            case ir.MakeTuple(type=whole, items=items) | ir.MakeRecord(type=whole, items=items):
                return [_list_ranges(item.type) for item in items] == list(map(_list_ranges, ir.parts(whole)))
        are_copied = all(_list_ranges(copy.expr.type) == ranges for copy in flow.copied_from(found))
        are_items = all(set(ranges) <= set(_list_ranges(whole.expr.type)) for whole in flow.iterated_over(found))
        return are_copied and are_items and isinstance(found.expr, (*_CHECKED, *_COPIES, *_PARTS))

    return all(map(keeps_ranges, BreadthFirst([Value(function, value)], list_sources)))


def _list_ranges(type_: ir.Type) -> list[ir.Int]:
    return [part for part in walk_types([type_]) if isinstance(part, ir.Int)]
