"""Chain replication: an update enters at the head, and each server passes on what it has stored."""

from __future__ import annotations

from typing import Annotated

from quorate.models.language import (
    AtMost,
    Cluster,
    MessageSet,
    Process,
    Protocol,
    Range,
    Symbol,
    action,
    cluster,
    durable,
    invariant,
    message,
    receive,
)

Number = Annotated[int, Range(0, "updates")]


class Value(Symbol, size="values"):
    pass


@message
class Update:
    number: Number
    value: Value


@message
class Relay:
    number: Number
    value: Value


@message
class Done:
    number: Number


class Head(Process):
    history: Annotated[list[Value], AtMost("updates")] = durable([])
    stable: Number = durable(0)

    @action
    def accept(self, value: Value) -> None:
        self.history.append(value)
        self.broadcast(Update(len(self.history), value), to=Middle)

    @receive
    def on_done(self, m: Done) -> None:
        self.stable = max(self.stable, m.number)


class Middle(Process):
    history: Annotated[list[Value], AtMost("updates")] = durable([])

    @receive
    def on_update(self, m: Update) -> None:
        if m.number == len(self.history) + 1:
            self.history.append(m.value)
            self.broadcast(Relay(m.number, m.value), to=Tail)


class Tail(Process):
    history: Annotated[list[Value], AtMost("updates")] = durable([])

    @receive
    def on_relay(self, m: Relay) -> None:
        if m.number == len(self.history) + 1:
            self.history.append(m.value)
            self.broadcast(Done(m.number), to=Head)


class Chain(Protocol):
    heads: Cluster[Head] = cluster(1)
    middles: Cluster[Middle] = cluster(1)
    tails: Cluster[Tail] = cluster(1)
    updates: int = 2
    values: int = 2
    network = MessageSet()

    @invariant
    def the_tail_has_a_prefix(self) -> bool:
        """The tail has a prefix of the head's history, with every stable update."""
        return all(
            h.stable <= len(t.history) and t.history == h.history[: len(t.history)]
            for h in self.heads
            for t in self.tails
        )
