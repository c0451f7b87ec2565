"""Order values that the IR cannot compare: `IntEnum` members, named tuples and ordered dataclasses."""

from __future__ import annotations

from ....models.language.records import is_named_tuple
from ... import ir
from .. import build
from .convert import convert


def is_ordered_record(type_: ir.Type) -> bool:
    """Return whether Python compares the records of a type like tuples of their fields."""
    if not isinstance(type_, ir.RecordT):
        return False
    options = vars(type_.cls).get("__dataclass_params__")
    return is_named_tuple(type_.cls) or bool(options and options.order)


def needs_key(type_: ir.Type) -> bool:
    """Return whether the values of a type must be converted by `order_key` before they are compared."""
    inside = isinstance(type_, ir.TupleT | ir.SeqT) and any(map(needs_key, ir.parts(type_)))
    return inside or ir.is_int_enum(type_) or is_ordered_record(type_)


def fields_of(value: ir.Expr) -> list[ir.Expr]:
    """Return the fields of a record or the items of a tuple."""
    place = build.fresh(value.place)
    if isinstance(value, ir.MakeTuple | ir.MakeRecord):
        return list(value.items)
    if isinstance(value.type, ir.RecordT):
        return [
            ir.RecordItem(place, item, value, name)
            for name, item in zip(value.type.names, value.type.items, strict=True)
        ]
    return [ir.TupleItem(place, item, value, index) for index, item in enumerate(ir.parts(value.type))]


def as_tuple(value: ir.Expr) -> ir.Expr:
    """Return a named tuple as a plain one, and any other value unchanged."""
    is_named = isinstance(value.type, ir.RecordT) and is_named_tuple(value.type.cls)
    return build.make_tuple(value.place, *fields_of(value)) if is_named else value


def order_key(value: ir.Expr) -> ir.Expr:
    """Return integers, tuples and sequences that compare as the value does."""
    if not needs_key(value.type):
        return value
    if isinstance(value.type, ir.SeqT):
        clause, (item,) = build.each_item(value.place, value, "item$")
        key = order_key(item)
        return ir.SeqOf(build.fresh(value.place), ir.SeqT(key.type), key, (clause,))
    if isinstance(value.type, ir.EnumT):
        return convert(value, ir.Int()) or value
    return build.make_tuple(value.place, *map(order_key, fields_of(value)))


def member_with_value(number: ir.Expr, type_: ir.EnumT) -> ir.Expr:
    """Return `Phase(number)`, which fails if there is no such member."""
    place = build.fresh(number.place)
    chosen = build.failure(place, type_)
    for member in reversed(type_.cls):
        test = ir.Equal(place, ir.Bool(), number, build.integer(place, int(member.value)))
        chosen = ir.Conditional(place, type_, test, ir.Literal(place, type_, member), chosen)
    return chosen


def _from_key(key: ir.Expr, type_: ir.Type) -> ir.Expr:
    if not needs_key(type_):
        return key
    place = build.fresh(key.place)
    if isinstance(type_, ir.EnumT):
        return member_with_value(key, type_)
    if isinstance(type_, ir.SeqT):
        clause, (item,) = build.each_item(place, key, "item$")
        return ir.SeqOf(place, type_, _from_key(item, type_.item), (clause,))
    make = ir.MakeRecord if isinstance(type_, ir.RecordT) else ir.MakeTuple
    return make(place, type_, tuple(map(_from_key, fields_of(key), ir.parts(type_), strict=False)))


def _mapped(place: ir.Place, body: ir.Expr, clause: ir.Generator) -> ir.Expr:
    return ir.SeqOf(build.fresh(place), ir.SeqT(body.type), body, (clause,))


def _sort(place: ir.Place, items: ir.Expr, descending: bool) -> ir.Expr:
    ascending = ir.Sorted(build.fresh(place), ir.SeqT(ir.item_of(items.type) or ir.Never()), items)
    return ir.Reversed(build.fresh(place), ascending.type, ascending) if descending else ascending


def sort_items(place: ir.Place, items: ir.Expr, descending: bool) -> ir.Expr:
    """Return `sorted(items)`. Equal items are identical, so their order does not matter."""
    clause, (item,) = build.each_item(place, items, "item$")
    if not needs_key(item.type):
        return _sort(place, items, descending)
    keys, (key,) = build.each_item(place, _sort(place, _mapped(place, order_key(item), clause), descending), "item$")
    return _mapped(place, _from_key(key, item.type), keys)


def sort_by_key(place: ir.Place, items: ir.Expr, variable: str, key: ir.Expr, descending: bool) -> ir.Expr:
    """Return `sorted(items, key=lambda variable: key)`. Items with equal keys keep their order."""
    item, zero = ir.item_of(items.type) or ir.Never(), build.integer(place, 0)
    numbered = ir.Enumerate(build.fresh(place), ir.SeqT(ir.TupleT((ir.Int(), item))), items, zero)
    clause, (index, _) = build.each_item(place, numbered, "index$", variable)
    tie = ir.Arithmetic(index.place, ir.Int(), ir.ArithmeticOp.SUBTRACT, zero, index) if descending else index
    pairs = _sort(place, _mapped(place, build.make_tuple(place, order_key(key), tie), clause), descending)
    clause, (_, position) = build.each_item(place, pairs, "order$", "index$")
    element = ir.SeqItem(build.fresh(place), item, items, ir.Absolute(position.place, ir.Int(), position))
    return _mapped(place, element, clause)
