"""The base class of domains, and the error for an out-of-domain value."""

from __future__ import annotations

from abc import ABC, abstractmethod
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from functools import cached_property
from typing import Any

from ...language import Symbol
from ...language.arithmetic import names_in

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


def first_exceeded(checks: Iterator[str | None]) -> str | None:
    """Return the first parameter among the results of `Domain.check`, if there is one."""
    return next((bound for bound in checks if bound is not None), None)


@dataclass(frozen=True)
class NamedDomain:
    """A field, parameter or argument with its domain."""

    name: str
    domain: Domain
