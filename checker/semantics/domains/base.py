"""The base class of domains, and the error for an out-of-domain value."""

from __future__ import annotations

import itertools
from abc import ABC, abstractmethod
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from functools import cached_property
from typing import Any

from ....models.language import ModelError, Symbol
from ....models.language.arithmetic import names_in

MAX_VALUES = 10_000_000
"""The most values of a domain that are ever listed."""
MAX_CACHED_VALUES = 1000
"""The size of the largest domain that is held in memory during enumeration."""
MAX_REMEMBERED = 8192

Renaming = Mapping[Any, Any]
"""A permutation of identities and symbols. Omitted keys map to themselves.

Shrinking also renames numbers. The key of a number is a pair of the parameter that bounds it and its value.
"""


class OutOfDomainError(Exception):
    """A value has the wrong type or crosses a literal bound or a declared limit. The step fails, and is not pruned.

    Once the field is known, `field` is its name and `where` its name qualified by the process.
    """

    def __init__(self, value: object, domain: Domain) -> None:
        super().__init__(value, domain)
        self.value = value
        self.domain = domain
        self.where = "a value"
        self.field = ""

    def __str__(self) -> str:
        # Not formatted in advance: `contains` discards most of these errors, and a value can be a whole state.
        return f"{self.value!r} is not {self.domain}"

    def __repr__(self) -> str:
        return f"{type(self).__name__}({str(self)!r})"

    @property
    def limit(self) -> str:
        """The declared limit that the value exceeds, as the type writes it, or an empty string."""
        rule = getattr(self.domain, "rule", 0)
        return str(rule) if self.domain.overshoot(self.value) and names_in(rule) else ""

    @property
    def excess(self) -> int:
        """The amount by which a number or a length exceeds a literal, or 0 if the value is wrong in another way."""
        return 0 if self.limit else self.domain.overshoot(self.value)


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

    @cached_property
    def check_member(self) -> Callable[[Any], str | None]:
        """`check` for the members of a collection, most of which the last state had too."""
        return _Remembered(self.check) if self.parts else self.check

    @cached_property
    def member_key(self) -> Callable[[Any], Any]:
        """The same for `key`."""
        return _Remembered(self.key) if self.parts else self.key

    @cached_property
    def member_code(self) -> Callable[[Any], Any]:
        """The same for `code`."""
        return _Remembered(self.code) if self.parts else self.code

    @cached_property
    def has_stored(self) -> Callable[[Any], bool]:
        """The same for `contains`."""
        return _Remembered(self.contains) if self.parts else self.contains

    def __getstate__(self) -> dict[str, Any]:
        """Leave out the caches."""
        return {name: value for name, value in vars(self).items() if not _is_cache(type(self), name)}

    @cached_property
    def cardinality(self) -> int:
        """The number of values, capped at `MAX_VALUES + 1`."""
        return max(0, min(self._count(), MAX_VALUES + 1))

    def _count(self) -> int:
        """Count the values, if possible without listing them. The count need not be exact above `MAX_VALUES`."""
        return sum(1 for _ in self.values())

    @cached_property
    def listed(self) -> tuple[Any, ...]:
        """All values, for a caller that goes through them many times. Raises: `ModelError` if they are too many."""
        return tuple(require_enumerable(self, f"the values of a type (each {self})").values())

    @cached_property
    def extent(self) -> object:
        """The part of the domain that depends on the parameters. It decides whether two of one type are equal."""
        return tuple(part.extent for part in self.parts)

    def overshoot(self, value: Any) -> int:
        """Return the amount by which a number or a length exceeds the upper end, or 0."""
        return 0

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


def _is_cache(cls: type, name: str) -> bool:
    return isinstance(getattr(cls, name, None), cached_property)


class _Remembered:
    """A function with its latest results, by identity: `Vote(0)` equals `Vote(False)`, but may be wrong."""

    def __init__(self, function: Callable[[Any], Any]) -> None:
        self._function = function
        self._results: dict[int, tuple[Any, Any]] = {}

    def __call__(self, value: Any) -> Any:
        known = self._results.get(id(value))
        if known is None:
            if len(self._results) >= MAX_REMEMBERED:
                self._results.clear()
            known = self._results[id(value)] = value, self._function(value)  # keeping the value keeps its address
        return known[1]


def require_enumerable(domain: Domain, subject: str, advice: str = "") -> Domain:
    """Return a domain whose values must all be listed. Raise `ModelError` if it has too many."""
    if domain.cardinality > MAX_VALUES:
        what = f"{subject} exceed the limit of {MAX_VALUES:,} possible values"
        raise ModelError("input-limit", what, instead=f"lower the parameters that bound their types{advice}")
    return domain


def combinations(domains: Sequence[Domain]) -> Iterator[tuple[Any, ...]]:
    """Yield the Cartesian product of the domains lazily, with the last varying fastest.

    `itertools.product` lists every factor before its first result, so it only gets the small ones.
    """
    if all(domain.cardinality <= MAX_CACHED_VALUES for domain in domains):
        return itertools.product(*(domain.values() for domain in domains))
    if len(domains) == 1:
        return ((value,) for value in domains[0].values())
    middle = len(domains) // 2  # a map can have more keys than the stack has frames
    return (first + rest for first in combinations(domains[:middle]) for rest in combinations(domains[middle:]))


def first_exceeded(checks: Iterator[str | None]) -> str | None:
    """Return the first parameter among the results of `Domain.check`, if there is one."""
    return next((bound for bound in checks if bound is not None), None)


@dataclass(frozen=True)
class NamedDomain:
    """A field, parameter or argument with its domain."""

    name: str
    domain: Domain
