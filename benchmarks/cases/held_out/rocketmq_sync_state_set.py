"""RocketMQ's controller mode, in which a master waits for a new in-sync slave only after the controller has replied.

The controller can elect that slave sooner, and messages that the master confirmed in between are lost.
https://github.com/apache/rocketmq/issues/5663

Model-written simplifications: the controller is one process, and a transfer carries the whole log.
"""

from __future__ import annotations

from typing import Annotated

from quorate.models.language import (
    AtMost,
    Bag,
    Cluster,
    Crash,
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
Version = Annotated[int, Range(0, "changes")]
Offset = Annotated[int, Range(0, "entries")]
Log = Annotated[tuple[Epoch, ...], AtMost("entries")]  # its epoch and offset identify an entry


@message
class Elected:
    """The controller's announcement of a master."""

    epoch: Epoch
    master: Ref[Broker]


@message
class Alter:
    """A master's request to replace a version of the sync-state set."""

    epoch: Epoch
    version: Version
    slaves: frozenset[Ref[Broker]]


@message
class Altered:
    """The controller's confirmation of a new version."""

    epoch: Epoch
    version: Version


@message
class Transfer:
    """A master's log."""

    epoch: Epoch
    log: Log


@message
class Stored:
    """The offset up to which a slave has the master's log."""

    epoch: Epoch
    offset: Offset


class Controller(Process):
    """The process that stores the sync-state set and elects masters from it."""

    epoch: Epoch = durable(0)
    master: Ref[Broker] | None = durable(None)
    version: Version = durable(0)
    slaves: frozenset[Ref[Broker]] = durable(frozenset())

    @action
    def elect(self, broker: Ref[Broker]) -> None:
        require(self.master is None or broker == self.master or broker in self.slaves)
        self.epoch += 1
        self.master = broker
        self.version = 0
        self.slaves = frozenset()
        self.broadcast(Elected(self.epoch, broker), to=Broker)

    @receive
    def on_alter(self, m: Alter, sender: Ref[Broker]) -> None:
        if m.epoch == self.epoch and m.version == self.version:
            self.version += 1
            self.slaves = m.slaves
            self.send(sender, Altered(self.epoch, self.version))


class Broker(Process):
    """A master or a slave."""

    log: Log = durable(())
    epoch: Epoch = durable(0)
    is_master: bool = volatile(False)
    version: Version = volatile(0)
    slaves: frozenset[Ref[Broker]] = volatile(frozenset())
    requested: frozenset[Ref[Broker]] | None = volatile(None)
    stored: dict[Ref[Broker], Offset] = volatile({})
    confirmed: Log = ghost(())

    @receive
    def on_elected(self, m: Elected) -> None:
        if m.epoch > self.epoch:
            self.epoch = m.epoch
            self.is_master = m.master == self.id
            self.version = 0
            self.slaves = frozenset()
            self.requested = None
            self.stored = {}

    @action
    def put(self) -> None:
        require(self.is_master)
        self.log = (*self.log, self.epoch)
        self.confirm()

    @action
    def transfer(self, slave: Ref[Broker]) -> None:
        require(self.is_master and slave != self.id)
        self.send(slave, Transfer(self.epoch, self.log))

    @receive
    def on_transfer(self, m: Transfer, sender: Ref[Broker]) -> None:
        if m.epoch == self.epoch:
            if self.log[: len(m.log)] != m.log:
                self.log = m.log
            self.send(sender, Stored(self.epoch, len(m.log)))

    @receive
    def on_stored(self, m: Stored, sender: Ref[Broker]) -> None:
        if self.is_master and m.epoch == self.epoch:
            self.stored[sender] = max(self.stored.get(sender, 0), m.offset)
            if sender not in self.slaves and self.requested is None and m.offset >= self.confirm_offset():
                self.request(self.slaves | {sender})
            self.confirm()

    @action
    def shrink(self, slave: Ref[Broker]) -> None:
        require(slave in self.slaves and self.requested is None)
        self.request(self.slaves - {slave})

    def request(self, slaves: frozenset[Ref[Broker]]) -> None:
        self.requested = slaves
        self.broadcast(Alter(self.epoch, self.version, slaves), to=Controller)

    @receive
    def on_altered(self, m: Altered) -> None:
        if m.epoch == self.epoch and m.version > self.version and self.requested is not None:
            self.version = m.version
            self.slaves = self.requested
            self.requested = None
            self.confirm()

    def awaited(self) -> frozenset[Ref[Broker]]:
        """Return the slaves that must have an entry before the producer is answered."""
        return self.slaves

    def confirm_offset(self) -> int:
        return min((self.stored.get(slave, 0) for slave in self.awaited()), default=len(self.log))

    def confirm(self) -> None:
        if self.confirm_offset() > len(self.confirmed):
            self.confirmed = self.log[: self.confirm_offset()]


class RocketMq(Protocol):
    """A controller and one group of brokers."""

    controllers: Cluster[Controller] = cluster(1)
    brokers: Cluster[Broker] = cluster(3)
    epochs: int = 2
    changes: int = 2
    entries: int = 2
    crashes: int = 1
    messages: int = 4
    network = Bag(copies=1, capacity="messages")
    faults = (Crash(times="crashes", of=Broker),)

    @invariant
    def no_message_lost(self) -> bool:
        """The elected master has every message that was confirmed to a producer."""
        masters = [self.brokers[controller.master] for controller in self.controllers if controller.master is not None]
        return all(master.log[: len(b.confirmed)] == b.confirmed for master in masters for b in self.brokers)
