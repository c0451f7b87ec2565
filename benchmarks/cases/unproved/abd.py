"""A single-writer ABD register: a read asks a majority, and writes the newest stamp back before it returns."""

from __future__ import annotations

from typing import Annotated, Literal

from quorate.models.language import (
    Cluster,
    MessageSet,
    Process,
    Protocol,
    Range,
    Ref,
    action,
    cluster,
    durable,
    message,
    receive,
    require,
    step_invariant,
)

Stamp = Annotated[int, Range(0, "writes")]
Round = Annotated[int, Range(0, "reads")]


@message
class Put:
    stamp: Stamp


@message
class Has:
    stamp: Stamp


@message
class Get:
    round: Round


@message
class Got:
    round: Round
    stamp: Stamp


class Replica(Process):
    stamp: Stamp = durable(0)

    @receive
    def on_put(self, m: Put, sender: Ref[Process]) -> None:
        self.stamp = max(self.stamp, m.stamp)
        self.send(sender, Has(m.stamp))

    @receive
    def on_get(self, m: Get, sender: Ref[Reader]) -> None:
        self.send(sender, Got(m.round, self.stamp))


class Writer(Process):
    stamp: Stamp = durable(0)

    @action
    def write(self) -> None:
        self.stamp += 1
        self.broadcast(Put(self.stamp), to=Replica)

    @receive
    def on_has(self, m: Has) -> None:
        pass


class Reader(Process):
    round: Round = durable(0)
    phase: Literal["idle", "asking", "storing"] = durable("idle")
    replies: set[Ref[Replica]] = durable(set())
    newest: Stamp = durable(0)
    returned: Stamp = durable(0)

    @action
    def read(self) -> None:
        require(self.phase == "idle")
        self.round += 1
        self.phase = "asking"
        self.replies = set()
        self.newest = 0
        self.broadcast(Get(self.round), to=Replica)

    @receive
    def on_got(self, m: Got, sender: Ref[Replica]) -> None:
        if self.phase == "asking" and m.round == self.round:
            self.replies.add(sender)
            self.newest = max(self.newest, m.stamp)
            if self.is_quorum(self.replies):
                self.phase = "storing"
                self.replies = set()
                self.broadcast(Put(self.newest), to=Replica)

    @receive
    def on_has(self, m: Has, sender: Ref[Replica]) -> None:
        if self.phase == "storing" and m.stamp == self.newest:
            self.replies.add(sender)
            if self.is_quorum(self.replies):
                self.phase = "idle"
                self.returned = self.newest


class Abd(Protocol):
    writers: Cluster[Writer] = cluster(1)
    readers: Cluster[Reader] = cluster(1)
    replicas: Cluster[Replica] = cluster(3)
    writes: int = 1
    reads: int = 2
    network = MessageSet()

    @step_invariant
    def reads_never_go_back(self, after: Abd) -> bool:
        """A read returns a stamp that is at least that of the read before it."""
        return all(old.returned <= new.returned for old, new in zip(self.readers, after.readers, strict=True))
