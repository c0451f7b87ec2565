"""Followers fetch records from the leader that a controller appoints, and drop their last one if it diverges."""

from __future__ import annotations

from typing import Annotated

from quorate.models.language import (
    AtMost,
    Cluster,
    MessageSet,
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
)

Epoch = Annotated[int, Range(0, "epochs")]
Offset = Annotated[int, Range(0, "records")]


class Value(Symbol, size="values"):
    pass


@record
class Record:
    epoch: Epoch
    value: Value


@message
class Appoint:
    epoch: Epoch


@message
class Fetch:
    offset: Offset
    last_epoch: Epoch


@message
class Fetched:
    epoch: Epoch
    offset: Offset
    last_epoch: Epoch
    record: Record


@message
class Diverged:
    epoch: Epoch
    offset: Offset


class Controller(Process):
    epoch: Epoch = durable(0)

    @action
    def appoint(self, broker: Ref[Broker]) -> None:
        self.epoch += 1
        self.send(broker, Appoint(self.epoch))


class Broker(Process):
    epoch: Epoch = durable(0)
    leads: bool = durable(False)
    log: Annotated[list[Record], AtMost("records")] = durable([])

    @receive
    def on_appoint(self, m: Appoint) -> None:
        if m.epoch > self.epoch:
            self.epoch = m.epoch
            self.leads = True

    @action
    def produce(self, value: Value) -> None:
        require(self.leads)
        self.log.append(Record(self.epoch, value))

    @action
    def fetch(self, leader: Ref[Broker]) -> None:
        require(leader != self.id)
        self.send(leader, Fetch(len(self.log), self.epoch_at(len(self.log))))

    @receive
    def on_fetch(self, m: Fetch, sender: Ref[Broker]) -> None:
        if not self.leads:
            return
        if m.offset > len(self.log) or self.epoch_at(m.offset) != m.last_epoch:
            self.send(sender, Diverged(self.epoch, m.offset))
        elif m.offset < len(self.log):
            self.send(sender, Fetched(self.epoch, m.offset, m.last_epoch, self.log[m.offset]))

    @receive
    def on_fetched(self, m: Fetched) -> None:
        if m.epoch >= self.epoch:
            self.epoch = m.epoch
            self.leads = False
            if m.offset == len(self.log) and m.last_epoch == self.epoch_at(m.offset):
                self.log.append(m.record)

    @receive
    def on_diverged(self, m: Diverged) -> None:
        if m.epoch >= self.epoch:
            self.epoch = m.epoch
            self.leads = False
            if 0 < m.offset == len(self.log):
                self.log = self.log[: m.offset - 1]

    def epoch_at(self, offset: Offset) -> Epoch:
        return self.log[offset - 1].epoch if offset > 0 else 0


class Fetching(Protocol):
    controllers: Cluster[Controller] = cluster(1)
    brokers: Cluster[Broker] = cluster(2)
    epochs: int = 2
    records: int = 2
    values: int = 2
    network = MessageSet()

    @invariant
    def logs_match(self) -> bool:
        """Two logs with a record of one epoch at one offset are equal up to there."""
        return all(
            a.log[: i + 1] == b.log[: i + 1]
            for a in self.brokers
            for b in self.brokers
            for i in range(len(a.log))
            if i < len(b.log) and a.log[i].epoch == b.log[i].epoch
        )
