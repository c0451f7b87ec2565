"""An elected writer stores one value for its epoch on every node."""

from __future__ import annotations

from typing import Annotated

from quorate.models.language import (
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
    invariant,
    message,
    receive,
    require,
    volatile,
)

Epoch = Annotated[int, Range(0, "epochs")]


class Value(Symbol, size="values"):
    pass


@message
class Claim:
    epoch: Epoch


@message
class Grant:
    epoch: Epoch


@message
class Store:
    epoch: Epoch
    value: Value


class Node(Process):
    promised: Epoch = durable(0)
    claiming: bool = volatile(False)
    grants: set[Ref[Node]] = volatile(set())
    written: Epoch = durable(0)
    value: Value | None = durable(None)

    @action
    def claim(self) -> None:
        self.promised += 1
        self.claiming = True
        self.grants = {self.id}
        self.broadcast(Claim(self.promised))

    @receive
    def on_claim(self, m: Claim, sender: Ref[Node]) -> None:
        if m.epoch > self.promised:
            self.promised = m.epoch
            self.claiming = False
            self.send(sender, Grant(m.epoch))

    @receive
    def on_grant(self, m: Grant, sender: Ref[Node]) -> None:
        if self.claiming and m.epoch == self.promised:
            self.grants.add(sender)

    @action
    def write(self, value: Value) -> None:
        require(self.claiming and self.is_quorum(self.grants))
        self.claiming = False
        self.written = self.promised
        self.value = value
        self.broadcast(Store(self.promised, value))

    @receive
    def on_store(self, m: Store) -> None:
        if m.epoch > self.written:
            self.written = m.epoch
            self.value = m.value


class Register(Protocol):
    nodes: Cluster[Node] = cluster(3)
    epochs: int = 2
    values: int = 2
    crashes: int = 1
    network = Bag(copies=1)
    faults = (Crash(times="crashes"),)

    @invariant
    def one_value_per_epoch(self) -> bool:
        return all(a.written != b.written or a.value == b.value for a in self.nodes for b in self.nodes)
