"""KurrentDB's replication, in which a deposed leader completes its pending writes by the new leader's log position.

It acknowledges writes that it is about to truncate.
https://github.com/kurrent-io/KurrentDB/issues/3472

Model-written simplifications: an election is one round of votes, and a leader pushes its whole log.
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
    action,
    cluster,
    durable,
    ghost,
    invariant,
    message,
    receive,
    require,
    volatile,
)

Epoch = Annotated[int, Range(0, "epochs")]
Position = Annotated[int, Range(0, "records")]
Log = Annotated[tuple[Epoch, ...], AtMost("records")]  # its epoch and position identify a record


@message
class Proposal:
    """A candidate's request for votes, with the end of its log."""

    epoch: Epoch
    last_epoch: Epoch
    length: Position


@message
class Accept:
    """A vote."""

    epoch: Epoch


@message
class Data:
    """A leader's log."""

    epoch: Epoch
    log: Log


@message
class Ack:
    """The position up to which a replica has the leader's log."""

    epoch: Epoch
    position: Position


@message
class ReplicatedTo:
    """The position up to which a majority has the leader's log."""

    epoch: Epoch
    position: Position


class Node(Process):
    """A member of the cluster."""

    epoch: Epoch = durable(0)
    log: Log = durable(())
    role: Literal["unknown", "candidate", "leader", "replica", "truncating"] = volatile("unknown")
    votes: set[Ref[Node]] = volatile(set())
    acked: dict[Ref[Node], Position] = volatile({})
    truncate_to: Position = volatile(0)
    pending: set[Position] = volatile(set())
    acknowledged: set[tuple[Position, Epoch]] = ghost(set())

    def last_epoch(self) -> int:
        return self.log[-1] if self.log else 0

    def enter(self, epoch: int) -> None:
        self.epoch = epoch
        self.role = "unknown"
        self.votes = set()
        self.acked = {}

    @action
    def stand(self) -> None:
        require(self.role != "leader" and self.role != "truncating")
        self.enter(self.epoch + 1)
        self.role = "candidate"
        self.votes = {self.id}
        self.broadcast(Proposal(self.epoch, self.last_epoch(), len(self.log)))

    @receive
    def on_proposal(self, m: Proposal, sender: Ref[Node]) -> None:
        if m.epoch > self.epoch and self.role != "truncating":
            self.enter(m.epoch)
            if (m.last_epoch, m.length) >= (self.last_epoch(), len(self.log)):
                self.send(sender, Accept(m.epoch))

    @receive
    def on_accept(self, m: Accept, sender: Ref[Node]) -> None:
        if self.role == "candidate" and m.epoch == self.epoch:
            self.votes.add(sender)
            if self.is_quorum(self.votes):
                self.role = "leader"
                self.log = (*self.log, self.epoch)  # the epoch record

    @action
    def write(self) -> None:
        require(self.role == "leader")
        self.log = (*self.log, self.epoch)
        self.pending.add(len(self.log))

    @action
    def push(self, replica: Ref[Node]) -> None:
        require(self.role == "leader" and replica != self.id)
        self.send(replica, Data(self.epoch, self.log))

    @receive
    def on_data(self, m: Data, sender: Ref[Node]) -> None:
        if m.epoch < self.epoch or self.role == "truncating":
            return
        self.enter(m.epoch)
        shared = min(len(self.log), len(m.log))
        common = min((i for i in range(shared) if self.log[i] != m.log[i]), default=shared)
        if common < shared:
            self.role = "truncating"
            self.truncate_to = common
        else:
            self.role = "replica"
            if len(m.log) > len(self.log):
                self.log = m.log
            self.send(sender, Ack(self.epoch, len(m.log)))

    @action
    def truncate(self) -> None:
        """Go offline, cut the log and start again."""
        require(self.role == "truncating")
        self.log = self.log[: self.truncate_to]
        self.truncate_to = 0
        self.pending = set()
        self.role = "unknown"

    @receive
    def on_ack(self, m: Ack, sender: Ref[Node]) -> None:
        if self.role == "leader" and m.epoch == self.epoch:
            self.acked[sender] = max(self.acked.get(sender, 0), m.position)
            if self.is_quorum({peer for peer in self.peers if self.acked.get(peer, 0) >= m.position} | {self.id}):
                self.complete(m.position)
                self.broadcast(ReplicatedTo(self.epoch, m.position))

    @receive
    def on_replicated_to(self, m: ReplicatedTo) -> None:
        if m.epoch == self.epoch and self.is_subscribed():
            self.complete(m.position)

    def is_subscribed(self) -> bool:
        return self.role == "replica" or self.role == "truncating"

    def complete(self, position: int) -> None:
        """Answer the clients whose writes are at or before a position."""
        self.acknowledged |= {(waiting, self.log[waiting - 1]) for waiting in self.pending if waiting <= position}
        self.pending = {waiting for waiting in self.pending if waiting > position}


class KurrentDb(Protocol):
    """A cluster with one log."""

    nodes: Cluster[Node] = cluster(3)
    epochs: int = 2
    records: int = 3
    crashes: int = 1
    messages: int = 4
    network = Fifo(capacity="messages")
    faults = (Crash(times="crashes"),)

    @invariant
    def writes_are_durable(self) -> bool:
        """A majority of the nodes has each acknowledged write."""
        return all(
            2 * sum(other.log[position - 1 : position] == (epoch,) for other in self.nodes) > len(self.nodes)
            for node in self.nodes
            for position, epoch in node.acknowledged
        )
