"""Kafka's replication of one partition, with truncation by leader epoch (KIP-101 and KIP-279)."""

from __future__ import annotations

from dataclasses import dataclass
from enum import Enum, auto
from typing import Annotated

from .language import (
    AtMost,
    Bag,
    Cluster,
    Crash,
    Faults,
    Figures,
    Network,
    Process,
    Protocol,
    Range,
    Ref,
    Size,
    Sizes,
    action,
    cluster,
    durable,
    explanation,
    ghost,
    invariant,
    message,
    present,
    receive,
    require,
    search_bound,
    vacuous_unless,
    volatile,
)

Epoch = Annotated[int, Range(0, "epochs")]
Offset = Annotated[int, Range(0, "records")]


@dataclass(frozen=True)
class Record:
    """A record, with the epoch in which a leader received it."""

    epoch: Epoch


Log = Annotated[list[Record], AtMost("records")]


class Role(Enum):
    """The states of a broker."""

    OFFLINE = auto()
    TRUNCATING = auto()
    FOLLOWER = auto()
    LEADER = auto()


@message
class LeaderAndIsr:
    """The controller's announcement of an epoch."""

    epoch: Epoch
    leader: Ref[Broker]
    isr: frozenset[Ref[Broker]]


@message
class ExpandIsr:
    """A leader's request to add a follower to the in-sync replicas."""

    epoch: Epoch
    follower: Ref[Broker]


@message
class Fetch:
    """A follower's request for the record at the end of its log."""

    epoch: Epoch
    offset: Offset


@message
class FetchResponse:
    """The record at an offset, if the leader has one."""

    epoch: Epoch
    offset: Offset
    record: Record | None
    high_watermark: Offset


@message
class EpochRequest:
    """A follower's question where the epoch of its last record ends."""

    epoch: Epoch
    last_epoch: Epoch


@message
class EpochResponse:
    """The leader's latest epoch that is not after the requested one, and where it ends."""

    epoch: Epoch
    last_epoch: Epoch
    end: Offset


class Controller(Process):
    """The process that chooses the leader and the in-sync replicas (ISR)."""

    epoch: Epoch = durable(0)
    leader: Ref[Broker] | None = durable(None)
    removed: set[Ref[Broker]] = durable(set())

    def isr(self) -> frozenset[Ref[Broker]]:
        """Return the in-sync replicas."""
        return self.members(Broker) - self.removed

    @action
    def elect(self, leader: Ref[Broker]) -> None:
        """Make a member of the ISR the leader."""
        require(leader in self.isr())
        self.leader = leader
        self.announce()

    @action
    def shrink_isr(self, follower: Ref[Broker]) -> None:
        """Remove a follower from the ISR."""
        require(follower in self.isr() and follower != self.leader)
        self.removed.add(follower)
        self.announce()

    def announce(self) -> None:
        """Start an epoch."""
        self.epoch += 1
        self.broadcast(LeaderAndIsr(self.epoch, present(self.leader), self.isr()), to=Broker)

    @receive
    def on_expand_isr(self, m: ExpandIsr) -> None:
        """Add a follower to the ISR if the current leader asks for it."""
        if m.epoch == self.epoch:
            self.removed.discard(m.follower)


