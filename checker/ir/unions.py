"""Records of several classes in one type.

A record does not *fit* a union that has its class, for the engines keep the two differently: it takes a `Recast`.
"""

from __future__ import annotations

from collections.abc import Iterable

from ...models.language.records import union_order
from .fits import fits, join, parts
from .types import MapT, Never, OptionalT, RecordT, SentT, SeqT, SetT, TupleT, Type, UnionT


def union_of(records: Iterable[RecordT]) -> RecordT | UnionT:
    """The type of the records of one class or more."""
    items = sorted({item.cls: item for item in records}.values(), key=lambda item: union_order(item.cls))
    return items[0] if len(items) == 1 else UnionT(tuple(items))


def variants(type_: Type) -> tuple[RecordT, ...]:
    """The records that a value of a type may be, if it is not None; none if it is something else."""
    match type_:
        case OptionalT(item=item):
            return variants(item)
        case UnionT(items=items):
            return items
    return (type_,) if isinstance(type_, RecordT) else ()


def admits(wanted: Type, actual: Type) -> bool:
    """Whether each value of `actual` is a value of `wanted`, once the records in it are recast."""
    match wanted, actual:
        case _ if fits(actual, wanted):
            return True
        case UnionT(items=items), (RecordT() | UnionT()):
            return set(variants(actual)) <= set(items)
        case (OptionalT(item=a), OptionalT(item=b)) | (OptionalT(item=a), b):
            return admits(a, b)
        case SeqT(item=a), TupleT(items=items):
            return all(admits(a, b) for b in items)
        case (SetT(), SetT()) | (SeqT(), SeqT()) | (TupleT(), TupleT()) | (MapT(), MapT()):
            return len(parts(wanted)) == len(parts(actual)) and all(map(admits, parts(wanted), parts(actual)))
    return False


def derives(actual: Type, wanted: Type) -> bool:
    """Whether the records of `actual` are of the classes of `wanted`, and some of them by inheritance only."""
    match actual, wanted:
        case (SentT(), SentT()) | (SetT(), SetT()) | (SeqT(), SeqT()):
            return derives(parts(actual)[0], parts(wanted)[0])
    classes, bases = [each.cls for each in variants(actual)], tuple(each.cls for each in variants(wanted))
    return all(issubclass(cls, bases) for cls in classes) and any(cls not in bases for cls in classes)


def unite(*types: Type) -> Type | None:
    """The least type that admits all of these, None if there is none: as `join_all`, but it may be a union."""
    result: Type | None = Never()
    for each in types:
        result = result and (join(result, each) or _united(result, each))
    return result


def _united(a: Type, b: Type) -> Type | None:
    if variants(a) and variants(b):
        union = union_of((*variants(a), *variants(b)))
        return OptionalT(union) if OptionalT in (type(a), type(b)) else union
    match a, b:
        case (SetT(item=x), SetT(item=y)) | (SeqT(item=x), SeqT(item=y)):
            item = unite(x, y)
            return item and (SetT(item) if isinstance(a, SetT) else SeqT(item))
    return a if admits(a, b) else b if admits(b, a) else None
