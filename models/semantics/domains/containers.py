"""The domains of sequences, sets and maps, and of their mutable forms."""

from __future__ import annotations

import itertools
from collections.abc import Iterator
from dataclasses import dataclass, field
from functools import cached_property
from typing import Any

from ...language import Map
from ...language.values import MapDefault
from .base import Domain, OutOfDomainError, Renaming, first_exceeded
from .composites import OptionalDomain, TupleDomain
from .scalars import NoneDomain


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
            return first_exceeded(self.item.check(v) for v in sorted(value, key=repr))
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
        return first_exceeded(self.item.check(value[k]) for k in self.keys)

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
