"""Chain replication (van Renesse and Schneider, "Chain Replication for Supporting High Throughput [...]", OSDI 2004).

Updates enter at the head and propagate to the tail, which replies to writers and answers queries. Servers are
fail-stop. A reliable master detects failures (section 3) and removes the server from the chain. After a failure in the
middle, the predecessor resends the updates that its new successor lacks (section 3.1 and figure 3).

The replicated object is a register. Clients may contact any server, but only the head handles updates and only the tail
handles queries. A step invokes an operation, fails a server or handles one message.
"""

from __future__ import annotations

from typing import Annotated

from ...invariants import linearizable_register
from ..language import (
    AtMost,
    Cluster,
    Fifo,
    Figures,
    Invariants,
    Network,
    Process,
    Range,
    Ref,
    Size,
    Sizes,
    action,
    cluster,
    design_rule,
    durable,
    explanation,
    failure,
    fits,
    from_client,
    ghost,
    history,
    in_phase,
    invariant,
    knows_decision,
    message,
    rank,
    receive,
    require,
    search_bound,
    vacuous_unless,
)
from ._clients import Client, Register, Serial, Value

Updates = Annotated[tuple[Value, ...], AtMost("operations")]
"""A sequence of written values, in the order that the head processed them."""

Count = Annotated[int, Range(0, "operations")]
"""A number of updates."""


@message
class Update:
    """A client's write request to the head."""

    value: Value


@message
class Query:
    """A client's read request to the tail."""

    serial: Serial


@message
class Reply:
    """The tail's response to operation `serial`, with the value written or read."""

    serial: Serial
    value: Value | None


@message
class Forward:
    """An update forwarded to the successor."""

    value: Value


@message
class Ack:
    """An acknowledgement, passed towards the head, that the tail has processed `count` updates."""

    count: Count


@message
class Failed:
    """A notification to the master that the sender has halted."""


@message
class BecomeHead:
    """The master's instruction to become the head."""


@message
class BecomeTail:
    """The master's instruction to become the tail."""


@message
class Follow:
    """The master tells a server its new predecessor (message 1 of figure 3)."""

    predecessor: Ref[Server]


@message
class Received:
    """The reply to Follow, with the number of updates received so far (message 2 of figure 3)."""

    predecessor: Ref[Server]
    count: Count


@message
class Precede:
    """The master tells a server its new successor, and how many updates that one has (message 3 of figure 3)."""

    successor: Ref[Server]
    count: Count


