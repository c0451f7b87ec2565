"""The finite domains of fields, arguments and messages for fixed parameters."""

from __future__ import annotations

import itertools
from abc import ABC, abstractmethod
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field
from enum import Enum, IntEnum
from functools import cached_property
from typing import Any

from ..language import Map, Ref, Symbol
from ..language.arithmetic import names_in
from ..language.enums import enum_members
from ..language.records import record_fields
from ..language.values import MapDefault

Renaming = Mapping[Any, Any]
"""A permutation of identities and symbols. Omitted keys map to themselves.

Shrinking also renames numbers. The key of a number is a pair of the parameter that bounds it and its value.
"""


class OutOfDomainError(Exception):
    """A value has the wrong type or crosses a literal bound or a declared limit. The step fails, and is not pruned.

    Once the field is known, `field` is its name and `where` its name qualified by the process.
    """

    def __init__(self, value: object, domain: Domain) -> None:
        super().__init__(f"{value!r} is not {domain}")
        self.value = value
        self.domain = domain
        self.where = "a value"
        self.field = ""

    @property
    def limit(self) -> str:
        """The declared limit that the value exceeds, as the type writes it, or an empty string."""
        rule = getattr(self.domain, "rule", 0)
        return str(rule) if self._overshoot and names_in(rule) else ""

    @property
    def excess(self) -> int:
        """The amount by which a number or a length exceeds a literal, or 0 if the value is wrong in another way."""
        return 0 if self.limit else self._overshoot

    @property
    def _overshoot(self) -> int:
        if isinstance(self.domain, IntDomain) and type(self.value) is int:
            return max(0, self.value - self.domain.hi)
        if isinstance(self.domain, SequenceDomain) and type(self.value) is tuple:
            return max(0, len(self.value) - self.domain.most)
        return 0


class Domain(ABC):
    """A finite set of values with a fixed order."""

    @abstractmethod
    def check(self, value: Any) -> str | None:
        """Return the parameter whose bound `value` exceeds, or None if the value is in the domain.

        Raises: `OutOfDomainError` if the value has the wrong type or crosses a literal bound.
        """

    @abstractmethod
    def values(self) -> Iterator[Any]:
        """Yield every value in order."""

    @abstractmethod
    def key(self, value: Any) -> Any:
        """Return the sort key of a value."""

    def contains(self, value: Any) -> bool:
        """Return whether a value has the right type and exceeds no bound."""
        try:
            return self.check(value) is None
        except OutOfDomainError:
            return False

    def code(self, value: Any) -> Any:
        """Return the key for canonical ordering. It is like `key`, but compares sets as bit masks."""
        return self.key(value)

    def complete(self, default: Any) -> Any:
        """Expand a declared default into a value."""
        return default

    def rename(self, value: Any, renaming: Renaming) -> Any:
        """Apply a permutation to the identities and symbols in a value."""
        return value

    @property
    def parts(self) -> tuple[Domain, ...]:
        """The component domains."""
        return ()

    @cached_property
    def names(self) -> frozenset[str | type[Symbol]]:
        """The clusters and symbol classes whose members may occur in a value."""
        return frozenset(name for part in self.parts for name in part.names)


def _first_exceeded(checks: Iterator[str | None]) -> str | None:
    return next((bound for bound in checks if bound is not None), None)


@dataclass(frozen=True)
class BoolDomain(Domain):
    """False and True."""

    def check(self, value: Any) -> str | None:
        if value is True or value is False:
            return None
        raise OutOfDomainError(value, self)

    def values(self) -> Iterator[Any]:
        yield from (False, True)

    def key(self, value: Any) -> Any:
        return value

    def __str__(self) -> str:
        return "a bool"


@dataclass(frozen=True)
class NoneDomain(Domain):
    """Only None."""

    def check(self, value: Any) -> str | None:
        if value is None:
            return None
        raise OutOfDomainError(value, self)

    def values(self) -> Iterator[Any]:
        yield None

    def key(self, value: Any) -> Any:
        return 0

    def __str__(self) -> str:
        return "None"


@dataclass(frozen=True)
class IntDomain(Domain):
    """The integers from `lo` to `hi`. `floor` and `bound` name the parameters that set them, or are None if literal."""

    lo: int
    hi: int
    bound: str | None
    floor: str | None = None
    rule: int | str = field(default=0, compare=False, repr=False)
    """The upper end as it is declared, such as "entries + 1"."""

    def check(self, value: Any) -> str | None:
        if type(value) is not int and not isinstance(value, IntEnum):
            raise OutOfDomainError(value, self)
        if self.lo <= value <= self.hi:
            return None
        passed = self.bound if value > self.hi else self.floor
        if passed is None:
            raise OutOfDomainError(value, self)
        return passed

    def values(self) -> Iterator[Any]:
        yield from range(self.lo, self.hi + 1)

    def key(self, value: Any) -> Any:
        return value

    def rename(self, value: Any, renaming: Renaming) -> Any:
        return renaming.get((self.bound, value), value)

    def __str__(self) -> str:
        return f"an int from {self.lo} to {self.hi}"


