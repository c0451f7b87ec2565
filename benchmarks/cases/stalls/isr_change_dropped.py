"""A partition leader asks the controller to change the in-sync replicas (ISR), one request at a time.

A new leader epoch clears the queued change although its request is still in flight. The leader queues another, and the
answer to the old request removes that one. The leader then waits for ever, and no follower can rejoin.

Source: https://github.com/apache/kafka/pull/10561
"""

from __future__ import annotations

from typing import Annotated

from quorate.models.language import (
    Bag,
    Cluster,
    Process,
    Protocol,
    Range,
    Ref,
    action,
    cluster,
    durable,
    failure,
    message,
    present,
    receive,
    recovery_goal,
    require,
    retransmission,
)

Version = Annotated[int, Range(0, "versions")]
Isr = frozenset[Ref["Follower"]]


@message
class LeaderAndIsr:
    version: Version
    isr: Isr


@message
class AlterIsr:
    version: Version
    isr: Isr


@message
class AlterIsrResponse:
    asked: Version
    version: Version
    isr: Isr


@message
class Fetch:
    pass


class Controller(Process):
    version: Version = durable(0)
    isr: Isr = durable(frozenset())

    @action
    @failure
    def fence(self, follower: Ref[Follower]) -> None:
        """A broker restarts, so the controller starts a leader epoch without it."""
        self.version += 1
        self.isr -= {follower}
        self.announce()

    @retransmission
    def announce(self) -> None:
        self.broadcast(LeaderAndIsr(self.version, self.isr), to=Leader)

    @receive
    def on_alter_isr(self, m: AlterIsr, sender: Ref[Leader]) -> None:
        if m.version == self.version:
            self.version += 1
            self.isr = m.isr
        self.send(sender, AlterIsrResponse(m.version, self.version, self.isr))


class Follower(Process):
    @retransmission
    def fetch(self) -> None:
        self.broadcast(Fetch(), to=Leader)


class Leader(Process):
    version: Version = durable(0)
    isr: Isr = durable(frozenset())
    changing: bool = durable(False)  # the partition waits for the result of a change
    queued: AlterIsr | None = durable(None)  # kept until the answer arrives
    in_flight: AlterIsr | None = durable(None)

    @receive
    def on_leader_and_isr(self, m: LeaderAndIsr) -> None:
        if m.version > self.version:
            self.version, self.isr = m.version, m.isr
            self.changing = False
            self.queued = None

    @receive
    def on_fetch(self, m: Fetch, sender: Ref[Follower]) -> None:
        if sender not in self.isr and not self.changing and self.queued is None:
            self.changing = True
            self.queued = AlterIsr(self.version, self.isr | {sender})

    @action
    def propagate(self) -> None:
        require(self.in_flight is None)
        self.in_flight = present(self.queued)
        self.retry()

    @retransmission
    def retry(self) -> None:
        self.broadcast(present(self.in_flight), to=Controller)

    @receive
    def on_response(self, m: AlterIsrResponse) -> None:
        if self.in_flight is None or m.asked != self.in_flight.version:
            return
        self.in_flight = None
        self.queued = None
        if m.asked == self.version:
            self.version, self.isr = m.version, m.isr
            self.changing = False


class Partition(Protocol):
    controllers: Cluster[Controller] = cluster(1)
    leaders: Cluster[Leader] = cluster(1)
    followers: Cluster[Follower] = cluster(2)
    versions: int = 2
    network = Bag(copies=1)

    @recovery_goal()
    def all_in_sync(self) -> bool:
        """Every follower gets back into the ISR."""
        return all(f.id in c.isr for c in self.controllers for f in self.followers)
