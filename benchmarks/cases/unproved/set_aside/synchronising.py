"""A new leader first brings a quorum to its history, as in Zab, and only then proposes."""

from __future__ import annotations

from typing import Annotated, Literal

from quorate.models.language import (
    AtMost,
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
Position = Annotated[int, Range(0, "transactions")]


class Data(Symbol, size="values"):
    pass


History = Annotated[tuple[Data, ...], AtMost("transactions")]


@message
class NewEpoch:
    epoch: Epoch


@message
class AckEpoch:
    epoch: Epoch
    current: Epoch
    history: History


@message
class NewLeader:
    epoch: Epoch
    history: History


@message
class AckLeader:
    epoch: Epoch


@message
class Propose:
    epoch: Epoch
    position: Position
    data: Data


@message
class Ack:
    epoch: Epoch
    position: Position


@message
class Commit:
    epoch: Epoch
    length: Position


class Peer(Process):
    accepted: Epoch = durable(0)
    current: Epoch = durable(0)
    transactions: History = durable(())
    delivered: Position = volatile(0)
    phase: Literal["following", "discovery", "synchronisation", "broadcast"] = volatile("following")
    followers: set[Ref[Peer]] = volatile(set())
    best_epoch: Epoch = volatile(0)
    best: History = volatile(())

    @action
    def discover(self) -> None:
        self.accepted += 1
        self.phase = "discovery"
        self.followers = {self.id}
        self.best_epoch = self.current
        self.best = self.transactions
        self.broadcast(NewEpoch(self.accepted))

    @receive
    def on_new_epoch(self, m: NewEpoch, sender: Ref[Peer]) -> None:
        if m.epoch > self.accepted:
            self.accepted = m.epoch
            self.phase = "following"
            self.send(sender, AckEpoch(m.epoch, self.current, self.transactions))

    @receive
    def on_ack_epoch(self, m: AckEpoch, sender: Ref[Peer]) -> None:
        if self.phase == "discovery" and m.epoch == self.accepted:
            self.followers.add(sender)
            if (m.current, len(m.history)) > (self.best_epoch, len(self.best)):
                self.best_epoch = m.current
                self.best = m.history
            if self.is_quorum(self.followers):
                self.phase = "synchronisation"
                self.current = self.accepted
                self.transactions = self.best
                self.followers = {self.id}
                self.broadcast(NewLeader(self.accepted, self.transactions))

    @receive
    def on_new_leader(self, m: NewLeader, sender: Ref[Peer]) -> None:
        if m.epoch == self.accepted and self.current < m.epoch:
            self.phase = "following"
            self.current = m.epoch
            self.transactions = m.history
            self.send(sender, AckLeader(m.epoch))

    @receive
    def on_ack_leader(self, m: AckLeader, sender: Ref[Peer]) -> None:
        if self.phase == "synchronisation" and m.epoch == self.accepted:
            self.followers.add(sender)
            if self.is_quorum(self.followers):
                self.phase = "broadcast"
                self.delivered = len(self.transactions)

    @action
    def propose(self, data: Data) -> None:
        require(self.phase == "broadcast")
        self.broadcast(Propose(self.accepted, len(self.transactions), data))
        self.transactions += (data,)

    @receive
    def on_propose(self, m: Propose, sender: Ref[Peer]) -> None:
        if m.epoch == self.accepted == self.current and m.position == len(self.transactions):
            self.transactions += (m.data,)
            self.send(sender, Ack(m.epoch, m.position))

    @receive
    def on_ack(self, m: Ack, sender: Ref[Peer]) -> None:
        if self.phase == "broadcast" and m.epoch == self.accepted and self.is_quorum({self.id, sender}):
            self.delivered = max(self.delivered, m.position + 1)
            self.broadcast(Commit(m.epoch, self.delivered))

    @receive
    def on_commit(self, m: Commit) -> None:
        if m.epoch == self.current:
            self.delivered = max(self.delivered, min(m.length, len(self.transactions)))


class Synchronising(Protocol):
    ensemble: Cluster[Peer] = cluster(3)
    epochs: int = 2
    transactions: int = 1
    values: int = 2
    crashes: int = 0
    network = Bag(copies=1)
    faults = (Crash(times="crashes"),)

    @invariant
    def committed_prefixes_agree(self) -> bool:
        """Each replica has the entries that it has committed, and no two have committed different ones."""
        return all(peer.delivered <= len(peer.transactions) for peer in self.ensemble) and all(
            one.transactions[i] == other.transactions[i]
            for one in self.ensemble
            for other in self.ensemble
            for i in range(min(one.delivered, other.delivered))
        )