@dataclass(frozen=True)
class EnumDomain(Domain):
    """The named members of an `Enum`, in the order of `enum_members`."""

    cls: type[Enum]

    @cached_property
    def _order(self) -> dict[Enum, int]:
        return {member: i for i, member in enumerate(enum_members(self.cls))}

    def check(self, value: Any) -> str | None:
        if type(value) is self.cls and value in self._order:
            return None
        raise OutOfDomainError(value, self)

    def values(self) -> Iterator[Any]:
        yield from self._order

    def key(self, value: Any) -> Any:
        return self._order[value]

    def __str__(self) -> str:
        return f"a {self.cls.__name__}"


@dataclass(frozen=True)
class IdentityDomain(Domain):
    """The identities of the processes of some clusters."""

    refs: tuple[Ref[Any], ...]

    @cached_property
    def _order(self) -> dict[Ref[Any], int]:
        return {ref: i for i, ref in enumerate(self.refs)}

    def check(self, value: Any) -> str | None:
        if type(value) is Ref and value in self._order:
            return None
        raise OutOfDomainError(value, self)

    def values(self) -> Iterator[Any]:
        yield from self.refs

    def key(self, value: Any) -> Any:
        return self._order[value]

    def rename(self, value: Any, renaming: Renaming) -> Any:
        return renaming.get(value, value)

    @cached_property
    def names(self) -> frozenset[str | type[Symbol]]:
        return frozenset(ref.cluster for ref in self.refs)

    def __str__(self) -> str:
        return f"one of {', '.join(map(repr, self.refs))}"


@dataclass(frozen=True)
class SymbolDomain(Domain):
    """The members of a `Symbol` class."""

    cls: type[Symbol]
    size: int

    def check(self, value: Any) -> str | None:
        if type(value) is self.cls and 0 <= value.index < self.size:
            return None
        raise OutOfDomainError(value, self)

    def values(self) -> Iterator[Any]:
        yield from (self.cls.nth(i) for i in range(self.size))

    def key(self, value: Any) -> Any:
        return value.index

    def rename(self, value: Any, renaming: Renaming) -> Any:
        return renaming.get(value, value)

    @cached_property
    def names(self) -> frozenset[str | type[Symbol]]:
        return frozenset((self.cls,))

    def __str__(self) -> str:
        return f"one of the {self.size} members of {self.cls.__name__}"


@dataclass(frozen=True)
class OptionalDomain(Domain):
    """None, or a value of another domain."""

    item: Domain

    def check(self, value: Any) -> str | None:
        return None if value is None else self.item.check(value)

    def values(self) -> Iterator[Any]:
        yield None
        yield from self.item.values()

    def key(self, value: Any) -> Any:
        return (0,) if value is None else (1, self.item.key(value))

    def code(self, value: Any) -> Any:
        return (0,) if value is None else (1, self.item.code(value))

    def complete(self, default: Any) -> Any:
        return self.item.complete(default)

    def rename(self, value: Any, renaming: Renaming) -> Any:
        return None if value is None else self.item.rename(value, renaming)

    @property
    def parts(self) -> tuple[Domain, ...]:
        return (self.item,)

    def __str__(self) -> str:
        return f"{self.item}, or None"


@dataclass(frozen=True)
class TupleDomain(Domain):
    """Tuples of a fixed length."""

    items: tuple[Domain, ...]

    def check(self, value: Any) -> str | None:
        if type(value) is not tuple or len(value) != len(self.items):
            raise OutOfDomainError(value, self)
        return _first_exceeded(d.check(v) for d, v in zip(self.items, value, strict=True))

    def values(self) -> Iterator[Any]:
        return itertools.product(*(d.values() for d in self.items))

    def key(self, value: Any) -> Any:
        return tuple(d.key(v) for d, v in zip(self.items, value, strict=True))

    def code(self, value: Any) -> Any:
        return tuple(d.code(v) for d, v in zip(self.items, value, strict=True))

    def complete(self, default: Any) -> Any:
        if type(default) is not tuple or len(default) != len(self.items):
            return default
        return tuple(item.complete(part) for item, part in zip(self.items, default, strict=True))

    def rename(self, value: Any, renaming: Renaming) -> Any:
        return tuple(d.rename(v, renaming) for d, v in zip(self.items, value, strict=True))

    @property
    def parts(self) -> tuple[Domain, ...]:
        return self.items

    def __str__(self) -> str:
        return f"a tuple of {len(self.items)}: {', '.join(map(str, self.items))}"


