"""A lock with a lease that only the leader times.

A new leader restarts the lease with one TTL, while the old one still renews it.
https://github.com/etcd-io/etcd/pull/4778
"""

from __future__ import annotations

from typing import Annotated

from quorate.models.language import (
    Clocks,
    Cluster,
    Fifo,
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

Term = Annotated[int, Range(0, "terms")]
Beat = Annotated[int, Range(0, "heartbeats")]
Request = Annotated[int, Range(0, "requests")]


@message
class Campaign:
    term: Term


@message
class Elected:
    term: Term
    holder: Ref[Client] | None


@message
class Heartbeat:
    term: Term
    beat: Beat


@message
class HeartbeatAck:
    term: Term
    beat: Beat


@message
class Acquire:
    request: Request


@message
class KeepAlive:
    request: Request


@message
class Granted:
    request: Request


@message
class ProposeLock:
    term: Term
    client: Ref[Client]
    request: Request


@message
class LockApplied:
    term: Term
    client: Ref[Client]
    request: Request


@message
class ProposeRevoke:
    term: Term


class Quorum(Process):
    """The majority of the Raft group: it elects one leader per term, and commits only that leader's proposals."""

    term: Term = durable(0)
    holder: Ref[Client] | None = durable(None)

    @receive
    def on_campaign(self, m: Campaign, sender: Ref[Server]) -> None:
        if m.term > self.term:
            self.term = m.term
            self.send(sender, Elected(m.term, self.holder))

    @receive
    def on_heartbeat(self, m: Heartbeat, sender: Ref[Server]) -> None:
        if m.term == self.term:
            self.send(sender, HeartbeatAck(m.term, m.beat))

    @receive
    def on_lock(self, m: ProposeLock, sender: Ref[Server]) -> None:
        if m.term == self.term and self.holder is None:
            self.holder = m.client
            self.send(sender, LockApplied(m.term, m.client, m.request))

    @receive
    def on_revoke(self, m: ProposeRevoke) -> None:
        if m.term == self.term:
            self.holder = None


class Server(Process):
    ttl: int = parameter("ttl")
    election_timeout: int = parameter("election_timeout")
    term: Term = durable(0)
    beat: Beat = volatile(0)
    probed: Timer | None = volatile(None)
    leading: Timer | None = volatile(None)  # a leader steps down after an election timeout without a quorum
    holder: Ref[Client] | None = volatile(None)
    lease: Timer | None = volatile(None)

    @action
    def campaign(self) -> None:
        require(self.leading is None)
        self.term += 1
        self.beat, self.holder, self.lease = 0, None, None
        self.probed = Timer(self.election_timeout)
        self.broadcast(Campaign(self.term), to=Quorum)

    @receive
    def on_elected(self, m: Elected) -> None:
        if m.term == self.term:
            self.leading = self.probed
            self.holder = m.holder
            if m.holder is not None:
                self.lease = Timer(self.ttl)

    @action
    def heartbeat(self) -> None:
        require(self.leading is not None)
        self.beat += 1
        self.probed = Timer(self.election_timeout)
        self.broadcast(Heartbeat(self.term, self.beat), to=Quorum)

    @receive
    def on_heartbeat_ack(self, m: HeartbeatAck) -> None:
        if self.leading is not None and (m.term, m.beat) == (self.term, self.beat):
            self.leading = self.probed

    @receive
    def on_acquire(self, m: Acquire, sender: Ref[Client]) -> None:
        if self.leading is not None:
            self.broadcast(ProposeLock(self.term, sender, m.request), to=Quorum)

    @receive
    def on_lock_applied(self, m: LockApplied) -> None:
        if m.term == self.term:
            self.holder = m.client
            self.lease = Timer(self.ttl)
            self.send(m.client, Granted(m.request))

    @receive
    def on_keep_alive(self, m: KeepAlive, sender: Ref[Client]) -> None:
        """Renew from memory, without a round of consensus."""
        if self.leading is not None and self.holder == sender and self.lease is not None:
            self.lease = Timer(self.ttl)
            self.send(sender, Granted(m.request))

    @action
    def revoke(self) -> None:
        require(self.leading is not None and self.holder is not None and self.lease is None)
        self.holder = None
        self.broadcast(ProposeRevoke(self.term), to=Quorum)


class Client(Process):
    ttl: int = parameter("ttl")
    request: Request = durable(0)
    asked: Timer | None = volatile(None)
    lock: Timer | None = volatile(None)

    @action
    def ask(self, server: Ref[Server]) -> None:
        self.request += 1
        self.asked = Timer(self.ttl)
        if self.lock is None:
            self.send(server, Acquire(self.request))
        else:
            self.send(server, KeepAlive(self.request))

    @receive
    def on_granted(self, m: Granted) -> None:
        if m.request == self.request:
            self.lock = self.asked


class Leases(Protocol):
    quorum: Cluster[Quorum] = cluster(1)
    servers: Cluster[Server] = cluster(2)
    clients: Cluster[Client] = cluster(2)
    terms: int = 2
    heartbeats: int = 1
    requests: int = 2
    ttl: int = 3
    election_timeout: int = 2
    network = Fifo()
    faults = (Clocks(drift=0),)

    @invariant
    def mutual_exclusion(self) -> bool:
        """At most one client holds the lock."""
        return sum(client.lock is not None for client in self.clients) <= 1
