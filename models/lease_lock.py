"""A lock with leases on a majority of servers, after Redlock (Redis, "Distributed Locks with Redis").

Each server keeps a key for `ttl` after it grants a request. A client holds the lock while a majority has granted its
latest attempt, for `validity` counted from before it asked. `validity` is shorter, to allow for clock drift.
"""

from __future__ import annotations

from typing import Annotated

from .language import (
    Clocks,
    Cluster,
    Crash,
    Faults,
    Figures,
    MessageSet,
    Network,
    Process,
    Protocol,
    Range,
    Ref,
    Size,
    Sizes,
    Timer,
    action,
    cluster,
    durable,
    explanation,
    invariant,
    lemma,
    message,
    outlasts,
    parameter,
    receive,
    require,
    restart,
    search_bound,
    vacuous_unless,
    volatile,
)

Attempt = Annotated[int, Range(0, "attempts")]


@message
class Acquire:
    """A request to set the key, unless it is set."""

    attempt: Attempt


@message
class Granted:
    """The reply that the key is now set for this attempt."""

    attempt: Attempt


class Server(Process):
    """A server with one key in memory."""

    ttl: int = parameter("ttl")
    key: Timer | None = volatile(None)

    @receive
    def on_acquire(self, m: Acquire, sender: Ref[Client]) -> None:
        """Set the key if it is free."""
        require(self.key is None)
        self.key = Timer(self.ttl)
        self.send(sender, Granted(m.attempt))

    @restart
    def recover(self) -> None:
        """Refuse requests for as long as a forgotten key could last."""
        self.key = Timer(self.ttl)


class Client(Process):
    """A client that competes for the lock."""

    validity: int = parameter("validity")
    attempt: Attempt = durable(0)
    valid: Timer | None = volatile(None)
    granted: frozenset[Ref[Server]] = volatile(frozenset())

    @action
    def acquire(self) -> None:
        """Start the lease, and ask every server."""
        self.attempt += 1
        self.granted = frozenset()
        self.valid = Timer(self.lease_time())
        self.broadcast(Acquire(self.attempt), to=Server)

    def lease_time(self) -> int:
        """Return for how long an attempt is valid."""
        return self.validity

    @receive
    def on_granted(self, m: Granted, sender: Ref[Server]) -> None:
        """Count a grant that comes in time."""
        if m.attempt == self.attempt and self.valid is not None:
            self.granted |= {sender}

    def holds(self) -> bool:
        """Return whether this client may use the resource."""
        return self.valid is not None and self.is_quorum(self.granted)


class LeaseLock(Protocol):
    """A lock with leases on a majority of servers."""

    servers: Cluster[Server] = cluster(3)
    clients: Cluster[Client] = cluster(2)
    attempts: int = search_bound(1)
    crashes: int = 1
    ttl: int = 100
    validity: int = 99
    drift: int = 1

    network: Network = MessageSet()
    faults: Faults = (Crash(times="crashes", of=Server), Clocks(drift="drift"))
    sizes: Sizes = (
        Size("small", {"crashes": 1}, symmetric=Figures(4_264, 33_700, 24)),
        Size("medium", {"attempts": 2}, symmetric=Figures(620_907, 6_885_751, 38)),
    )

    def is_held(self) -> bool:
        """Return whether a client holds the lock."""
        return any(client.holds() for client in self.clients)

    @invariant
    @vacuous_unless(is_held, required=True)
    @explanation("{one} and {other} both hold the lock")
    def mutual_exclusion(self) -> bool:
        """At most one client holds the lock."""
        return all(one.id == other.id for one in self.clients if one.holds() for other in self.clients if other.holds())

    def is_granted(self, server: Server, client: Client) -> bool:
        """Return whether a server has granted an attempt that is still valid."""
        if client.valid is None:
            return False
        return server.id in client.granted or any(
            (m.sender, m.to, m.message.attempt) == (server.id, client.id, client.attempt) for m in self.sent(Granted)
        )

    @lemma
    def requests_were_made(self) -> bool:
        """No request is for a future attempt."""
        return all(m.message.attempt <= c.attempt for c in self.clients for m in self.sent(Acquire) if m.sender == c.id)

    @lemma
    def grants_were_requested(self) -> bool:
        """No grant is for a future attempt."""
        return all(m.message.attempt <= c.attempt for c in self.clients for m in self.sent(Granted) if m.to == c.id)

    @lemma
    def keys_outlast_grants(self) -> bool:
        """A key expires after the attempt for which it was set."""
        return all(outlasts(s.key, c.valid) for s in self.servers for c in self.clients if self.is_granted(s, c))

    @lemma
    def one_grant_at_a_time(self) -> bool:
        """A server has granted at most one valid attempt."""
        return all(sum(self.is_granted(s, c) for c in self.clients) <= 1 for s in self.servers)
