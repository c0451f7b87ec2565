"""Domains with their parameter bounds removed or widened, since a real run can exceed any such bound."""

from __future__ import annotations

import itertools
import re
from collections.abc import Callable, Iterable, Iterator, Sequence
from dataclasses import dataclass, replace
from functools import singledispatch
from typing import Any, cast

from ..checker.semantics import Domain
from ..checker.semantics.domains import (
    IntDomain,
    MapDomain,
    OptionalDomain,
    RecordDomain,
    SequenceDomain,
    SetDomain,
    SymbolDomain,
    TupleDomain,
    UnionDomain,
)
from ..traces.errors import Json, make_mismatch_error
from ..traces.stored.values import decode

NO_BOUND = 2**63
"""A bound that no log reaches."""

MAX_SAMPLES = 100_000
"""Number of values that are sampled from one domain."""


@dataclass(frozen=True)
class UnboundedIntegers(IntDomain):
    """An integer range that is open at one or both ends."""

    def __str__(self) -> str:
        ends = []
        if self.lo > -NO_BOUND:
            ends.append(f"at least {self.lo}")
        if self.hi < NO_BOUND:
            ends.append(f"at most {self.hi}")
        return " of ".join(["an int", *ends])


@dataclass(frozen=True)
class UnboundedSymbols(SymbolDomain):
    """A `Symbol` class with any number of members."""

    def __str__(self) -> str:
        return f"a {self.cls.__name__}, such as {self.cls.__name__}[0]"


@dataclass(frozen=True)
class _SparseSymbols(SymbolDomain):
    """A bounded `Symbol` class plus the members with the indices in `extra`."""

    extra: frozenset[int]

    def values(self) -> Iterator[Any]:
        yield from super().values()
        yield from map(self.cls.nth, sorted(self.extra))

    def _count(self) -> int:
        return self.size + len(self.extra)


@decode.register
def _(domain: UnboundedSymbols, data: Json, at: str) -> object:
    match = re.fullmatch(rf"{domain.cls.__name__}\[(\d{{1,18}})\]", data, re.ASCII) if isinstance(data, str) else None
    if match:
        return domain.cls.nth(int(match[1]))
    raise make_mismatch_error(at, str(domain), data)


@singledispatch
def unbounded(domain: Domain) -> Domain:
    """Return a domain without the bounds that parameters set."""
    return domain


@unbounded.register
def _(domain: IntDomain) -> Domain:
    if domain.bound is None and domain.floor is None:
        return domain
    return UnboundedIntegers(
        domain.lo if domain.floor is None else -NO_BOUND, domain.hi if domain.bound is None else NO_BOUND, None
    )


@unbounded.register
def _(domain: SymbolDomain) -> Domain:
    return domain if isinstance(domain.cls.size, int) else UnboundedSymbols(domain.cls, NO_BOUND)


@unbounded.register
def _(domain: SequenceDomain) -> Domain:
    return SequenceDomain(unbounded(domain.item), domain.most if domain.bound is None else NO_BOUND, None)


@unbounded.register(OptionalDomain)
@unbounded.register(SetDomain)
@unbounded.register(MapDomain)
def _(domain: OptionalDomain | SetDomain | MapDomain) -> Domain:
    # Maps are total, so their keys stay bounded.
    return replace(domain, item=unbounded(domain.item))


@unbounded.register(TupleDomain)
@unbounded.register(RecordDomain)
def _(domain: TupleDomain | RecordDomain) -> Domain:
    return replace(domain, items=tuple(map(unbounded, domain.items)))


@unbounded.register
def _(domain: UnionDomain) -> Domain:
    return UnionDomain(tuple(cast(RecordDomain, unbounded(item)) for item in domain.items))


def is_collection(domain: Domain) -> bool:
    """Return whether a log may give a `Size` for values of this domain."""
    item = domain.item if isinstance(domain, OptionalDomain) else domain
    return isinstance(item, SequenceDomain | SetDomain | MapDomain)


def widen(domain: Domain, typed_values: Callable[[], Iterable[tuple[Domain, Any]]]) -> Domain:
    """Extend the parameter bounds of a domain to cover the values that occur in a state."""
    if unbounded(domain) == domain:
        return domain
    parts = (part for typed in typed_values() for part in _walk(*typed))
    match domain:
        case IntDomain(bound=bound, floor=floor):
            numbers = [(d, v) for d, v in parts if isinstance(d, IntDomain)]
            below = [d.lo - v for d, v in numbers if floor and d.floor == floor]
            above = [v - d.hi for d, v in numbers if bound and d.bound == bound]
            return replace(domain, lo=domain.lo - max([0, *below]), hi=domain.hi + max([0, *above]))
        case SymbolDomain(cls, size):
            return _SparseSymbols(cls, size, frozenset(v.index for _, v in parts if type(v) is cls and v.index >= size))
        case SequenceDomain(bound=bound):
            above = [len(v) - d.most for d, v in parts if isinstance(d, SequenceDomain) and bound and d.bound == bound]
            return replace(domain, item=widen(domain.item, typed_values), most=domain.most + max([0, *above]))
        case OptionalDomain() | SetDomain() | MapDomain():
            return replace(domain, item=widen(domain.item, typed_values))
        case TupleDomain() | RecordDomain() | UnionDomain():
            return replace(domain, items=cast(Any, tuple(widen(item, typed_values) for item in domain.items)))
    return domain


def sample_values(domain: Domain, known: Sequence[tuple[Domain, Any]]) -> Iterator[Any]:
    """Yield the values of a domain and, beyond its bounds, those that equal or neighbour the `known` ones."""
    match domain:
        case IntDomain() if (wider := unbounded(domain)) != domain:
            numbers = {v for typed in known for d, v in _walk(*typed) if isinstance(d, IntDomain)}
            near = {number + offset for number in (*numbers, domain.lo, domain.hi) for offset in (-1, 0, 1)}
            return filter(wider.contains, sorted(near.union(domain.values()), reverse=True))
        case OptionalDomain():
            return itertools.chain([None], sample_values(domain.item, known))
        case RecordDomain():
            items = (itertools.islice(sample_values(item, known), MAX_SAMPLES) for item in domain.items)
            return itertools.starmap(domain.cls, itertools.product(*items))
    return iter(widen(domain, lambda: known).values())


def _walk(domain: Domain, value: Any) -> Iterator[tuple[Domain, Any]]:
    """Yield a value and all values nested in it, with their domains."""
    yield domain, value
    children: Iterable[tuple[Domain, Any]] = ()
    match domain:
        case OptionalDomain() if value is not None:
            children = [(domain.item, value)]
        case SequenceDomain() | SetDomain() | MapDomain():
            children = [(domain.item, item) for item in (value.values() if isinstance(domain, MapDomain) else value)]
        case RecordDomain():
            children = zip(domain.items, [getattr(value, name) for name in domain.field_names], strict=True)
        case TupleDomain():
            children = zip(domain.items, value, strict=True)
        case UnionDomain():
            children = [(domain.of(value), value)]
    for child in children:
        yield from _walk(*child)
