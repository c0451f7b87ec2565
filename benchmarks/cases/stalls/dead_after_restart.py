"""SWIM membership, in which a restarted member never learns that the others hold it dead at a higher incarnation.

https://github.com/NodeDB-Lab/nodedb/pull/243
"""

from __future__ import annotations

from enum import IntEnum
from typing import Annotated

from quorate.models.language import (
    Bag,
    Cluster,
    Crash,
    Map,
    Process,
    Protocol,
    Range,
    Ref,
    action,
    cluster,
    every,
    failure,
    message,
    receive,
    record,
    recovery_goal,
    require,
    retransmission,
    timer,
    volatile,
)

Incarnation = Annotated[int, Range(0, "incarnations")]


class Health(IntEnum):
    ALIVE = 0
    SUSPECT = 1
    DEAD = 2


@record
class Status:
    incarnation: Incarnation
    health: Health


@message
class Rumour:
    about: Ref[Member]
    status: Status


@message
class Announce:
    incarnation: Incarnation


def supersedes(new: Status, old: Status) -> bool:
    return (new.incarnation, new.health) > (old.incarnation, old.health)


class Member(Process):
    incarnation: Incarnation = volatile(0)
    view: Map[Ref[Member], Status] = volatile(every(Status(0, Health.ALIVE)))

    @action
    @failure
    def probe_fails(self, peer: Ref[Member]) -> None:
        require(peer != self.id and self.view[peer].health == Health.ALIVE)
        self.view[peer] = Status(self.view[peer].incarnation, Health.SUSPECT)

    @action
    @timer
    def suspicion_expires(self, peer: Ref[Member]) -> None:
        require(self.view[peer].health == Health.SUSPECT)
        self.view[peer] = Status(self.view[peer].incarnation, Health.DEAD)

    @retransmission
    def gossip(self, to: Ref[Member], about: Ref[Member]) -> None:
        require(to != self.id and about != self.id and self.view[to].health != Health.DEAD)
        self.send(to, Rumour(about, self.view[about]))

    @retransmission
    def announce(self) -> None:
        self.broadcast(Announce(self.incarnation))

    @receive
    def on_rumour(self, m: Rumour) -> None:
        if m.about != self.id:
            self.learn(m.about, m.status)
        elif supersedes(m.status, Status(self.incarnation, Health.ALIVE)):
            self.incarnation = m.status.incarnation + 1

    @receive
    def on_announce(self, m: Announce, sender: Ref[Member]) -> None:
        self.learn(sender, Status(m.incarnation, Health.ALIVE))

    def learn(self, peer: Ref[Member], status: Status) -> None:
        if supersedes(status, self.view[peer]):
            self.view[peer] = status


class Swim(Protocol):
    members: Cluster[Member] = cluster(3)
    incarnations: int = 1
    crashes: int = 1
    network = Bag(copies=1)
    faults = (Crash(times="crashes"),)

    @recovery_goal()
    def all_seen_alive(self) -> bool:
        """Every member sees every other as alive."""
        return all(a.view[b.id].health == Health.ALIVE for a in self.members for b in self.members)
