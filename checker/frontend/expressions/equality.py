"""Convert values of different types that Python compares by content, such as a named tuple and a tuple."""

from __future__ import annotations

from contextlib import suppress
from enum import Enum
from typing import Any

from ....models.language import Map
from ....models.language.enums import enum_members
from ....models.language.literals import string_enum
from ....models.language.records import is_named_tuple
from ... import ir
from .. import build
from ..declarations.symbols import subclasses
from .convert import to_integer
from .ordered import fields_of


def content_type(type_: ir.Type) -> ir.Type:
    """Return the type of the integers, strings and plain tuples that the values of a type equal."""
    match type_:
        case ir.Bool():
            return ir.Int(0, 1)
        case ir.EnumT(cls=cls) if issubclass(cls, int):
            return ir.Int(min(_contents(cls).values()), max(_contents(cls).values()))
        case ir.EnumT(cls=cls) if issubclass(cls, str):
            with suppress(ValueError):  # a string that cannot be a `Literal`
                return ir.EnumT(string_enum(_contents(cls).values()))
        case ir.TupleT() | ir.RecordT() if _is_tuple(type_):
            return ir.TupleT(tuple(map(content_type, ir.parts(type_))))
        case ir.OptionalT() | ir.SeqT() | ir.SetT() | ir.BagT():
            return type_.replaced(item=content_type(type_.item))
    return type_


def _contents(cls: type[Enum]) -> dict[Enum, Any]:
    """Return the integer or string that each member is, which need not be its `value`."""
    plain: Any = int.__int__ if issubclass(cls, int) else str.__str__
    return {member: plain(member) for member in enum_members(cls)}


def _is_tuple(type_: ir.Type) -> bool:
    return isinstance(type_, ir.TupleT) or (isinstance(type_, ir.RecordT) and is_named_tuple(type_.cls))


def content_of(value: ir.Expr) -> ir.Expr:
    """Convert a value to its `content_type`."""
    wanted, place = content_type(value.type), build.fresh(value.place)
    match value, wanted:
        case _ if wanted == value.type:
            return value
        case ir.Expr(type=ir.Bool()), _:
            return (to_integer(value) or value).replaced(type=wanted)
        case ir.Expr(type=ir.EnumT(cls=cls)), _:
            make = wanted.cls if isinstance(wanted, ir.EnumT) else int
            table = Map({enum_member: make(content) for enum_member, content in _contents(cls).items()})
            return ir.MapItem(place, wanted, ir.Literal(place, ir.MapT(value.type, wanted), table), value)
        case _, ir.TupleT():
            return ir.MakeTuple(place, wanted, tuple(map(content_of, fields_of(value))))
        case ir.Expr(type=ir.OptionalT(item=item)), _:
            present = ir.Widen(place, wanted, content_of(ir.Unwrap(place, item, value)))
            return ir.Conditional(place, wanted, build.is_present(value), present, ir.Literal(place, wanted, None))
        case ir.MakeSeq(items=items) | ir.MakeSet(items=items), _:
            return value.replaced(type=wanted, items=tuple(map(content_of, items)))
    # One place for the comprehension and its clause tells the alias analysis that this is still the same object.
    clause, (member,) = build.each_item(place, value, "item$")
    make_collection = ir.SetOf if isinstance(wanted, ir.SetT) else ir.SeqOf
    return make_collection(clause.place, wanted, content_of(member), (clause,))


def may_be_equal(one: ir.Type, other: ir.Type) -> bool:
    """Return False if no value of one type equals a value of the other."""
    one, other = content_type(one), content_type(other)
    match one, other:
        case ir.OptionalT() | ir.NoneT(), ir.OptionalT() | ir.NoneT():
            return True
        case (ir.OptionalT(item=item), plain) | (plain, ir.OptionalT(item=item)):
            return may_be_equal(item, plain)
        case ir.TupleT(items=left), ir.TupleT(items=right):
            return len(left) == len(right) and all(map(may_be_equal, left, right, strict=True))
        case (ir.TupleT(items=items), ir.SeqT(item=item)) | (ir.SeqT(item=item), ir.TupleT(items=items)):
            return all(may_be_equal(own_item, item) for own_item in items)
        case (ir.SeqT(), ir.SeqT()) | (ir.SetT(), ir.SetT()) | (ir.MapT(), ir.MapT()) | (ir.Int(), ir.Int()):
            return True  # collections may be empty
        case ir.EnumT(cls=left), ir.EnumT(cls=right):
            return any(member in enum_members(right) for member in enum_members(left))
        case ir.RefT(cls=left), ir.RefT(cls=right):
            return any(issubclass(subclass, right) for subclass in subclasses(left))
    return bool(set(ir.variants(one)) & set(ir.variants(other))) or ir.join(one, other) is not None
