"""Kafka's in-sync replicas: a controller picks each leader among them, and a leader commits what all of them have."""

from __future__ import annotations

from typing import Annotated

from quorate.models.language import (
    AtMost,
    Cluster,
    Crash,
    Map,
    MessageSet,
    Process,
    Protocol,
    Range,
    Ref,
    Symbol,
    action,
    cluster,
    durable,
    every,
    invariant,
    message,
    receive,
    require,
    volatile,
)

Epoch = Annotated[int, Range(0, "epochs")]
Offset = Annotated[int, Range(0, "records")]


class Value(Symbol, size="values"):
    pass


Log = Annotated[tuple[Value, ...], AtMost("records")]


@message
class Lead:
    epoch: Epoch
    in_sync: frozenset[Ref[Broker]]


@message
class Records:
    epoch: Epoch
    log: Log


@message
class Fetched:
    epoch: Epoch
    end: Offset


class Controller(Process):
    epoch: Epoch = durable(0)
    out_of_sync: frozenset[Ref[Broker]] = durable(frozenset())

    @action
    def elect(self, leader: Ref[Broker], dropped: Ref[Broker]) -> None:
        require(leader not in self.out_of_sync)
        if dropped != leader:
            self.out_of_sync |= {dropped}
        self.epoch += 1
        self.send(leader, Lead(self.epoch, frozenset(b for b in self.members(Broker) if b not in self.out_of_sync)))


class Broker(Process):
    epoch: Epoch = durable(0)
    log: Log = durable(())
    high_watermark: Offset = durable(0)
    leads: bool = volatile(False)
    in_sync: frozenset[Ref[Broker]] = volatile(frozenset())
    ends: Map[Ref[Broker], Offset] = volatile(every(0))

    @receive
    def on_lead(self, m: Lead) -> None:
        if m.epoch > self.epoch:
            self.epoch = m.epoch
            self.leads = True
            self.in_sync = m.in_sync
            self.ends = Map({b: 0 for b in self.members(Broker)})

    @action
    def produce(self, value: Value) -> None:
        require(self.leads)
        self.log += (value,)
        self.broadcast(Records(self.epoch, self.log))

    @receive
    def on_records(self, m: Records, sender: Ref[Broker]) -> None:
        if m.epoch > self.epoch or (m.epoch == self.epoch and len(m.log) > len(self.log)):
            self.epoch = m.epoch
            self.leads = False
            self.log = m.log
            self.send(sender, Fetched(m.epoch, len(m.log)))

    @receive
    def on_fetched(self, m: Fetched, sender: Ref[Broker]) -> None:
        if self.leads and m.epoch == self.epoch:
            self.ends[sender] = max(self.ends[sender], m.end)

    @action
    def advance(self) -> None:
        require(self.leads and self.high_watermark < len(self.log))
        require(all(b == self.id or self.ends[b] > self.high_watermark for b in self.in_sync))
        self.high_watermark += 1


class Isr(Protocol):
    controllers: Cluster[Controller] = cluster(1)
    brokers: Cluster[Broker] = cluster(3)
    epochs: int = 2
    records: int = 1
    values: int = 2
    crashes: int = 0
    network = MessageSet()
    faults = (Crash(times="crashes"),)

    @invariant
    def committed_prefixes_agree(self) -> bool:
        """Each broker has the records below its high watermark, and no two have different ones there."""
        return all(b.high_watermark <= len(b.log) for b in self.brokers) and all(
            a.log[i] == b.log[i]
            for a in self.brokers
            for b in self.brokers
            for i in range(min(a.high_watermark, b.high_watermark))
        )
