"""IR types."""

from __future__ import annotations

from enum import Enum

from ...models.language import Process, Protocol, Symbol
from .frozen import Frozen

Bound = int | str | None
"""A literal, an expression over the parameters, or no bound."""


class Type(Frozen):
    """The base class of types."""


class Never(Type):
    """The empty type, which is the item type of an empty display."""

    def __str__(self) -> str:
        return "nothing"


class NoneT(Type):
    """The type of None, and the return type of a function without a result."""

    def __str__(self) -> str:
        return "None"


class Bool(Type):
    """False and True."""

    def __str__(self) -> str:
        return "bool"


class Int(Type):
    """Integers; a bound is kept for fields, messages and parameters, and ignored by arithmetic."""

    lo: Bound = None
    hi: Bound = None

    def __str__(self) -> str:
        return "int" if self.lo is None and self.hi is None else f"int {self.lo}..{self.hi}"


class EnumT(Type):
    """The members of an `Enum`."""

    cls: type[Enum]

    def __str__(self) -> str:
        return self.cls.__name__


class RefT(Type):
    """The identities of the processes whose class is `cls` or derives from it."""

    cls: type[Process]

    def __str__(self) -> str:
        return f"ref {self.cls.__name__}"


class SymbolT(Type):
    """The interchangeable members of a `Symbol` class."""

    cls: type[Symbol]

    def __str__(self) -> str:
        return f"symbol {self.cls.__name__}"


class OptionalT(Type):
    """None, or a value of another type."""

    item: Type

    def __str__(self) -> str:
        return f"{self.item}?"


class TupleT(Type):
    """Tuples of a fixed length."""

    items: tuple[Type, ...]

    def __str__(self) -> str:
        return f"({', '.join(map(str, self.items))}{',' if len(self.items) == 1 else ''})"


class RecordT(Type):
    """The values of a record or message class; `items` are the types of `names`."""

    cls: type
    names: tuple[str, ...]
    items: tuple[Type, ...]
    is_message: bool = False

    def item(self, name: str) -> Type | None:
        """Return the type of a field, or None if there is no such field."""
        return dict(zip(self.names, self.items, strict=True)).get(name)

    def __str__(self) -> str:
        return self.cls.__name__


class UnionT(Type):
    """A union of two or more record classes. Use `union_of`, which puts them in canonical order."""

    items: tuple[RecordT, ...]

    def __str__(self) -> str:
        return " | ".join(map(str, self.items))


class SeqT(Type):
    """Sequences of any length up to `most`."""

    item: Type
    most: Bound = None

    def __str__(self) -> str:
        return f"seq[{self.item}]" if self.most is None else f"seq[{self.item}; {self.most}]"


class BagT(Type):
    """An unordered iterable: the result of a map's `values()` or `items()`."""

    item: Type

    def __str__(self) -> str:
        return f"bag[{self.item}]"


class SetT(Type):
    """Finite sets."""

    item: Type

    def __str__(self) -> str:
        return f"set[{self.item}]"


class MapT(Type):
    """Total maps, and the dict displays that update them."""

    key: Type
    value: Type

    def __str__(self) -> str:
        return f"map[{self.key}, {self.value}]"


class DictT(MapT):
    """Partial maps. To the engines this is a map whose `value` is optional, with None for each missing key.

    If None is itself a value of the dict, each value is `boxed` in a tuple of one. A key outside the bounds of `key`
    extends the map until it is stored.
    """

    boxed: bool = False

    @staticmethod
    def of(key: Type, item: Type) -> DictT:
        """Return the type of the dicts with these keys and values."""
        boxed = isinstance(item, OptionalT | NoneT)
        return DictT(key, OptionalT(TupleT((item,)) if boxed else item), boxed)

    @property
    def stored(self) -> Type:
        """The type of a value that is present, with its box."""
        assert isinstance(self.value, OptionalT)
        return self.value.item

    @property
    def item(self) -> Type:
        """The type of the dict's values."""
        return self.stored.items[0] if self.boxed and isinstance(self.stored, TupleT) else self.stored

    def __str__(self) -> str:
        return f"dict[{self.key}, {self.item}]"


class ProcessT(Type):
    """A process of one of these classes, with its fields. `RefT` is only its identity."""

    classes: tuple[type[Process], ...]

    def __str__(self) -> str:
        return "process " + "|".join(c.__name__ for c in self.classes)


class ProtocolT(Type):
    """A state of the whole protocol. `members` names the clusters that a `Has[I]` selects."""

    cls: type[Protocol]
    members: tuple[str, ...] = ()

    def __str__(self) -> str:
        return f"protocol {self.cls.__name__}"


class SentT(Type):
    """A message that was sent: its `sender`, `to` and `message`."""

    message: RecordT | UnionT

    def __str__(self) -> str:
        return f"sent {self.message}"


def describe(type_: Type) -> str:
    """Format a type in source syntax, such as `frozenset[Ref[Server]]`."""
    match type_:
        case Int():
            return "int"
        case RefT(cls=cls):
            return f"Ref[{cls.__name__}]"
        case SymbolT(cls=cls):
            return cls.__name__
        case OptionalT(item=item):
            return f"{describe(item)} | None"
        case TupleT(items=()):
            return "an empty tuple"
        case TupleT(items=items):
            return f"tuple[{', '.join(map(describe, items))}]"
        case SeqT(item=item):
            return f"tuple[{describe(item)}, ...]"
        case SetT(item=Never()):
            return "an empty frozenset"
        case SetT(item=item):
            return f"frozenset[{describe(item)}]"
        case BagT(item=item):
            return f"values of type {describe(item)}"
        case DictT(key=key, item=item):
            return f"dict[{describe(key)}, {describe(item)}]"
        case MapT(key=key, value=value):
            return f"Map[{describe(key)}, {describe(value)}]"
        case ProcessT(classes=classes):
            return " or ".join(c.__name__ for c in classes)
        case ProtocolT(cls=protocol):
            return protocol.__name__
        case SentT(message=message):
            return f"Sent[{describe(message)}]"
    return str(type_)