class Server(Process):
    """A replica in the chain."""

    history: Updates = durable(())
    """The updates that it has processed (Hist in the paper)."""
    sent: Updates = durable(())
    """Forwarded updates that the tail has not acknowledged (Sent in the paper)."""
    removed: frozenset[Ref[Server]] = durable(frozenset())
    """Former neighbours that were removed from the chain."""
    halted: bool = durable(False)

    @receive
    def on_update(self, m: Update) -> None:
        """Process a client's update at the head."""
        require(not self.halted and self.is_head())
        self.process(m.value)

    @receive
    @in_phase("vote")
    def on_forward(self, m: Forward, sender: Ref[Server]) -> None:
        """Process an update from the predecessor."""
        require(not self.halted and self.is_next(sender, self.id))
        self.process(m.value)

    def process(self, value: Value) -> None:
        """Apply an update, then forward it or, at the tail, reply and acknowledge."""
        self.history += (value,)
        if self.is_tail():
            self.reply(value)
            self.acknowledge(len(self.history))
        else:
            self.sent += (value,)
            self.forward(value)

    def forward(self, value: Value) -> None:
        """Send an update to the successor."""
        for peer in self.peers:
            if self.is_next(self.id, peer):
                self.send(peer, Forward(value))

    def reply(self, value: Value) -> None:
        """Tell the writer that its update is done."""
        self.send(value.writer, Reply(value.serial, value))

    @receive
    def on_query(self, m: Query, sender: Ref[User]) -> None:
        """Answer a query at the tail."""
        require(not self.halted and self.is_tail())
        self.send(sender, Reply(m.serial, self.history[len(self.history) - 1] if self.history else None))

    @receive
    @in_phase("notify")
    def on_ack(self, m: Ack, sender: Ref[Server]) -> None:
        """Remove acknowledged updates from `sent` and pass the acknowledgement on."""
        require(not self.halted and self.is_next(self.id, sender))
        self.sent = self.sent_after(m.count)
        self.acknowledge(m.count)

    def acknowledge(self, count: Count) -> None:
        """Notify the predecessor that `count` updates have reached the tail."""
        for peer in self.peers:
            if self.is_next(peer, self.id):
                self.send(peer, Ack(count))

    def sent_after(self, count: Count) -> Updates:
        """Return the part of `sent`, a suffix of the history, that follows the first `count` updates."""
        return self.sent[max(0, count - (len(self.history) - len(self.sent))) :]

    @action
    @failure
    def fail(self) -> None:
        """Halt and notify the master."""
        require(not self.halted)
        self.broadcast(Failed(), to=Master)
        self.halt()

    def halt(self) -> None:
        """Stop permanently and discard all state."""
        self.halted = True
        self.history = ()
        self.sent = ()
        self.removed = frozenset()

    @receive
    def on_become_head(self, m: BecomeHead) -> None:
        """Become the head."""
        require(not self.halted)
        self.remove(frozenset(peer for peer in self.peers if rank(peer) < rank(self.id)))

    @receive
    def on_become_tail(self, m: BecomeTail) -> None:
        """Become the tail and complete all pending updates."""
        require(not self.halted)
        self.remove(frozenset(peer for peer in self.peers if rank(peer) > rank(self.id)))
        for value in self.sent:
            self.reply(value)
        self.sent = ()
        self.acknowledge(len(self.history))

    @receive
    def on_follow(self, m: Follow, sender: Ref[Master]) -> None:
        """Switch to a new predecessor and report the number of updates received."""
        require(not self.halted)
        self.remove(frozenset(peer for peer in self.peers if rank(m.predecessor) < rank(peer) < rank(self.id)))
        self.send(sender, Received(m.predecessor, len(self.history)))

    @receive
    def on_precede(self, m: Precede) -> None:
        """Switch to a new successor and resend the updates it lacks (message 4 of figure 3)."""
        require(not self.halted)
        self.remove(frozenset(peer for peer in self.peers if rank(self.id) < rank(peer) < rank(m.successor)))
        for value in self.sent_after(m.count):
            self.forward(value)

    def remove(self, servers: frozenset[Ref[Server]]) -> None:
        """Remove servers from the local view of the chain and close their links."""
        self.removed |= servers
        for server in servers:
            self.disconnect(server)

    @knows_decision
    def has_stable_update(self) -> bool:
        """Return whether an update is known to have reached the tail."""
        return len(self.history) > len(self.sent)

    def is_head(self) -> bool:
        """Return whether this server has no predecessor."""
        return not any(self.is_next(peer, self.id) for peer in self.peers)

    def is_tail(self) -> bool:
        """Return whether this server has no successor."""
        return not any(self.is_next(self.id, peer) for peer in self.peers)

    def is_next(self, one: Ref[Server], other: Ref[Server]) -> bool:
        """Return whether `one` directly precedes `other` in this server's view of the chain."""
        return is_next(one, other, self.members(Server) - self.removed)


def is_next(one: Ref[Server], other: Ref[Server], chain: frozenset[Ref[Server]]) -> bool:
    """Return whether `one` directly precedes `other` in the chain, which is ordered by rank."""
    return (
        one in chain
        and other in chain
        and rank(one) < rank(other)
        and not any(rank(one) < rank(between) < rank(other) for between in chain)
    )


class Master(Process):
    """The membership service, which never fails (section 3)."""

    removed: frozenset[Ref[Server]] = durable(frozenset())
    """The servers removed from the chain."""

    @receive
    @in_phase("initialise")
    def on_failed(self, m: Failed, sender: Ref[Server]) -> None:
        """Remove a failed server and notify its successor, or its predecessor if it was the tail."""
        before = frozenset(server for server in self.members(Server) if self.is_next(server, sender))
        after = frozenset(server for server in self.members(Server) if self.is_next(sender, server))
        assert len(before) <= 1
        self.removed |= {sender}
        for server in before if not after else frozenset():
            self.send(server, BecomeTail())
        for server in after:
            if not before:
                self.send(server, BecomeHead())
            for predecessor in before:
                self.send(server, Follow(predecessor))

    @receive
    def on_received(self, m: Received, sender: Ref[Server]) -> None:
        """Send the successor's update count to the predecessor if they are still neighbours."""
        if self.is_next(m.predecessor, sender):
            self.send(m.predecessor, Precede(sender, m.count))

    def is_next(self, one: Ref[Server], other: Ref[Server]) -> bool:
        """Return whether `one` directly precedes `other` in the chain, which is ordered by rank."""
        return is_next(one, other, self.members(Server) - self.removed)


