"""A monitor replaces a first primary. Replies are counted by position, and a ghost set records commits."""

from __future__ import annotations

from typing import Annotated

from quorate.models.language import (
    AtMost,
    Bag,
    Cluster,
    Crash,
    Process,
    Protocol,
    Range,
    Ref,
    Symbol,
    action,
    cluster,
    durable,
    ghost,
    history,
    initial,
    invariant,
    message,
    receive,
    require,
    volatile,
)

Generation = Annotated[int, Range(1, "generations")]
Slot = Annotated[int, Range(0, "writes")]


class Value(Symbol, size="values"):
    pass


Journal = Annotated[list[Value], AtMost("writes")]


@message
class Appoint:
    generation: Generation


@message
class Mirror:
    generation: Generation
    journal: Annotated[tuple[Value, ...], AtMost("writes")]


@message
class Mirrored:
    generation: Generation
    length: Slot


class Monitor(Process):
    generation: Generation = durable(1)

    @action
    def fail_over(self, store: Ref[Store]) -> None:
        self.generation += 1
        self.send(store, Appoint(self.generation))


class Store(Process):
    generation: Generation = durable(1)
    journal: Journal = durable([])
    is_primary: bool = volatile(False)
    confirmed: set[tuple[Slot, Ref[Store]]] = volatile(set())
    stable: Slot = volatile(0)

    @receive
    def on_appoint(self, m: Appoint) -> None:
        if m.generation > self.generation:
            self.generation = m.generation
            self.is_primary = True
            self.confirmed = set()

    @action
    def write(self, value: Value) -> None:
        require(self.is_primary)
        self.journal.append(value)
        self.broadcast(Mirror(self.generation, tuple(self.journal)))

    @receive
    def on_mirror(self, m: Mirror, sender: Ref[Store]) -> None:
        if (m.generation, len(m.journal)) > (self.generation, len(self.journal)):
            self.generation = m.generation
            self.is_primary = False
            self.journal = list(m.journal)
            self.send(sender, Mirrored(m.generation, len(m.journal)))

    @receive
    def on_mirrored(self, m: Mirrored, sender: Ref[Store]) -> None:
        if self.is_primary and m.generation == self.generation:
            self.confirmed.add((m.length, sender))
            if all((m.length, peer) in self.confirmed for peer in self.peers):
                self.stable = max(self.stable, m.length)


class Failover(Protocol):
    monitors: Cluster[Monitor] = cluster(1)
    stores: Cluster[Store] = cluster(2)
    generations: int = 3
    writes: int = 2
    values: int = 2
    crashes: int = 0
    network = Bag(copies=1)
    faults = (Crash(times="crashes"),)

    committed: frozenset[tuple[Slot, Value]] = ghost(frozenset())

    @initial
    def choose_primary(self, primary: Ref[Store]) -> None:
        self.stores[primary].is_primary = True

    @history
    def record_commits(self, before: Failover) -> None:
        self.committed |= frozenset(
            (slot, value) for store in self.stores for slot, value in enumerate(store.journal) if slot < store.stable
        )

    @invariant
    def committed_writes_are_everywhere(self) -> bool:
        """Every store has each write that was ever committed."""
        return all(
            slot < len(store.journal) and store.journal[slot] == value
            for slot, value in self.committed
            for store in self.stores
        )