@dataclass(frozen=True)
class RecordDomain(Domain):
    """The records or messages of a class."""

    cls: type
    items: tuple[Domain, ...]

    @cached_property
    def field_names(self) -> tuple[str, ...]:
        """The names of the fields, in the order of `items`."""
        return record_fields(self.cls)

    @cached_property
    def listed(self) -> tuple[Any, ...]:
        """All values, for a caller that goes through them many times."""
        return tuple(self.values())

    def _parts_of(self, value: Any) -> tuple[Any, ...]:
        return tuple(getattr(value, name) for name in self.field_names)

    def check(self, value: Any) -> str | None:
        if type(value) is not self.cls:
            raise OutOfDomainError(value, self)
        return _first_exceeded(d.check(v) for d, v in zip(self.items, self._parts_of(value), strict=True))

    def values(self) -> Iterator[Any]:
        for items in itertools.product(*(d.values() for d in self.items)):
            yield self.cls(*items)

    def key(self, value: Any) -> Any:
        return tuple(d.key(v) for d, v in zip(self.items, self._parts_of(value), strict=True))

    def code(self, value: Any) -> Any:
        return tuple(d.code(v) for d, v in zip(self.items, self._parts_of(value), strict=True))

    def complete(self, default: Any) -> Any:
        if type(default) is not self.cls:
            return default
        return self.cls(*(item.complete(part) for item, part in zip(self.items, self._parts_of(default), strict=True)))

    def rename(self, value: Any, renaming: Renaming) -> Any:
        return self.cls(*(d.rename(v, renaming) for d, v in zip(self.items, self._parts_of(value), strict=True)))

    @property
    def parts(self) -> tuple[Domain, ...]:
        return self.items

    def __str__(self) -> str:
        return f"a {self.cls.__name__}"


@dataclass(frozen=True)
class UnionDomain(Domain):
    """A union of record classes, ordered by class first."""

    items: tuple[RecordDomain, ...]

    @cached_property
    def _order(self) -> dict[type, int]:
        return {item.cls: i for i, item in enumerate(self.items)}

    def of(self, value: Any) -> RecordDomain:
        """Return the domain of the value's class. Raise `OutOfDomainError` if it is not in the union."""
        if type(value) not in self._order:
            raise OutOfDomainError(value, self)
        return self.items[self._order[type(value)]]

    def check(self, value: Any) -> str | None:
        return self.of(value).check(value)

    def values(self) -> Iterator[Any]:
        for item in self.items:
            yield from item.values()

    def key(self, value: Any) -> Any:
        return self._order[type(value)], self.of(value).key(value)

    def code(self, value: Any) -> Any:
        return self._order[type(value)], self.of(value).code(value)

    def complete(self, default: Any) -> Any:
        return self.of(default).complete(default) if type(default) in self._order else default

    def rename(self, value: Any, renaming: Renaming) -> Any:
        return self.of(value).rename(value, renaming)

    @property
    def parts(self) -> tuple[Domain, ...]:
        return self.items

    def __str__(self) -> str:
        return " or ".join(map(str, self.items))


@dataclass(frozen=True)
class SequenceDomain(Domain):
    """Tuples of any length up to `most`; `bound` is the parameter that set it, None if it is literal."""

    item: Domain
    most: int
    bound: str | None
    rule: int | str = field(default=0, compare=False, repr=False)
    """The maximum length as it is declared."""

    def check(self, value: Any) -> str | None:
        if type(value) is not tuple or (len(value) > self.most and self.bound is None):
            raise OutOfDomainError(value, self)
        if len(value) > self.most:
            return self.bound
        return _first_exceeded(self.item.check(v) for v in value)

    def values(self) -> Iterator[Any]:
        for length in range(self.most + 1):
            yield from itertools.product(*[tuple(self.item.values())] * length)

    def key(self, value: Any) -> Any:
        return (len(value), *(self.item.key(v) for v in value))

    def code(self, value: Any) -> Any:
        return (len(value), *(self.item.code(v) for v in value))

    def complete(self, default: Any) -> Any:
        return type(default)(map(self.item.complete, default)) if type(default) in (tuple, list) else default

    def rename(self, value: Any, renaming: Renaming) -> Any:
        return tuple(self.item.rename(v, renaming) for v in value)

    @property
    def parts(self) -> tuple[Domain, ...]:
        return (self.item,)

    def __str__(self) -> str:
        return f"a sequence of at most {self.most}, each {self.item}"


