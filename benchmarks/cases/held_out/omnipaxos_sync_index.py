"""Sequence Paxos, in which a leader synchronises a follower from the end of its log, whichever ballot that is from.

The follower keeps entries that were never chosen, and decides them. A review of a change to OmniPaxos reported this.
https://github.com/haraldng/omnipaxos/pull/101

Model-written simplifications: any server may start a ballot, a promise has the whole log, and there are no snapshots.
"""

from __future__ import annotations

from typing import Annotated, Literal

from quorate.models.language import (
    AtMost,
    Cluster,
    Crash,
    Fifo,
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
    record,
    require,
    volatile,
)

Ballot = Annotated[int, Range(0, "ballots")]
Index = Annotated[int, Range(0, "entries")]


class Value(Symbol, size="values"):
    """A client's command."""


Log = Annotated[tuple[Value, ...], AtMost("entries")]


@record
class Progress:
    """The ballot in which a server accepted its log, the log's length, and how much of it is decided."""

    accepted_in: Ballot
    length: Index
    decided: Index


@message
class Prepare:
    """The start of a ballot."""

    ballot: Ballot


@message
class Promise:
    """A follower's state on entering a ballot."""

    ballot: Ballot
    progress: Progress
    log: Log


@message
class AcceptSync:
    """The leader's log from an index on."""

    ballot: Ballot
    start: Index
    suffix: Log


@message
class Accept:
    """A further entry."""

    ballot: Ballot
    index: Index
    value: Value


@message
class Accepted:
    """The length of a follower's log."""

    ballot: Ballot
    length: Index


@message
class Decide:
    """The length of the chosen prefix."""

    ballot: Ballot
    length: Index


class Server(Process):
    """A replica of the log."""

    promised: Ballot = durable(0)
    accepted_in: Ballot = durable(0)
    log: Log = durable(())
    decided: Index = durable(0)
    role: Literal["waiting", "following", "preparing", "leading"] = volatile("waiting")
    followers: dict[Ref[Server], Progress] = volatile({})
    adopted_ballot: Ballot = volatile(0)
    adopted: Log = volatile(())
    lengths: dict[Ref[Server], Index] = volatile({})

    def promise(self, ballot: int) -> None:
        self.promised = ballot
        self.role = "waiting"
        self.followers = {}
        self.adopted_ballot = 0
        self.adopted = ()
        self.lengths = {}

    @action
    def lead(self) -> None:
        require(self.role != "leading")
        self.promise(self.promised + 1)
        self.role = "preparing"
        self.adopted_ballot = self.accepted_in
        self.adopted = self.log
        self.broadcast(Prepare(self.promised))

    @receive
    def on_prepare(self, m: Prepare, sender: Ref[Server]) -> None:
        if m.ballot > self.promised:
            self.promise(m.ballot)
            self.send(sender, Promise(m.ballot, Progress(self.accepted_in, len(self.log), self.decided), self.log))

    @receive
    def on_promise(self, m: Promise, sender: Ref[Server]) -> None:
        if m.ballot != self.promised or (self.role != "preparing" and self.role != "leading"):
            return
        self.followers[sender] = m.progress
        if self.role == "leading":
            self.synchronise(sender)
            return
        if (m.progress.accepted_in, len(m.log)) > (self.adopted_ballot, len(self.adopted)):
            self.adopted_ballot = m.progress.accepted_in
            self.adopted = m.log
        if self.is_quorum(set(self.followers) | {self.id}):
            self.role = "leading"
            self.accepted_in = self.promised
            self.log = self.adopted
            for follower in self.followers:
                self.synchronise(follower)

    def synchronise(self, follower: Ref[Server]) -> None:
        start = self.sync_index(self.followers[follower])
        self.send(follower, AcceptSync(self.promised, start, self.log[start:]))

    def sync_index(self, follower: Progress) -> int:
        """Return how many of its entries a follower keeps."""
        if follower.accepted_in == self.adopted_ballot:
            return min(follower.length, len(self.adopted))
        return min(follower.length, len(self.log))

    @receive
    def on_accept_sync(self, m: AcceptSync, sender: Ref[Server]) -> None:
        if m.ballot == self.promised and m.ballot > self.accepted_in:
            self.role = "following"
            self.accepted_in = m.ballot
            self.log = self.log[: m.start] + m.suffix
            self.send(sender, Accepted(m.ballot, len(self.log)))

    @action
    def append(self, value: Value) -> None:
        require(self.role == "leading")
        for follower in self.followers:
            self.send(follower, Accept(self.promised, len(self.log), value))
        self.log = (*self.log, value)

    @receive
    def on_accept(self, m: Accept, sender: Ref[Server]) -> None:
        if self.role == "following" and m.ballot == self.promised and m.index == len(self.log):
            self.log = (*self.log, m.value)
            self.send(sender, Accepted(m.ballot, len(self.log)))

    @receive
    def on_accepted(self, m: Accepted, sender: Ref[Server]) -> None:
        if self.role != "leading" or m.ballot != self.promised:
            return
        self.lengths[sender] = max(self.lengths.get(sender, 0), m.length)
        holders = {peer for peer in self.peers if self.lengths.get(peer, 0) >= m.length} | {self.id}
        if m.length > self.decided and self.is_quorum(holders):
            self.decided = m.length
            for follower in self.followers:
                self.send(follower, Decide(self.promised, self.decided))

    @receive
    def on_decide(self, m: Decide) -> None:
        if self.role == "following" and m.ballot == self.promised:
            self.decided = max(self.decided, min(m.length, len(self.log)))


class OmniPaxos(Protocol):
    """Servers on ordered connections."""

    servers: Cluster[Server] = cluster(3)
    ballots: int = 2
    entries: int = 2
    values: int = 2
    crashes: int = 1
    messages: int = 4
    network = Fifo(capacity="messages")
    faults = (Crash(times="crashes"),)

    @invariant
    def agreement(self) -> bool:
        """Of two decided sequences, one is a prefix of the other."""
        return all(
            a.log[: min(a.decided, b.decided)] == b.log[: min(a.decided, b.decided)]
            for a in self.servers
            for b in self.servers
        )
