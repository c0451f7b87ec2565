"""Operations on unions of record types, and other conversions that change the representation of a value.

The engines represent records and unions differently, so a record is not a subtype of a union that contains its class.
Converting it needs a `Recast`.
"""

from __future__ import annotations

from collections.abc import Iterable
from enum import IntEnum

from ...models.language.literals import StringLiteral, string_enum
from ...models.language.records import is_named_tuple, union_order
from .fits import fits, join, parts
from .types import DictT, EnumT, Int, MapT, Never, OptionalT, RecordT, SentT, SeqT, SetT, TupleT, Type, UnionT


def union_of(records: Iterable[RecordT]) -> RecordT | UnionT:
    """Return the canonical union of one or more record types."""
    items = sorted({item.cls: item for item in records}.values(), key=lambda item: union_order(item.cls))
    return items[0] if len(items) == 1 else UnionT(tuple(items))


def variants(type_: Type) -> tuple[RecordT, ...]:
    """Return the record types of a record or union, which may be optional, and () for other types."""
    match type_:
        case OptionalT(item=item):
            return variants(item)
        case UnionT(items=items):
            return items
    return (type_,) if isinstance(type_, RecordT) else ()


def is_int_enum(type_: Type) -> bool:
    """Return whether the values of a type are the members of an `IntEnum`, which Python also treats as integers."""
    return isinstance(type_, EnumT) and issubclass(type_.cls, IntEnum)


def strings(type_: Type) -> frozenset[str]:
    """Return the values of a `Literal` type of strings, and no values for other types."""
    is_literal = isinstance(type_, EnumT) and issubclass(type_.cls, StringLiteral)
    return frozenset(type_.cls.__members__ if isinstance(type_, EnumT) and is_literal else ())


def map_item(type_: MapT) -> Type:
    """Return the type of `m[key]`."""
    return type_.item if isinstance(type_, DictT) else type_.value


def admits(wanted: Type, actual: Type) -> bool:
    """Return whether every value of `actual` converts to `wanted`, recasting records if needed."""
    match wanted, actual:
        case _ if fits(actual, wanted):
            return True
        case UnionT(items=items), (RecordT() | UnionT()):
            return set(variants(actual)) <= set(items)
        case Int(), EnumT():
            return is_int_enum(actual)
        case EnumT(), EnumT():
            return bool(strings(actual)) and strings(actual) <= strings(wanted)
        case DictT(), MapT():
            return admits(wanted.key, actual.key) and admits(wanted.item, map_item(actual))
        case MapT(), DictT():
            return False
        case (OptionalT(item=a), OptionalT(item=b)) | (OptionalT(item=a), b):
            return admits(a, b)
        case SeqT(item=a), TupleT(items=items):
            return all(admits(a, b) for b in items)
        case (SetT(), SetT()) | (SeqT(), SeqT()) | (TupleT(), TupleT()) | (MapT(), MapT()):
            return len(parts(wanted)) == len(parts(actual)) and all(
                map(admits, parts(wanted), parts(actual), strict=True)
            )
    return False


def derives(actual: Type, wanted: Type) -> bool:
    """Return whether the records of `actual` are instances of `wanted`, at least one only through inheritance."""
    match actual, wanted:
        case (SentT(), SentT()) | (SetT(), SetT()) | (SeqT(), SeqT()):
            return derives(parts(actual)[0], parts(wanted)[0])
    classes, bases = [variant.cls for variant in variants(actual)], tuple(variant.cls for variant in variants(wanted))
    return all(issubclass(cls, bases) for cls in classes) and any(cls not in bases for cls in classes)


def unite(*types: Type) -> Type | None:
    """Return the least type that admits all these types, or None. Unlike `join_all`, this may form a union."""
    result: Type | None = Never()
    for type_ in types:
        result = result and (join(result, type_) or _unite_pair(result, type_))
    return result


def _unite_pair(a: Type, b: Type) -> Type | None:
    if any(is_named_tuple(variant.cls) for variant in (*variants(a), *variants(b))):
        return None  # named tuples of different classes can be equal
    if strings(a) and strings(b):
        return EnumT(string_enum(strings(a) | strings(b)))
    if variants(a) and variants(b):
        union = union_of((*variants(a), *variants(b)))
        return OptionalT(union) if OptionalT in (type(a), type(b)) else union
    match a, b:
        case (SetT(item=x), SetT(item=y)) | (SeqT(item=x), SeqT(item=y)):
            item = unite(x, y)
            return item and (SetT(item) if isinstance(a, SetT) else SeqT(item))
        case (OptionalT(item=x), OptionalT(item=y)) | (OptionalT(item=x), y) | (x, OptionalT(item=y)):
            item = unite(x, y)
            return item and OptionalT(item)
        case TupleT(items=xs), TupleT(items=ys) if len(xs) == len(ys):
            items = tuple(filter(None, map(unite, xs, ys, strict=False)))
            return TupleT(items) if len(items) == len(xs) else None
        case DictT(), DictT() if not admits(a, b):
            key, item = unite(a.key, b.key), unite(a.item, b.item)
            return key and item and DictT.of(key, item)
    if admits(a, b):
        return a
    return b if admits(b, a) else None
