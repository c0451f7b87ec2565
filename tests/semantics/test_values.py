"""The semantics does not depend on Python's set order or on the mutability of set literals."""

from __future__ import annotations

from typing import Annotated, Any, cast

import pytest

from quorate.checker import ModelFailed, Verdict, check
from quorate.models.language import (
    Bag,
    Cluster,
    Map,
    Process,
    Protocol,
    Range,
    Ref,
    Symbol,
    action,
    cluster,
    durable,
    every,
    invariant,
    message,
    rank,
    receive,
    record,
    shared,
)

from ..zoo.agreement import check as both
from ..zoo.values import SideBySide

Bit = Annotated[int, Range(0, 1)]


class Elsewhere(SideBySide):
    """Indexes a cluster with a foreign identity."""

    @invariant
    def both(self) -> bool:
        """A lamp is on where a wheel is turned."""
        return all(self.lamps[w.id].on == (w.at == 1) for w in self.wheels)


def test_indexing_a_cluster_with_a_foreign_identity_fails() -> None:
    with pytest.raises(ModelFailed, match=r"both.*LookupError.*wheels\[0\]"):
        check(Elsewhere(), exactly=True)


@record
class Pair:
    """Two numbers with a bound each."""

    left: Annotated[int, Range(0, "low")]
    right: Annotated[int, Range(0, "high")]


@message
class Note:
    """A message with a bound for each field."""

    left: Annotated[int, Range(0, "low")]
    right: Annotated[int, Range(0, "high")]


class Writer(Process):
    """Exceeds both bounds in one step, in either order."""

    pairs: frozenset[Pair] = durable(frozenset())

    @action
    def keep(self) -> None:
        """Store pairs that exceed different bounds."""
        self.pairs = frozenset(Pair(2 * (rank(p) % 2), 2 - 2 * (rank(p) % 2)) for p in self.peers)

    @action
    def tell(self) -> None:
        """Send messages that exceed different bounds."""
        for p in self.peers:
            self.send(p, Note(2 * (rank(p) % 2), 2 - 2 * (rank(p) % 2)))

    @receive
    def on_note(self, m: Note) -> None:
        pass


class Writers(Protocol):
    """Has sets and sends in arbitrary order."""

    writers: Cluster[Writer] = cluster(4)
    low: int = 1
    high: int = 1
    network = Bag(copies=1)


@pytest.mark.parametrize("turn", range(4))
def test_the_order_of_a_set_does_not_decide_which_bound_is_hit(turn: int, monkeypatch: pytest.MonkeyPatch) -> None:
    def scattered(ref: Ref[Any]) -> int:
        return (ref.index + turn) % 4

    # Fix the iteration order of a set of identities, which otherwise depends on their addresses.
    monkeypatch.setattr(Ref, "__hash__", scattered)
    assert check(Writers(), deadlock=True, exactly=True).cut == {"high": 7, "low": 1}


class Colour(Symbol, size="colours"):
    pass


Colours = frozenset[Colour]


@record
class Mix:
    """A record with a set."""

    colours: frozenset[Colour]


@message
class Paint:
    """A message with a set."""

    colours: frozenset[Colour]


class Painter(Process):
    """Assigns mutable set literals."""

    mine: frozenset[Colour] = durable(frozenset())

    @action
    def take(self, colour: Colour) -> None:
        self.mine = cast(Colours, {colour})

    @action
    def give(self, to: Ref[Painter], colour: Colour) -> None:
        self.send(to, Paint(cast(Colours, {colour} | self.mine)))

    @receive
    def on_paint(self, m: Paint) -> None:
        self.mine = m.colours


class Palette(Protocol):
    """Sets in fields, records, maps and sets."""

    painters: Cluster[Painter] = cluster(1)
    colours: int = 2
    network = Bag(capacity=1)
    seen: frozenset[Colour] = shared(frozenset())
    mixes: frozenset[frozenset[Colour]] = shared(frozenset())
    mix: Mix = shared(Mix(frozenset()))
    beside: Map[Colour, frozenset[Colour]] = shared(every(frozenset()))

    @action
    def see(self, colour: Colour) -> None:
        """Repeating this step must leave the state unchanged."""
        self.seen = cast(Colours, {colour})

    @action
    def collect(self) -> None:
        """Use the assigned set as a set member."""
        self.mixes |= {self.seen}

    @action
    def stir(self, colour: Colour) -> None:
        self.mix = Mix(cast(Colours, {colour} | self.seen))
        self.beside |= {colour: cast(Colours, {colour})}

    @invariant
    def few(self) -> bool:
        """At most one colour is seen."""
        return len(self.seen) < 2


def test_set_literals_are_stored_as_immutable_values() -> None:
    assert both(Palette()).verdict is Verdict.HOLDS
