"""The domains of values that external nodes supply. They are compared, but never enumerated."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass
from typing import Any

from ...models.language import ModelError
from ...models.language.external import InputHistory, Opaque
from .domains import Domain, OutOfDomainError


@dataclass(frozen=True)
class _Unlisted(Domain):
    def values(self) -> Iterator[Any]:
        raise ModelError(
            "no-domain",
            f"{self} has no list of values",
            because="only an external node can supply one",
            instead="use a finite type for the arguments of actions and the keys of maps",
        )

    def key(self, value: Any) -> Any:
        return value


@dataclass(frozen=True)
class OpaqueDomain(_Unlisted):
    """Any JSON value."""

    def check(self, value: Any) -> str | None:
        if type(value) is not Opaque:
            raise OutOfDomainError(value, self)
        return None

    def __str__(self) -> str:
        return "an Opaque"


@dataclass(frozen=True)
class HistoryDomain(_Unlisted):
    """The inputs of a node so far. Traces omit them, since they follow from the steps; a decoded state has None."""

    def check(self, value: Any) -> str | None:
        return None

    def __str__(self) -> str:
        return "an input history"


EXTERNAL_DOMAINS: dict[type, Domain] = {Opaque: OpaqueDomain(), InputHistory: HistoryDomain()}
"""The domain of each annotation."""