class User(Client):
    """A client of the register."""

    @action
    @from_client
    @in_phase("vote")
    def write(self, to: Ref[Server]) -> None:
        """Invoke a write of a new value."""
        require(not self.busy)
        self.begin(True)
        self.send(to, Update(Value(self.id, self.serial)))

    @action
    def read(self, to: Ref[Server]) -> None:
        """Invoke a read."""
        require(not self.busy)
        self.begin(False)
        self.send(to, Query(self.serial))

    @receive
    @in_phase("notify")
    def on_reply(self, m: Reply) -> None:
        """Complete the operation, ignoring a duplicate reply from a new tail."""
        if self.busy and m.serial == self.serial:
            self.value = m.value
            self.end()


def _somebody_waits(p: Chain) -> bool:
    return any(len(server.sent) > 0 for server in p.servers)


def _somebody_has_something(p: Chain) -> bool:
    return any(len(server.history) > 0 for server in p.servers)


def _a_write_ended(p: Chain) -> bool:
    return any(operation.writes and operation.ended is not None for operation in p.past)


class Chain(Register):
    """A chain of `servers`, at most `failures` of which fail; clients begin at most `operations` operations."""

    clients: Cluster[User] = cluster(2)
    servers: Cluster[Server] = cluster(3)
    masters: Cluster[Master] = cluster(1)
    operations: int = 1
    failures: int = search_bound(1)

    network: Network = Fifo()
    invariants: Invariants = (linearizable_register,)
    sizes: Sizes = (
        Size("small", {"operations": 3}, Figures(180_697, 461_463, 26)),
        Size("medium", {"operations": 3, "failures": 2}, Figures(869_747, 2_487_307, 28)),
        Size("large", {"servers": 4, "operations": 3, "failures": 2}, Figures(4_490_360, 13_907_311, 37)),
    )

    failed: Annotated[int, Range(0, "failures")] = ghost(0)

    @fits
    def one_master(self) -> bool:
        """There is exactly one master, because several could disagree about the chain."""
        return len(self.masters) == 1

    @history
    def count_failures(self, before: Chain) -> None:
        """Count the servers that have failed."""
        self.failed = sum(1 for server in self.servers if server.halted)

    @design_rule
    @invariant
    @vacuous_unless(_somebody_has_something)
    @explanation("{later} has the history {later.history}, but {earlier}, which comes before it, has {earlier.history}")
    def update_propagation(self) -> bool:
        """A server's history is a prefix of the history of every server before it.

        The Update Propagation Invariant (section 3.1).
        """
        return all(
            later.history == earlier.history[: len(later.history)]
            for earlier in self.servers
            if not earlier.halted
            for later in self.servers
            if not later.halted and rank(earlier.id) < rank(later.id)
        )

    @design_rule
    @invariant
    @vacuous_unless(_somebody_waits)
    @explanation(
        "{earlier} has {earlier.history} and {later} has {later.history}, but {earlier} keeps {earlier.sent} to resend"
    )
    def inprocess_requests(self) -> bool:
        """A server keeps in `sent` every update that it has and a later server lacks.

        The Inprocess Requests Invariant (section 3.1).
        """
        return all(
            earlier.history == later.history + tuple(value for value in earlier.sent if value not in later.history)
            for earlier in self.servers
            if not earlier.halted
            for later in self.servers
            if not later.halted and rank(earlier.id) < rank(later.id)
        )

    @invariant
    @vacuous_unless(_a_write_ended, required=True)
    @explanation("the write of {write.value} has completed, but {server} does not have it")
    def replies_are_kept(self) -> bool:
        """Every completed write is stored on all live servers."""
        return all(
            write.value in server.history
            for write in self.past
            if write.writes and write.ended is not None
            for server in self.servers
            if not server.halted
        )
