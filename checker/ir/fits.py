"""Subtyping, joins and structural queries on IR types."""

from __future__ import annotations

from collections.abc import Sequence

from ...models.language import Process
from .types import (
    BagT,
    DictT,
    Int,
    MapT,
    Never,
    NoneT,
    OptionalT,
    ProcessT,
    ProtocolT,
    RecordT,
    RefT,
    SentT,
    SeqT,
    SetT,
    TupleT,
    Type,
    UnionT,
)


def fits(actual: Type, wanted: Type) -> bool:
    """Return whether every value of `actual` is a value of `wanted`, ignoring bounds."""
    if actual == wanted:
        return True
    match actual, wanted:
        case Never(), _:
            return True
        case OptionalT(item=a), OptionalT(item=b):
            return fits(a, b)
        case _, OptionalT(item=b):
            return isinstance(actual, NoneT) or fits(actual, b)
        case RefT(cls=a), RefT(cls=b):
            return issubclass(a, b) or issubclass(b, a)
        case TupleT(items=a), TupleT(items=b):
            return len(a) == len(b) and all(map(fits, a, b, strict=True))
        case TupleT(items=a), SeqT(item=b):
            return all(fits(x, b) for x in a)
        case (SeqT(item=a), SeqT(item=b)) | (SetT(item=a), SetT(item=b)) | (BagT(item=a), BagT(item=b)):
            return fits(a, b)
        case DictT(), DictT():
            return (actual.key, actual.boxed) == (wanted.key, wanted.boxed) and fits(actual.value, wanted.value)
        case (DictT(), _) | (_, DictT()):
            return False
        case MapT(), MapT():
            return fits(actual.key, wanted.key) and fits(actual.value, wanted.value)
        case ProcessT(classes=a), ProcessT(classes=b):
            return set(a) <= set(b)
        case ProtocolT(), ProtocolT():
            return True
    return plain(actual) == plain(wanted)


def plain(type_: Type) -> Type:
    """Erase bounds, the classes of identities and the fields of records from a type."""
    match type_:
        case Int():
            return Int()
        case RefT():
            return RefT(Process)
        case RecordT(cls=cls):
            return RecordT(cls, (), (), type_.is_message)
        case SeqT(item=item):
            return SeqT(plain(item))
        case OptionalT(item=item) | SetT(item=item) | BagT(item=item):
            return type(type_)(plain(item))
        case TupleT(items=items):
            return TupleT(tuple(map(plain, items)))
        case DictT():
            return type_.replaced(value=plain(type_.value))
        case MapT(key=key, value=value):
            return MapT(plain(key), plain(value))
        case SentT(message=RecordT(cls=cls)):
            return SentT(RecordT(cls, (), (), True))
    return type_


def join(a: Type, b: Type) -> Type | None:
    """Return the least common supertype, or None if there is none."""
    if fits(a, b):
        return Int() if isinstance(b, Int) and a != b else b
    if fits(b, a):
        return a
    match a, b:
        case (NoneT(), item) | (item, NoneT()):
            return item if isinstance(item, OptionalT) else OptionalT(item)
        case (OptionalT(item=x), y) | (y, OptionalT(item=x)):
            inner = join(x, y.item if isinstance(y, OptionalT) else y)
            return inner and OptionalT(inner)
        case (SeqT(item=x), SeqT(item=y)) | (SetT(item=x), SetT(item=y)) | (BagT(item=x), BagT(item=y)):
            inner = join(x, y)
            return inner and _collection(a, inner)
        case TupleT(items=xs), TupleT(items=ys) if len(xs) == len(ys):
            return _tuple_if_complete([join(x, y) for x, y in zip(xs, ys, strict=True)])
        case ((TupleT() | SeqT()), (TupleT() | SeqT())):
            inner = join_all([item for side in (a, b) for item in parts(side)])
            return inner and SeqT(inner)
        case (DictT(), _) | (_, DictT()):
            return None
        case MapT(), MapT():
            key, value = join(a.key, b.key), join(a.value, b.value)
            return MapT(key, value) if key and value else None
        case ProcessT(classes=xs), ProcessT(classes=ys):
            return ProcessT(tuple(dict.fromkeys((*xs, *ys))))
    return None


def _collection(like: Type, item: Type) -> Type:
    if isinstance(like, SeqT):
        return SeqT(item)
    return SetT(item) if isinstance(like, SetT) else BagT(item)


def _tuple_if_complete(items: list[Type | None]) -> TupleT | None:
    known = tuple(item for item in items if item is not None)
    return TupleT(known) if len(known) == len(items) else None


def join_all(types: Sequence[Type]) -> Type | None:
    """Return the least common supertype, or None if there is none. The join of no types is `Never`."""
    result: Type | None = Never()
    for type_ in types:
        result = result and join(result, type_)
    return result


def item_of(type_: Type) -> Type | None:
    """Return the item type of an iterable type, otherwise None."""
    match type_:
        case SeqT(item=item) | SetT(item=item) | BagT(item=item):
            return item
        case MapT(key=key):
            return key
        case TupleT(items=items):
            return join_all(list(items))
    return None


def parts(type_: Type) -> tuple[Type, ...]:
    """Return the direct component types of a type."""
    match type_:
        case SeqT(item=item) | SetT(item=item) | BagT(item=item) | OptionalT(item=item):
            return (item,)
        case MapT(key=key, value=value):
            return (key, value)
        case TupleT(items=items) | RecordT(items=items) | UnionT(items=items):
            return items
        case SentT(message=message):
            return (message,)
    return ()


def owner_classes(type_: Type | None) -> tuple[type, ...]:
    """Return the concrete classes of a process or protocol type, and () for other types."""
    match type_:
        case ProcessT(classes=classes):
            return classes
        case ProtocolT(cls=cls):
            return (cls,)
    return ()
