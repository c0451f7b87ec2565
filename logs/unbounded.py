"""Domains without the bounds that parameters set: what they say of every log, however long."""

from __future__ import annotations

import re
from dataclasses import dataclass, replace
from functools import singledispatch
from typing import cast

from ..models.semantics import Domain
from ..models.semantics.domains import Integers, Maps, Optional, Records, Sequences, Sets, Symbols, Tuples, Unions
from ..traces.errors import Json, unexpected
from ..traces.values import decode

FAR = 2**63
"""A bound that no log reaches."""


@dataclass(frozen=True)
class Numbers(Integers):
    """Integers of which a parameter sets one end or both, which is then no end."""

    def __str__(self) -> str:
        ends = [f"at least {self.lo}"] * (self.lo > -FAR) + [f"at most {self.hi}"] * (self.hi < FAR)
        return " of ".join(["an int", *ends])


@dataclass(frozen=True)
class Constants(Symbols):
    """The members of a `Symbol` class, however many a parameter makes of them."""

    def __str__(self) -> str:
        return f"a {self.cls.__name__}, such as {self.cls.__name__}[0]"


@decode.register
def _(domain: Constants, data: Json, at: str) -> object:
    found = re.fullmatch(rf"{domain.cls.__name__}\[(\d+)\]", data, re.ASCII) if isinstance(data, str) else None
    if found:
        return domain.cls.nth(int(found[1]))
    raise unexpected(at, str(domain), data)


@singledispatch
def unbounded(domain: Domain) -> Domain:
    """A domain without the bounds that parameters set."""
    return domain


@unbounded.register
def _(domain: Integers) -> Domain:
    if domain.bound is None and domain.floor is None:
        return domain
    return Numbers(domain.lo if domain.floor is None else -FAR, domain.hi if domain.bound is None else FAR, None)


@unbounded.register
def _(domain: Symbols) -> Domain:
    return domain if isinstance(domain.cls.size, int) else Constants(domain.cls, FAR)


@unbounded.register
def _(domain: Sequences) -> Domain:
    return Sequences(unbounded(domain.item), domain.most if domain.bound is None else FAR, None)


@unbounded.register(Optional)
@unbounded.register(Sets)
@unbounded.register(Maps)
def _(domain: Optional | Sets | Maps) -> Domain:
    # a map has a value for each of its keys, and these are those that the parameters say
    return replace(domain, item=unbounded(domain.item))


@unbounded.register(Tuples)
@unbounded.register(Records)
def _(domain: Tuples | Records) -> Domain:
    return replace(domain, items=tuple(map(unbounded, domain.items)))


@unbounded.register
def _(domain: Unions) -> Domain:
    return Unions(tuple(cast(Records, unbounded(item)) for item in domain.items))


def is_collection(domain: Domain) -> bool:
    """Whether values have a number of members, which a log can tell instead of them."""
    item = domain.item if isinstance(domain, Optional) else domain
    return isinstance(item, Sequences | Sets | Maps)