class Broker(Process):
    """A replica of the partition."""

    log: Log = durable([])
    high_watermark: Offset = durable(0)
    epoch: Epoch = durable(0)
    role: Role = volatile(Role.OFFLINE)
    leader: Ref[Broker] | None = volatile(None)
    in_sync: dict[Ref[Broker], Offset] = volatile({})  # at a leader: how far each follower in the ISR is
    acknowledged: Log = ghost([])

    @receive
    def on_leader_and_isr(self, m: LeaderAndIsr) -> None:
        """Enter a later epoch, as its leader or as a follower that must first truncate its log."""
        if m.epoch <= self.epoch:
            return
        self.epoch = m.epoch
        self.leader = m.leader
        if m.leader == self.id:
            self.role = Role.LEADER
            self.in_sync = {broker: 0 for broker in m.isr if broker != self.id}
        else:
            self.role = Role.TRUNCATING
            self.in_sync.clear()

    @action
    def produce(self) -> None:
        """Append a producer's record."""
        require(self.role is Role.LEADER)
        self.log.append(Record(self.epoch))
        self.commit()

    @receive
    def on_fetch(self, m: Fetch, sender: Ref[Broker]) -> None:
        """Note how far a follower is, and send it the next record."""
        if self.role is not Role.LEADER or m.epoch != self.epoch:
            return
        if sender in self.in_sync:
            self.in_sync[sender] = max(self.in_sync[sender], m.offset)
        elif self.has_caught_up(m):
            self.in_sync[sender] = m.offset
            self.expand_isr(m, sender)
        self.commit()
        record = self.log[m.offset] if m.offset < len(self.log) else None
        self.send(sender, FetchResponse(self.epoch, m.offset, record, self.high_watermark))

    def has_caught_up(self, m: Fetch) -> bool:
        """Return whether the follower that sent a fetch may join the ISR."""
        return m.offset == len(self.log)

    def expand_isr(self, m: Fetch, follower: Ref[Broker]) -> None:
        """Ask the controller to add the follower that sent a fetch."""
        self.broadcast(ExpandIsr(self.epoch, follower), to=Controller)

    def commit(self) -> None:
        """Acknowledge the records that the whole ISR has."""
        replicated = min([len(self.log), *self.in_sync.values()])
        if replicated > self.high_watermark:
            self.high_watermark = replicated
            self.acknowledged = self.log[:replicated]

    @action
    def fetch(self) -> None:
        """Ask the leader for the next record."""
        require(self.role is Role.FOLLOWER)
        self.send(present(self.leader), Fetch(self.epoch, len(self.log)))

    @receive
    def on_fetch_response(self, m: FetchResponse) -> None:
        """Append the record, and follow the leader's high watermark."""
        if self.role is not Role.FOLLOWER or m.epoch != self.epoch or m.offset != len(self.log):
            return
        if m.record is not None:
            self.log.append(m.record)
        self.high_watermark = max(self.high_watermark, min(m.high_watermark, len(self.log)))

    @action
    def truncate(self) -> None:
        """Ask the leader where the epoch of the last record ends."""
        require(self.role is Role.TRUNCATING)
        self.send(present(self.leader), EpochRequest(self.epoch, self.last_epoch()))

    @receive
    def on_epoch_request(self, m: EpochRequest, sender: Ref[Broker]) -> None:
        """Answer with the requested epoch, or with the latest one before it."""
        if self.role is Role.LEADER and m.epoch == self.epoch:
            found = max((record.epoch for record in self.log if record.epoch <= m.last_epoch), default=0)
            self.send(sender, EpochResponse(self.epoch, found, self.end_of(m.last_epoch)))

    @receive
    def on_epoch_response(self, m: EpochResponse) -> None:
        """Cut the log as the current leader says."""
        if self.role is Role.TRUNCATING and m.epoch == self.epoch:
            self.cut(m)

    def cut(self, m: EpochResponse) -> None:
        """Drop the records that the leader lacks, and start to fetch if both logs now end in the same epoch."""
        del self.log[min(m.end, self.end_of(m.last_epoch)) :]
        if self.last_epoch() == m.last_epoch:
            self.role = Role.FOLLOWER

    def last_epoch(self) -> int:
        """Return the epoch of the last record, or 0."""
        return self.log[-1].epoch if self.log else 0

    def end_of(self, epoch: int) -> int:
        """Return the offset of the first record of a later epoch, or the end of the log."""
        return next((offset for offset, record in enumerate(self.log) if record.epoch > epoch), len(self.log))


class Kafka(Protocol):
    """A controller and the brokers of one partition."""

    controllers: Cluster[Controller] = cluster(1)
    brokers: Cluster[Broker] = cluster(2)
    epochs: int = search_bound(3)
    records: int = search_bound(1)
    crashes: int = 1
    messages: int = search_bound(4)

    network: Network = Bag(copies=1, capacity="messages")
    faults: Faults = (Crash(times="crashes", of=Broker),)

    def has_acknowledged(self) -> bool:
        """Return whether a producer was told that a record is safe."""
        return any(broker.acknowledged for broker in self.brokers)

    @invariant
    @vacuous_unless(has_acknowledged, required=True)
    @explanation("{broker} has acknowledged {broker.acknowledged}, but the elected leader {leader} has {leader.log}")
    def no_data_loss(self) -> bool:
        """The elected leader has every acknowledged record."""
        leaders = [self.brokers[c.leader] for c in self.controllers if c.leader is not None]
        return all(
            leader.log[: len(broker.acknowledged)] == broker.acknowledged
            for leader in leaders
            for broker in self.brokers
        )

    @invariant
    @explanation("below both high watermarks, {a} has {a.log[:end]} and {b} has {b.log[:end]}")
    def no_divergence(self) -> bool:
        """Two replicas have the same records below both high watermarks."""
        for a in self.brokers:
            for b in self.brokers:
                end = min(a.high_watermark, b.high_watermark)
                if a.log[:end] != b.log[:end]:
                    return False
        return True

    sizes: Sizes = (
        Size("small", {"messages": 3}, symmetric=Figures(119_899, 437_248, 38)),
        Size("medium", {"records": 2, "messages": 3}, symmetric=Figures(602_981, 2_244_993, 43)),
    )
