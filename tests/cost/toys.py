"""Small protocols with costs that are easy to derive."""

from __future__ import annotations

from typing import Annotated

from quorate.models.language import (
    Bag,
    Cluster,
    Network,
    Process,
    Protocol,
    Range,
    Ref,
    action,
    cluster,
    durable,
    failure,
    from_client,
    knows_decision,
    message,
    rank,
    receive,
    require,
    volatile,
)


@message
class Token:
    """Token that decides the request on reaching the last member."""


class Member(Process):
    """Member that forwards the token to the next member or, in a hurry, to the last."""

    has: bool = volatile(False)
    hurries: bool = volatile(False)

    @action
    @from_client
    def begin(self) -> None:
        """Give the token to the first member."""
        require(rank(self.id) == 0 and not self.has)
        self.take()

    @action
    def hurry(self) -> None:
        """Skip the intermediate members from now on."""
        self.hurries = True

    @receive
    def on_token(self, m: Token) -> None:
        require(not self.has)
        self.take()

    def take(self) -> None:
        """Record and forward the token."""
        self.has = True
        for peer in self.peers:
            if rank(peer) == (len(self.peers) if self.hurries else rank(self.id) + 1):
                self.send(peer, Token())

    @knows_decision
    def is_last(self) -> bool:
        return self.has and rank(self.id) == len(self.peers)


class Relay(Protocol):
    """The run with fewest actions takes n - 1 delays, the best one 1."""

    members: Cluster[Member] = cluster(4)
    network: Network = Bag(copies=1)


class Careful(Member):
    """Member whose shortcut is a `@failure` action."""

    @action
    @failure
    def hurry(self) -> None:
        self.hurries = True


class Wary(Careful):
    """Member with a second `@failure` action."""

    @action
    @failure
    def panic(self) -> None:
        self.hurries = True


@message
class Ping:
    """Request to increment the counter."""


@message
class Pong:
    """Acknowledgement of a ping."""


class Counter(Process):
    """Process that acknowledges pings and decides after two."""

    heard: Annotated[int, Range(0, 2)] = durable(0)

    @action
    @from_client
    def begin(self, to: Ref[Counter]) -> None:
        require(to != self.id)
        self.send(to, Ping())

    @receive
    def on_ping(self, m: Ping, sender: Ref[Counter]) -> None:
        require(self.heard < 2)
        self.heard += 1
        self.send(sender, Pong())

    @receive
    def on_pong(self, m: Pong, sender: Ref[Counter]) -> None:
        self.send(sender, Ping())

    @knows_decision
    def knows(self) -> bool:
        return self.heard == 2


class Twice(Protocol):
    """Protocol with three delays and a lower bound below that, because the bound allows redelivery."""

    counters: Cluster[Counter] = cluster(2)
    network: Network = Bag(copies=1)


@message
class Opened:
    """Notice that requests may be taken."""


@message
class Hint:
    """Message sent in advance that decides a later request."""


class Server(Process):
    """Server that sends the hint (rank 0) or decides (rank 1)."""

    opened: bool = volatile(False)
    asked: bool = volatile(False)
    decided: bool = volatile(False)

    @action
    def open(self) -> None:
        require(rank(self.id) == 0 and not self.opened)
        self.opened = True
        self.broadcast(Hint())
        self.broadcast(Opened())

    @receive
    def on_opened(self, m: Opened) -> None:
        self.opened = True

    @action
    @from_client
    def begin(self) -> None:
        require(rank(self.id) == 1 and self.opened and not self.asked)
        self.asked = True

    @receive
    def on_hint(self, m: Hint) -> None:
        require(self.asked)
        self.decided = True

    @knows_decision
    def has_decided(self) -> bool:
        return self.decided


class Prepared(Protocol):
    """Protocol with zero latency, because the message it needs precedes the request."""

    servers: Cluster[Server] = cluster(2)
    network: Network = Bag(copies=1)
