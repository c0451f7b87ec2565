"""A primary renews a key with a time to live, and a watchdog stops it if a renewal takes too long.

It follows the page "Watchdog support" in the manual of Patroni. The watchdog is fed when the reply
arrives, so the key must outlive two watchdog periods. The default is 25 s for a key of 30 s; the safe setting is 15 s.
Here a node arms its watchdog before its first request.
"""

from __future__ import annotations

from typing import Annotated

from quorate.models.language import (
    Clocks,
    Cluster,
    MessageSet,
    Network,
    Process,
    Protocol,
    Range,
    Ref,
    Timer,
    action,
    cluster,
    durable,
    invariant,
    message,
    parameter,
    receive,
    require,
    volatile,
)

Round = Annotated[int, Range(0, "rounds")]


@message
class Renew:
    """A request to set or extend the key."""

    round: Round


@message
class Renewed:
    """The reply that the sender of the request has the key."""

    round: Round


class Store(Process):
    """The store that keeps the key."""

    key: Timer | None = volatile(None)
    ttl: int = parameter("ttl")
    holder: Ref[Node] | None = durable(None)

    @receive
    def on_renew(self, m: Renew, sender: Ref[Node]) -> None:
        require(self.holder == sender or self.key is None)
        self.holder = sender
        self.key = Timer(self.ttl)
        self.send(sender, Renewed(m.round))


class Node(Process):
    """A database node with a watchdog."""

    dog: Timer | None = volatile(None)
    watchdog: int = parameter("watchdog")
    round: Round = durable(0)
    is_waiting: bool = durable(False)
    is_promoted: bool = durable(False)

    @action
    def renew(self) -> None:
        if self.dog is None:
            self.is_promoted = False
            self.dog = Timer(self.watchdog)
        self.round += 1
        self.is_waiting = True
        self.broadcast(Renew(self.round), to=Store)

    @receive
    def on_renewed(self, m: Renewed) -> None:
        if self.is_waiting and m.round == self.round and self.dog is not None:
            self.is_waiting = False
            self.is_promoted = True
            self.dog = Timer(self.watchdog)

    def is_primary(self) -> bool:
        return self.is_promoted and self.dog is not None


class Failover(Protocol):
    """Two nodes that compete for the key."""

    store: Cluster[Store] = cluster(1)
    nodes: Cluster[Node] = cluster(2)
    rounds: int = 2
    ttl: int = 30
    watchdog: int = 25
    drift: int = 0
    faults = (Clocks("drift"),)
    network: Network = MessageSet()

    @invariant
    def one_primary(self) -> bool:
        """At most one node accepts writes."""
        return sum(node.is_primary() for node in self.nodes) <= 1
