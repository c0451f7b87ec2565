"""A store whose steps a crash can cut at sync points."""

from typing import Annotated

from quorate.models.language import (
    AtMost,
    Cluster,
    Crash,
    LostDisk,
    Map,
    MessageSet,
    Process,
    Protocol,
    Range,
    action,
    cluster,
    durable,
    every,
    ghost,
    message,
    receive,
    require,
    restart,
    sync,
    volatile,
)

Count = Annotated[int, Range(0, 3)]


@message
class Ack:
    count: Count


@message
class Nack:
    pass


def flush(process: Base) -> None:
    process.store(3)


class Base(Process):
    saved: Count = durable(0)
    log: Annotated[list[Count], AtMost(2)] = durable([])
    cached: Map[bool, Count] = volatile(every(0))
    table: Map[bool, Count] = durable(every(0))
    tried: Count = ghost(0)

    def store(self, value: Count) -> Count | None:
        if value == self.saved:
            return None
        self.saved = self.tried = self.cached[True] = value
        sync(self)
        return value

    def swap(self, value: Count) -> Count:
        old = self.saved
        self.store(value)
        return old

    def changes(self, value: Count) -> bool:
        return self.store(value) is not None

    @action
    def write(self, value: Count) -> None:
        require(value > 0)
        self.store(value)
        self.send(self.id, Ack(value))


class Node(Base):
    @action
    def write(self, value: Count) -> None:
        super().write(value)
        Base.store(self, 1)
        self.saved = 0
        self.table[True] = value

    @action
    def operands(self, value: Count) -> None:
        self.tried = (self.saved + self.swap(value) + 2 * self.saved) % 4
        if value > 1 and self.changes(1) or self.changes(2):  # noqa: RUF021
            self.send(self.id, Ack(self.saved if self.changes(value) else 0))

    @action
    def append(self, count: Count) -> None:
        for index in range(count):
            if len(self.log) == 2:
                return
            if index == self.saved:
                continue
            self.log.append(index)
            self.send(self.id, Ack(index))
            sync(self)
        flush(self)

    @receive
    def on_reply(self, m: Ack | Nack) -> None:
        if isinstance(m, Ack):
            self.log = []
            self.store(m.count)

    @restart
    def recover(self, count: Annotated[int, Range(0, 1)]) -> None:
        require(count <= len(self.log))
        self.log = self.log[:count]
        self.send(self.id, Nack())


class Store(Protocol):
    nodes: Cluster[Node] = cluster(1)
    network = MessageSet()
    faults = (Crash(), LostDisk(), Crash(stays_down=True))
