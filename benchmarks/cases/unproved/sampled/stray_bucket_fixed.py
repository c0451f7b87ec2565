"""Storages move a bucket between them, and a recovery task settles a move that was interrupted.

The fix: each move raises the bucket's generation, which a storage remembers after the bucket has left.
"""

from __future__ import annotations

from typing import Annotated, Literal

from quorate.models.language import (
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
    explanation,
    invariant,
    message,
    present,
    rank,
    receive,
    require,
    volatile,
)

Call = Annotated[int, Range(0, "calls")]
Generation = Annotated[int, Range(0, "moves")]
Status = Literal["absent", "active", "sending", "sent", "receiving"]


@message
class Begin:
    call: Call
    generation: Generation


@message
class Begun:
    call: Call


@message
class Stat:
    call: Call


@message
class StatReply:
    call: Call
    status: Status
    busy: bool
    generation: Generation


class Storage(Process):
    status: Status = durable("absent")
    partner: Ref[Storage] | None = durable(None)
    generation: Generation = durable(0)
    call: Call = durable(0)
    waiting: bool = volatile(False)
    created: bool = durable(False)

    @action
    def create(self) -> None:
        require(rank(self.id) == 0 and not self.created)
        self.created, self.status = True, "active"

    def next_call(self) -> int:
        self.call += 1
        self.waiting = True
        return self.call

    def is_awaited(self, call: int) -> bool:
        return self.waiting and call == self.call

    def settle(self, status: Status) -> None:
        self.status = status
        self.partner = None
        self.waiting = False

    @action
    def move(self, to: Ref[Storage]) -> None:
        require(self.status == "active" and to != self.id)
        self.status = "sending"
        self.partner = to
        self.generation += 1
        self.send(to, Begin(self.next_call(), self.generation))

    @receive
    def on_begin(self, m: Begin, sender: Ref[Storage]) -> None:
        if self.status == "absent" and m.generation > self.generation:
            self.status, self.generation = "receiving", m.generation
            self.partner = sender
            self.send(sender, Begun(m.call))

    @receive
    def on_begun(self, m: Begun) -> None:
        if self.is_awaited(m.call):
            self.settle("sent")

    @action
    def time_out(self) -> None:
        require(self.waiting)
        self.waiting = False

    @action
    def collect_garbage(self) -> None:
        require(self.status == "sent")
        self.status = "absent"

    @action
    def recover(self) -> None:
        require(self.status in ("sending", "receiving") and not self.waiting)
        self.send(present(self.partner), Stat(self.next_call()))

    @receive
    def on_stat(self, m: Stat, sender: Ref[Storage]) -> None:
        self.send(sender, StatReply(m.call, self.status, self.waiting, self.generation))

    @receive
    def on_stat_reply(self, m: StatReply) -> None:
        if not self.is_awaited(m.call):
            return
        self.waiting = False
        if self.status == "receiving" and m.generation > self.generation:
            self.settle("absent")
        elif m.status == "absent":
            self.settle("active")  # a sender's request was lost; a receiver's source has handed the bucket over
        elif self.status == "receiving" and m.status in ("active", "sending") and not m.busy:
            self.settle("absent")


class Sharding(Protocol):
    storages: Cluster[Storage] = cluster(3)
    calls: int = 2
    moves: int = 2
    crashes: int = 0
    network = Bag(loses=True)
    faults = (Crash(times="crashes"),)

    @invariant
    @explanation("the bucket is active on both {a} and {b}")
    def one_owner(self) -> bool:
        """At most one storage serves the bucket."""
        active = [s for s in self.storages if s.status == "active"]
        return all(a.id == b.id for a in active for b in active)
