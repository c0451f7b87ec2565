"""Consistent broadcast with one Byzantine node: deliver a value after three echoes."""

from __future__ import annotations

from quorate.models.language import (
    Byzantine,
    Cluster,
    MessageSet,
    Process,
    Protocol,
    Symbol,
    action,
    cluster,
    durable,
    heard,
    invariant,
    is_faulty,
    message,
    require,
)


class Value(Symbol, size="values"):
    pass


@message
class Echo:
    value: Value


class Node(Process):
    echoed: bool = durable(False)
    delivered: Value | None = durable(None)

    @action
    def echo(self, value: Value) -> None:
        require(not self.echoed)
        self.echoed = True
        self.broadcast(Echo(value), to=Node)

    @action
    def deliver(self, value: Value) -> None:
        require(self.delivered is None and len(heard(self, Echo(value))) >= 3)
        self.delivered = value


class Broadcast(Protocol):
    nodes: Cluster[Node] = cluster(4)
    values: int = 2
    network = MessageSet()
    faults = (Byzantine(at_most=1),)

    @invariant
    def consistent(self) -> bool:
        correct = [n for n in self.nodes if not is_faulty(n) and n.delivered is not None]
        return all(a.delivered == b.delivered for a in correct for b in correct)
