"""Enumeration of action arguments, which drops only those that are disabled in every state."""

from __future__ import annotations

import itertools
from collections.abc import Iterator
from typing import Annotated, NamedTuple

import pytest

from quorate.checker.semantics import Cut, System
from quorate.checker.semantics.domains import (
    IntDomain,
    MapDomain,
    RecordDomain,
    SequenceDomain,
    TupleDomain,
    base,
    combinations,
)
from quorate.models.language import Map, Protocol, Range, action, require, shared

N = Annotated[int, Range(0, "top")]


class Choosy(Protocol):
    """Has guards over arguments, parameters and state."""

    top: int = 3
    x: N = shared(0)

    @action
    def above(self, a: N, b: N) -> None:
        """The guard reads only arguments."""
        require(a < b)
        self.x = b

    @action
    def late(self, a: N) -> None:
        """The first guard reads state, so the second cannot be evaluated in advance."""
        require(self.x == a)
        require(a != 2)
        self.x = 0

    @action
    def other(self, a: N) -> None:
        """Equivalent to `late`, with the guards reversed."""
        require(a != 2 and self.x == a)
        self.x = 0


def taken(system: System, x: int) -> list[tuple[str, tuple[int, ...]]]:
    (_, first), *_ = system.initial()
    assert not isinstance(first, Cut)
    return [(step.name, step.arguments) for step, _ in system.successors(first.state._replace(shared=(x,)))]


def test_every_possible_step_is_taken() -> None:
    above = [("above", (a, b)) for a in range(4) for b in range(4) if a < b]
    assert taken(System(Choosy()), 1) == [*above, ("late", (1,)), ("other", (1,))]
    assert taken(System(Choosy()), 2) == above


def test_choices_depend_on_parameters() -> None:
    assert taken(System(Choosy(top=0)), 0) == [("late", (0,)), ("other", (0,))]


class Counted(IntDomain):
    """A domain too large to hold in memory."""

    def values(self) -> Iterator[int]:
        for value in super().values():
            assert value < 10 * base.MAX_CACHED_VALUES, "the domain was enumerated eagerly"
            yield value


def test_large_domain_is_enumerated_lazily() -> None:
    few, many = IntDomain(0, 1, None), Counted(0, 10**9, None)
    for domains in ([many], [few, many, few], [many, many]):
        found = combinations(domains)
        assert next(found) == (0,) * len(domains)
        assert next(found) == (*[0] * (len(domains) - 1), 1)


class Append(NamedTuple):
    term: int
    entries: tuple[int, ...]


def test_large_part_of_a_value_is_enumerated_lazily() -> None:
    few, many = IntDomain(0, 1, None), Counted(0, 10**9, None)
    second_values = [
        (TupleDomain((many, few)), (0, 1)),
        (RecordDomain(Append, (few, SequenceDomain(many, 3, None))), Append(0, (0,))),
        (MapDomain(IntDomain(0, 4999, None), many), Map({key: int(key == 4999) for key in range(5000)})),
    ]
    for domain, second in second_values:
        assert list(itertools.islice(domain.values(), 1, 2)) == [second]


@pytest.mark.parametrize("most", [1, 2, 3, 100])
def test_choices_come_in_the_order_of_their_domains(monkeypatch: pytest.MonkeyPatch, most: int) -> None:
    monkeypatch.setattr(base, "MAX_CACHED_VALUES", most)
    domains = [IntDomain(0, n, None) for n in (2, 1, 3, 0)]
    assert list(combinations(domains)) == list(itertools.product(range(3), range(2), range(4), range(1)))
    assert list(combinations([])) == [()]
