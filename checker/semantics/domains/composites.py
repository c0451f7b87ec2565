"""The domains of values with a fixed number of parts: optional values, tuples, records and their unions."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass
from functools import cached_property
from math import prod
from typing import Any

from ....models.language.records import record_fields
from .base import Domain, OutOfDomainError, Renaming, combinations, first_exceeded


@dataclass(frozen=True)
class OptionalDomain(Domain):
    """None, or a value of another domain."""

    item: Domain

    def check(self, value: Any) -> str | None:
        return None if value is None else self.item.check(value)

    def values(self) -> Iterator[Any]:
        yield None
        yield from self.item.values()

    def _count(self) -> int:
        return 1 + self.item.cardinality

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
        return first_exceeded(d.check(v) for d, v in zip(self.items, value, strict=True))

    def values(self) -> Iterator[Any]:
        return combinations(self.items)

    def _count(self) -> int:
        return prod(item.cardinality for item in self.items)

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

    def _parts_of(self, value: Any) -> tuple[Any, ...]:
        return tuple(getattr(value, name) for name in self.field_names)

    def check(self, value: Any) -> str | None:
        if type(value) is not self.cls:
            raise OutOfDomainError(value, self)
        return first_exceeded(d.check(v) for d, v in zip(self.items, self._parts_of(value), strict=True))

    def values(self) -> Iterator[Any]:
        for items in combinations(self.items):
            yield self.cls(*items)

    def _count(self) -> int:
        return prod(item.cardinality for item in self.items)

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

    def _count(self) -> int:
        return sum(item.cardinality for item in self.items)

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
