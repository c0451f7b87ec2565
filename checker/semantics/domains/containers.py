"""The domains of sequences, sets and maps, and of their mutable forms."""

from __future__ import annotations

import itertools
from collections.abc import Collection, Iterator, Mapping
from dataclasses import dataclass, field
from functools import cached_property
from typing import Any

from ....models.language import Map
from ....models.language.values import MapDefault
from .base import MAX_VALUES, Domain, OutOfDomainError, Renaming, combinations, first_exceeded, require_enumerable
from .composites import OptionalDomain, TupleDomain
from .scalars import NoneDomain
from .sparse_map import SparseMap, present_entries

_MAX_EXPONENT = MAX_VALUES.bit_length()
"""Any larger exponent gives too many values as well."""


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
        return first_exceeded(self.item.check(v) for v in value)

    def overshoot(self, value: Any) -> int:
        return max(0, len(value) - self.most) if type(value) is tuple else 0

    def values(self) -> Iterator[Any]:
        for length in range(self.most + 1):
            yield from combinations([self.item] * length)

    def _count(self) -> int:
        items = self.item.cardinality
        if items == 1:
            return self.most + 1
        return sum(items**length for length in range(min(self.most, _MAX_EXPONENT) + 1))

    @cached_property
    def extent(self) -> object:
        return self.most, self.item.extent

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
        return _check_members(self.item, value)

    def values(self) -> Iterator[Any]:
        everything = tuple(self.item.values())
        for size in range(len(everything) + 1):
            yield from map(frozenset, itertools.combinations(everything, size))

    def _count(self) -> int:
        return int(2 ** min(self.item.cardinality, _MAX_EXPONENT))

    def key(self, value: Any) -> Any:
        return (len(value), *sorted(map(self.item.member_key, value)))

    def code(self, value: Any) -> Any:
        # Descending order makes tuples compare like bit masks, by the highest differing bit.
        return tuple(sorted(map(self.item.member_code, value), reverse=True))

    def rename(self, value: Any, renaming: Renaming) -> Any:
        return frozenset(self.item.rename(v, renaming) for v in value)

    @property
    def parts(self) -> tuple[Domain, ...]:
        return (self.item,)

    def __str__(self) -> str:
        return f"a frozenset whose members are each {self.item}"


def _check_members(domain: Domain, members: Collection[Any]) -> str | None:
    """Return the first name among the bounds that the members exceed, whatever their order."""
    try:
        bounds = set(map(domain.check_member, members))
    except OutOfDomainError:
        # Sort the members so that the reported error is deterministic.
        return first_exceeded(domain.check(member) for member in sorted(members, key=repr))
    return min(filter(None, bounds), default=None)


@dataclass(frozen=True)
class MapDomain(Domain):
    """The total maps from one domain to another."""

    index: Domain
    item: Domain

    @cached_property
    def keys(self) -> tuple[Any, ...]:
        """The keys, in order. Raises: `ModelError` if they are too many."""
        return require_enumerable(self.index, f"the keys of a dict (each {self.index})").listed

    def check(self, value: Any) -> str | None:
        if type(value) is not Map or len(value) != len(self.keys) or any(k not in value for k in self.keys):
            raise OutOfDomainError(value, self)
        return first_exceeded(self.item.check(value[k]) for k in self.keys)

    def values(self) -> Iterator[Any]:
        for items in combinations([self.item] * len(self.keys)):
            yield Map(dict(zip(self.keys, items, strict=True)))

    def _count(self) -> int:
        return int(self.item.cardinality ** min(self.index.cardinality, _MAX_EXPONENT))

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
    """Partial maps, which methods see as a `dict`. States hold a `SparseMap`, with None for each missing key.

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

    def store(self, entries: Mapping[Any, Any]) -> SparseMap:
        """Return the dict with these keys and stored values."""
        return SparseMap(self.index, entries)

    def entries(self, value: Map[Any, Any]) -> Mapping[Any, Any]:
        """Return the keys that a dict has, in order, each with its stored value."""
        return (value if isinstance(value, SparseMap) else self.store(present_entries(value))).ordered

    def check(self, value: Any) -> str | None:
        if not isinstance(value, Map):
            raise OutOfDomainError(value, self)
        # As for the members of a set, a key beyond a parameter bound prunes the step.
        if bound := _check_members(self.index, present_entries(value)):
            return bound
        return first_exceeded(map(self.item.check_member, self.entries(value).values()))

    def values(self) -> Iterator[Any]:
        return (self.store(present_entries(total)) for total in super().values())

    def key(self, value: Any) -> Any:
        return tuple((_negated(self.index.member_key(k)), self.item.key(v)) for k, v in self.entries(value).items())

    def code(self, value: Any) -> Any:
        return tuple((_negated(self.index.member_key(k)), self.item.code(v)) for k, v in self.entries(value).items())

    def rename(self, value: Any, renaming: Renaming) -> Any:
        entries = present_entries(value).items()
        return self.store({self.index.rename(k, renaming): self.item.rename(v, renaming) for k, v in entries})

    def complete(self, default: Any) -> Any:
        if isinstance(default, MapDefault):
            return {k: self.value.complete(default.value) for k in self.keys}
        return default

    def __str__(self) -> str:
        return f"a dict whose keys are each {self.index}, and its values {self.value}"


def _negated(key: Any) -> Any:
    """Reverse the order of sort keys. Dicts then compare like total maps: one that has an earlier key is greater."""
    return tuple(map(_negated, key)) if type(key) is tuple else -key