@dataclass(frozen=True)
class SetDomain(Domain):
    """The subsets of a domain, smallest first."""

    item: Domain

    def check(self, value: Any) -> str | None:
        if type(value) is not frozenset:
            raise OutOfDomainError(value, self)
        try:
            bounds = {self.item.check(v) for v in value} - {None}
        except OutOfDomainError:
            # Sort the set so that the reported error is deterministic.
            return _first_exceeded(self.item.check(v) for v in sorted(value, key=repr))
        return min(filter(None, bounds), default=None)

    def values(self) -> Iterator[Any]:
        everything = tuple(self.item.values())
        for size in range(len(everything) + 1):
            yield from map(frozenset, itertools.combinations(everything, size))

    def key(self, value: Any) -> Any:
        return (len(value), *sorted(map(self.item.key, value)))

    def code(self, value: Any) -> Any:
        # Descending order makes tuples compare like bit masks, by the highest differing bit.
        return tuple(sorted(map(self.item.code, value), reverse=True))

    def rename(self, value: Any, renaming: Renaming) -> Any:
        return frozenset(self.item.rename(v, renaming) for v in value)

    @property
    def parts(self) -> tuple[Domain, ...]:
        return (self.item,)

    def __str__(self) -> str:
        return f"a frozenset whose members are each {self.item}"


@dataclass(frozen=True)
class MapDomain(Domain):
    """The total maps from one domain to another."""

    index: Domain
    item: Domain

    @cached_property
    def keys(self) -> tuple[Any, ...]:
        """The keys, in order."""
        return tuple(self.index.values())

    def check(self, value: Any) -> str | None:
        if type(value) is not Map or len(value) != len(self.keys) or any(k not in value for k in self.keys):
            raise OutOfDomainError(value, self)
        return _first_exceeded(self.item.check(value[k]) for k in self.keys)

    def values(self) -> Iterator[Any]:
        for items in itertools.product(*[tuple(self.item.values())] * len(self.keys)):
            yield Map(dict(zip(self.keys, items, strict=True)))

    def key(self, value: Any) -> Any:
        return tuple(self.item.key(value[k]) for k in self.keys)

    def code(self, value: Any) -> Any:
        return tuple(self.item.code(value[k]) for k in self.keys)

    def complete(self, default: Any) -> Any:
        if isinstance(default, MapDefault):
            return Map({k: self.item.complete(default.value) for k in self.keys})
        return default

    def rename(self, value: Any, renaming: Renaming) -> Any:
        return Map({self.index.rename(k, renaming): self.item.rename(value[k], renaming) for k in self.keys})

    @property
    def parts(self) -> tuple[Domain, ...]:
        return (self.index, self.item)

    def __str__(self) -> str:
        return f"a Map with all {len(self.keys)} keys, each value {self.item}"


@dataclass(frozen=True)
class ListDomain(SequenceDomain):
    """Sequences that methods see as a `list`. States hold tuples."""


@dataclass(frozen=True)
class MutableSetDomain(SetDomain):
    """Sets that methods see as a `set`. States hold frozensets."""

    def __str__(self) -> str:
        return f"a set whose members are each {self.item}"


@dataclass(frozen=True)
class DictDomain(MapDomain):
    """Partial maps, which methods see as a `dict`. States hold a total `Map` with None for each missing key.

    `item` is therefore optional. If None is itself a value of the dict, each value is `boxed` in a tuple of one.
    """

    boxed: bool = False

    @classmethod
    def of(cls, index: Domain, value: Domain) -> DictDomain:
        """Return the domain of the dicts with these keys and values."""
        boxed = isinstance(value, OptionalDomain | NoneDomain)
        return cls(index, OptionalDomain(TupleDomain((value,)) if boxed else value), boxed)

    @property
    def value(self) -> Domain:
        """The domain of the values that are present."""
        (present,) = self.item.parts
        return present.parts[0] if self.boxed else present

    def box(self, value: Any) -> Any:
        """Return the stored form of a value."""
        return (value,) if self.boxed else value

    def unbox(self, stored: Any) -> Any:
        """Return the value of a key that is present."""
        return stored[0] if self.boxed else stored

    def check(self, value: Any) -> str | None:
        if type(value) is Map and len(value) > len(self.keys):
            # As for the members of a set, a key beyond a parameter bound prunes the step.
            return SetDomain(self.index).check(frozenset(value))
        return super().check(value)

    def complete(self, default: Any) -> Any:
        if isinstance(default, MapDefault):
            return {k: self.value.complete(default.value) for k in self.keys}
        return default

    def __str__(self) -> str:
        return f"a dict whose keys are each {self.index}, and its values {self.value}"


@dataclass(frozen=True)
class NamedDomain:
    """A field, parameter or argument with its domain."""

    name: str
    domain: Domain
