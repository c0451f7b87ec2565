"""Implicit type conversions. A node is inserted wherever the representation changes."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from ....models.language import Map
from ....models.language.enums import enum_members
from ... import ir
from .. import build
from ..errors import make_error


def convert(value: ir.Expr, wanted: ir.Type) -> ir.Expr | None:
    """Convert a value to a type, unwrapping an optional if needed. Return None if the types are incompatible."""
    if ir.fits(value.type, wanted):
        return _widen(value, wanted)
    if ir.admits(wanted, value.type):
        return _recast(value, wanted)
    if isinstance(value.type, ir.OptionalT):
        return convert(ir.Unwrap(value.place, value.type.item, value), wanted)
    if isinstance(value, ir.MakeSet) and isinstance(wanted, ir.SetT):
        items = _convert_all(value.items, wanted.item)
        return None if items is None else value.replaced(type=wanted, items=items)
    if isinstance(value, ir.SetOperation) and value.op in (ir.SetOp.UNION, ir.SetOp.SYMMETRIC):
        sides = _convert_all((value.left, value.right), wanted) if isinstance(wanted, ir.SetT) else None
        return None if sides is None else value.replaced(type=wanted, left=sides[0], right=sides[1])
    if isinstance(value, ir.Widen) and isinstance(wanted, ir.SetT):
        return convert(value.value, wanted)
    if isinstance(value, ir.MakeSeq) and isinstance(wanted, ir.SeqT):
        items = _convert_all(value.items, wanted.item)
        return None if items is None else value.replaced(type=wanted, items=items)
    return None


def _convert_all(values: Sequence[ir.Expr], wanted: ir.Type) -> tuple[ir.Expr, ...] | None:
    items = [convert(value, wanted) for value in values]
    known = tuple(item for item in items if item is not None)
    return known if len(known) == len(items) else None


def apply_hint(value: ir.Expr, hint: ir.Type | None) -> ir.Expr:
    """Convert a value to the hinted type if that cannot fail. An optional is never unwrapped for a hint."""
    return value if hint is None or not ir.admits(hint, value.type) else _recast(value, hint)


def _recast(value: ir.Expr, wanted: ir.Type) -> ir.Expr:
    """Convert a value to a type that admits it."""
    place = value.place
    match value, wanted:
        case _ if ir.fits(value.type, wanted):
            return _widen(value, wanted)
        case _, ir.DictT() if not isinstance(value.type, ir.OptionalT):
            return ir.MapUpdate(place, wanted, empty_dict(place, wanted), dict_entries(value, wanted))
        case ir.Literal(), _ if not _has_dict(wanted):
            return literal(place, wanted, value.value)
        case _, ir.Int() | ir.EnumT():
            return enum_table(value, wanted)
        case _ if ir.variants(wanted):
            return ir.Recast(place, wanted, value)
        case _, ir.OptionalT(item=item) if not isinstance(value.type, ir.OptionalT):
            return ir.Widen(place, wanted, _recast(value, item))
        case _, ir.OptionalT(item=item):
            own = build.fresh(place)
            present = ir.Widen(own, wanted, _recast(ir.Unwrap(own, ir.parts(value.type)[0], value), item))
            return ir.Conditional(own, wanted, build.is_present(value), present, ir.Literal(own, wanted, None))
        case ir.MakeSeq(items=items) | ir.MakeSet(items=items), ir.SeqT(item=item) | ir.SetT(item=item) if (
            not ir.variants(item)
        ):
            return value.replaced(type=wanted, items=tuple(_recast(element, item) for element in items))
        case ir.MakeMap() | ir.MapOf(), ir.MapT() if not any(map(ir.variants, ir.parts(wanted))):
            return dict_entries(value, wanted)
        case ir.MakeTuple(items=items), ir.TupleT(items=types):
            return ir.MakeTuple(place, wanted, tuple(map(_recast, items, types, strict=False)))
        case ir.MakeTuple(items=items), ir.SeqT(item=item):
            return ir.MakeSeq(place, wanted, tuple(_recast(element, item) for element in items))
        case ir.Expr(type=ir.TupleT(items=types)), _ if not any(map(ir.variants, types)):
            parts = tuple(
                ir.TupleItem(build.fresh(place), item_type, value, index) for index, item_type in enumerate(types)
            )
            return _recast(ir.MakeTuple(place, value.type, parts), wanted)
    return _recast_items(value, wanted)


def _has_dict(type_: ir.Type) -> bool:
    return isinstance(type_, ir.DictT) or (not isinstance(type_, ir.RecordT) and any(map(_has_dict, ir.parts(type_))))


def literal(place: ir.Place, type_: ir.Type, value: object) -> ir.Expr:
    """Return a constant, in which each string is replaced by the enum member that stands for it."""
    return ir.Literal(place, type_, _canonical(value, type_))


def _canonical(value: Any, type_: ir.Type) -> object:
    match type_:
        case _ if value is None or not _has_strings(type_):
            return value
        case ir.EnumT(cls=cls):
            return cls(value)
        case ir.OptionalT(item=item):
            return _canonical(value, item)
        case ir.SeqT(item=item) | ir.SetT(item=item):
            return (tuple if isinstance(type_, ir.SeqT) else frozenset)(_canonical(part, item) for part in value)
        case ir.MapT():
            return Map({_canonical(key, type_.key): _canonical(part, type_.value) for key, part in value.items()})
        case ir.TupleT(items=items):
            return tuple(map(_canonical, value, items, strict=False))
    (record,) = (variant for variant in ir.variants(type_) if variant.cls is type(value))
    return record.cls(*map(_canonical, (getattr(value, name) for name in record.names), record.items, strict=False))


def _has_strings(type_: ir.Type) -> bool:
    return bool(ir.strings(type_)) or any(map(_has_strings, ir.parts(type_)))


def enum_table(value: ir.Expr, wanted: ir.Type) -> ir.Expr:
    """Convert an enum member to its integer value, or a string to a larger `Literal` type."""
    assert isinstance(value.type, ir.EnumT)
    table: dict[Any, Any] = {member: member.value for member in enum_members(value.type.cls)}
    if isinstance(wanted, ir.EnumT):
        table = {member: wanted.cls(member) for member in table}
    result = wanted if isinstance(wanted, ir.EnumT) else ir.Int(min(table.values()), max(table.values()))
    place = build.fresh(value.place)
    return ir.MapItem(place, result, ir.Literal(place, ir.MapT(value.type, result), Map(table)), value)


def empty_dict(place: ir.Place, type_: ir.DictT) -> ir.Expr:
    """Return `{}`."""
    return ir.Every(build.fresh(place), type_, ir.Literal(build.fresh(place), type_.value, None))


def dict_entry(type_: ir.MapT, item: ir.Expr) -> ir.Expr:
    """Return the value that a map or dict stores for an item."""
    item = convert(item, ir.map_item(type_)) or item
    if not isinstance(type_, ir.DictT):
        return item
    return ir.Widen(item.place, type_.value, ir.MakeTuple(item.place, type_.stored, (item,)) if type_.boxed else item)


def present_items(place: ir.Place, value: ir.Expr) -> tuple[ir.Generator, ir.Expr, ir.Expr]:
    """Return the clause `for key, item in value.items()` with its two variables."""
    type_ = value.type
    pairs = ir.MapPairs(value.place, ir.BagT(ir.TupleT(ir.parts(type_))), value)
    clause, (key, item) = build.each_item(place, pairs, "key$", "item$")
    if not isinstance(type_, ir.DictT):
        return clause.replaced(place=place), key, item
    stored = ir.Unwrap(item.place, type_.stored, item)
    clause = clause.replaced(place=place, conditions=(build.is_present(item),))
    return clause, key, ir.TupleItem(item.place, type_.item, stored, 0) if type_.boxed else stored


def dict_entries(value: ir.Expr, wanted: ir.MapT) -> ir.Expr:
    """Return the entries of a map or dict in the form that updates one of another type."""
    type_ = ir.MapT(wanted.key, wanted.value)

    def key_of(key: ir.Expr) -> ir.Expr:
        return convert(key, wanted.key) or key

    match value:
        case ir.MapUpdate(value=ir.Every(), entries=entries) if ir.fits(value.type, wanted):
            return entries
        case ir.MakeMap(keys=keys, values=values):
            return ir.MakeMap(
                value.place, type_, tuple(map(key_of, keys)), tuple(dict_entry(wanted, entry) for entry in values)
            )
        case ir.MapOf():
            return value.replaced(type=type_, key=key_of(value.key), value=dict_entry(wanted, value.value))
    clause, key, item = present_items(value.place, value)
    return ir.MapOf(value.place, type_, key_of(key), dict_entry(wanted, item), (clause,))


def _recast_items(value: ir.Expr, wanted: ir.Type) -> ir.Expr:
    place = value.place
    if not isinstance(value.type, ir.SetT | ir.SeqT):
        raise make_error("union-inside", place, wanted=ir.describe(wanted), actual=ir.describe(value.type))
    variable = ir.Local(place, value.type.item, "item$")
    generator = ir.Generator(place, ir.Pattern(place, variable.type, variable.name), value, ())
    lowered = ir.SetOf if isinstance(wanted, ir.SetT) else ir.SeqOf
    return lowered(place, wanted, _recast(variable, *ir.parts(wanted)), (generator,))


def _widen(value: ir.Expr, wanted: ir.Type) -> ir.Expr:
    if ir.plain(value.type) == ir.plain(wanted) or isinstance(wanted, ir.RefT | ir.ProcessT | ir.ProtocolT):
        return value
    if isinstance(value, ir.Literal):
        return value.replaced(type=wanted)
    if isinstance(wanted, ir.OptionalT) and not isinstance(value.type, ir.OptionalT | ir.NoneT):
        return ir.Widen(value.place, wanted, _widen(value, wanted.item))
    if isinstance(value, ir.MakeTuple) and isinstance(wanted, ir.SeqT):
        return ir.MakeSeq(value.place, wanted, tuple(_widen(item, wanted.item) for item in value.items))
    if isinstance(value, ir.MakeSet | ir.MakeMap | ir.MakeSeq) and not any(ir.children(value)):
        return value.replaced(type=wanted)
    return ir.Widen(value.place, wanted, value)


def to_integer(value: ir.Expr) -> ir.Expr | None:
    """Convert a value to an integer, with a bool as 0 or 1."""
    if isinstance(value.type, ir.Bool):
        one, zero = (ir.Literal(value.place, ir.Int(), n) for n in (1, 0))
        return ir.Conditional(value.place, ir.Int(), value, one, zero)
    return convert(value, ir.Int())
