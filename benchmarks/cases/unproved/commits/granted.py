"""A master grants each epoch to one server. That primary acknowledges a write once every server has it."""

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
Index = Annotated[int, Range(0, "writes")]


class Value(Symbol, size="values"):
    pass


Log = Annotated[tuple[Value, ...], AtMost("writes")]


@message
class Promote:
    epoch: Epoch


@message
class Copy:
    epoch: Epoch
    log: Log


@message
class Copied:
    epoch: Epoch
    length: Index


@message
class Done:
    epoch: Epoch
    index: Index
    value: Value


class Master(Process):
    epoch: Epoch = durable(0)

    @action
    def promote(self, server: Ref[Server]) -> None:
        self.epoch += 1
        self.send(server, Promote(self.epoch))


class Server(Process):
    epoch: Epoch = durable(0)
    log: Log = durable(())
    is_primary: bool = volatile(False)
    copied: Map[Ref[Server], Index] = volatile(every(0))

    @receive
    def on_promote(self, m: Promote) -> None:
        if m.epoch > self.epoch:
            self.epoch = m.epoch
            self.is_primary = True
            self.copied = Map({s: 0 for s in self.members(Server)})

    @action
    def write(self, value: Value) -> None:
        require(self.is_primary)
        self.log += (value,)
        self.broadcast(Copy(self.epoch, self.log))

    @receive
    def on_copy(self, m: Copy, sender: Ref[Server]) -> None:
        if m.epoch > self.epoch or (m.epoch == self.epoch and len(m.log) > len(self.log)):
            self.epoch = m.epoch
            self.is_primary = False
            self.log = m.log
            self.send(sender, Copied(m.epoch, len(m.log)))

    @receive
    def on_copied(self, m: Copied, sender: Ref[Server]) -> None:
        if self.is_primary and m.epoch == self.epoch:
            self.copied[sender] = max(self.copied[sender], m.length)

    @action
    def acknowledge(self, index: Index, client: Ref[Client]) -> None:
        require(self.is_primary and index < len(self.log))
        require(all(s == self.id or self.copied[s] > index for s in self.members(Server)))
        self.send(client, Done(self.epoch, index, self.log[index]))


class Client(Process):
    @receive
    def on_done(self, m: Done) -> None:
        pass


class Granted(Protocol):
    masters: Cluster[Master] = cluster(1)
    servers: Cluster[Server] = cluster(2)
    clients: Cluster[Client] = cluster(1)
    epochs: int = 2
    writes: int = 2
    values: int = 2
    crashes: int = 0
    network = MessageSet()
    faults = (Crash(times="crashes"),)

    @invariant
    def acknowledged_writes_survive(self) -> bool:
        """An acknowledged write is in the log of the primary of its epoch, and of every later one."""
        return all(
            m.message.index < len(s.log) and s.log[m.message.index] == m.message.value
            for m in self.sent(Done)
            for s in self.servers
            if s.is_primary and s.epoch >= m.message.epoch
        )
