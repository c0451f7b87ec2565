"""The domains of values without parts: Booleans, integers, enums, identities and symbols."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass, field
from enum import Enum, IntEnum
from functools import cached_property
from typing import Any

from ....models.language import Ref, Symbol
from ....models.language.enums import enum_members
from .base import Domain, OutOfDomainError, Renaming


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
    floor_rule: int | str = field(default=0, compare=False, repr=False)
    """The lower end as it is declared."""

    def check(self, value: Any) -> str | None:
        if type(value) is not int and not isinstance(value, IntEnum):
            raise OutOfDomainError(value, self)
        if self.lo <= value <= self.hi:
            return None
        passed = self.bound if value > self.hi else self.floor
        if passed is None:
            raise OutOfDomainError(value, self)
        return passed

    def overshoot(self, value: Any) -> int:
        return max(0, value - self.hi) if type(value) is int else 0

    def values(self) -> Iterator[Any]:
        yield from range(self.lo, self.hi + 1)

    def _count(self) -> int:
        return self.hi - self.lo + 1

    @cached_property
    def extent(self) -> object:
        return self.lo, self.hi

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

    @cached_property
    def extent(self) -> object:
        return self.refs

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

    def _count(self) -> int:
        return self.size

    @cached_property
    def extent(self) -> object:
        return self.size

    def key(self, value: Any) -> Any:
        return value.index

    def rename(self, value: Any, renaming: Renaming) -> Any:
        return renaming.get(value, value)

    @cached_property
    def names(self) -> frozenset[str | type[Symbol]]:
        return frozenset((self.cls,))

    def __str__(self) -> str:
        return f"one of the {self.size} members of {self.cls.__name__}"
