"""Hypothesis strategies for domains and their values."""

from __future__ import annotations

from enum import Enum
from typing import Any

from hypothesis import strategies as st

from quorate.checker.codegen.layout import rep_for_domain
from quorate.checker.semantics import domains as d
from quorate.models.language import Map, Ref, Symbol, record

REFS = tuple(Ref[Any](cluster, i) for cluster, count in (("a", 2), ("b", 3)) for i in range(count))
SCATTERED = (REFS[1], REFS[2], REFS[4])


class Colour(Enum):
    """Three members and an alias."""

    RED, GREEN, BLUE = range(3)
    CRIMSON = 0


class Shade(Symbol, size=3):
    """Three symbols."""


@record
class Pair:
    """Any two values."""

    left: Any
    right: Any


@record
class Nothing:
    """A record without fields."""


LEAVES: tuple[d.Domain, ...] = (
    d.BoolDomain(),
    d.NoneDomain(),
    d.IntDomain(0, 1, None),
    d.IntDomain(-2, 3, None),
    d.IntDomain(2, 4, None),
    d.IntDomain(-5, -4, None),
    d.IntDomain(1 << 40, (1 << 40) + 2, None),
    d.EnumDomain(Colour),
    d.SymbolDomain(Shade, 3),
    d.IdentityDomain(REFS),
    d.IdentityDomain(REFS[2:]),
    d.IdentityDomain(SCATTERED),
    d.RecordDomain(Nothing, ()),
    d.TupleDomain(()),
)


def size(domain: d.Domain) -> int:
    found = rep_for_domain(domain, REFS).size
    return 1 << 100 if found is None else found


@st.composite
def domains(draw: st.DrawFn, depth: int = 3, most: int = 1 << 100) -> d.Domain:
    """Draw a domain with at most `most` values."""
    found = draw(st.sampled_from(LEAVES) if depth == 0 else st.one_of(st.sampled_from(LEAVES), compound(depth - 1)))
    return found if size(found) <= most else draw(st.sampled_from(LEAVES))


@st.composite
def compound(draw: st.DrawFn, depth: int) -> d.Domain:
    """Draw a compound domain."""
    inner = domains(depth)
    match draw(st.sampled_from(("optional", "tuple", "record", "sequence", "set", "map"))):
        case "optional":
            return d.OptionalDomain(draw(inner))
        case "tuple":
            return d.TupleDomain(tuple(draw(st.lists(inner, max_size=3))))
        case "record":
            return d.RecordDomain(Pair, (draw(inner), draw(inner)))
        case "sequence":
            return d.SequenceDomain(draw(inner), draw(st.integers(0, 3)), None)
        case "set":
            return d.SetDomain(draw(domains(depth, most=200)))
    return d.MapDomain(draw(domains(depth, most=8)), draw(inner))


def values(domain: d.Domain) -> st.SearchStrategy[Any]:
    """Return a strategy for the values of a domain."""
    match domain:
        case d.IntDomain(lo, hi):
            return st.integers(lo, hi)
        case d.OptionalDomain(item):
            return st.none() | values(item)
        case d.TupleDomain(items):
            return st.tuples(*map(values, items))
        case d.RecordDomain(cls, items):
            return st.builds(cls, *map(values, items))
        case d.SequenceDomain(item, most):
            return st.lists(values(item), max_size=most).map(tuple)
        case d.SetDomain(item):
            return st.frozensets(values(item), max_size=6)
        case d.MapDomain(_, item):
            return st.tuples(*[values(item)] * len(domain.keys)).map(
                lambda items: Map(dict(zip(domain.keys, items, strict=True)))
            )
    return st.sampled_from(tuple(domain.values()))


@st.composite
def two_values(draw: st.DrawFn) -> tuple[d.Domain, Any, Any]:
    """Draw a domain and two of its values."""
    domain = draw(domains())
    return domain, draw(values(domain)), draw(values(domain))
