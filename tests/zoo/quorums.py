"""Quorum receive, Byzantine processes and sync points."""

from __future__ import annotations

from typing import Any

from quorate.models.language import (
    Bag,
    Byzantine,
    Cluster,
    Crash,
    Fifo,
    MessageSet,
    Network,
    Process,
    Protocol,
    Ref,
    action,
    cluster,
    durable,
    heard,
    invariant,
    is_faulty,
    message,
    rank,
    receive,
    require,
    sync,
)

from .registry import expect_summary


@message
class Assent:
    is_final: bool


class Member(Process):
    spoke: bool = durable(False)
    sure: bool = durable(False)

    @action
    def speak(self) -> None:
        require(not self.spoke)
        self.spoke = True
        self.broadcast(Assent(False), to=Member)

    @action
    def conclude(self) -> None:
        require(len(heard(self, Assent(True))) >= 1)
        require(len(heard(self, Assent, where=lambda m: not m.is_final)) >= 2)
        self.sure = True


@expect_summary("10 states (6 by symmetry), 13 steps, unsure after 2, deadlock after 2, liars_are_idle by induction")
class Misled(Protocol):
    """Only a liar sends a final assent."""

    members: Cluster[Member] = cluster(2)
    network = MessageSet()
    faults = (Byzantine(),)

    @invariant
    def unsure(self) -> bool:
        return not any(each.sure for each in self.members)

    @invariant
    def liars_are_idle(self) -> bool:
        return not any(is_faulty(each) and each.spoke for each in self.members)


class Scribe(Process):
    entry: bool = durable(False)
    index: bool = durable(False)

    @action
    def write(self) -> None:
        require(not self.entry)
        self.entry = True
        sync(self)
        self.index = True


@expect_summary("5 states, 7 steps, indexed after 1, deadlock after 1, entered by induction")
class BetweenWrites(Protocol):
    scribes: Cluster[Scribe] = cluster(1)
    faults = (Crash(),)

    @invariant
    def indexed(self) -> bool:
        return all(each.index or not each.entry for each in self.scribes)

    @invariant
    def entered(self) -> bool:
        return all(each.entry or not each.index for each in self.scribes)


@message
class Part:
    first: bool


class Shipper(Process):
    saved: bool = durable(False)
    got: frozenset[bool] = durable(frozenset())

    @action
    def ship(self) -> None:
        require(not self.saved and rank(self.id) == 0)
        self.saved = True
        sync(self)
        self.broadcast(Part(first=True))
        for peer in self.peers:
            self.send(peer, Part(first=False))

    @receive
    def on_part(self, m: Part) -> None:
        self.got |= {m.first}


@expect_summary("47 states, 91 steps, reaches_all_or_none after 1, deadlock after 1")
class CutQueues(Protocol):
    shippers: Cluster[Shipper] = cluster(3)
    network: Network = Fifo(capacity=2)
    faults = (Crash(),)

    @invariant
    def reaches_all_or_none(self) -> bool:
        waiting = {each.to for each in self.under_way(Part)}
        return len({each.id in waiting or bool(each.got) for each in self.shippers if rank(each.id) > 0}) == 1

    @invariant
    def first_part_is_not_skipped(self) -> bool:
        waiting = {each.to for each in self.under_way(Part) if each.message.first}
        return all(each.got != {False} or each.id in waiting for each in self.shippers)


@expect_summary("15 states, 28 steps, first_part_is_not_skipped after 2, deadlock after 1, ... by induction")
class CutBag(CutQueues):
    shippers: Cluster[Shipper] = cluster(2)
    network = Bag(capacity=2)


@message(signed=True)
class Claim:
    value: bool


@message(signed=True)
class Denial:
    pass


class Claimant(Process):
    spoke: bool = durable(False)
    reflected: bool = durable(False)

    @action
    def speak(self, claims: bool) -> None:
        require(not self.spoke)
        self.spoke = True
        self.broadcast(Claim(True) if claims else Denial())

    @receive
    def on_statement(self, m: Claim | Denial, sender: Ref[Any]) -> None:
        require(sender == self.id)
        self.reflected = True


@expect_summary(
    "19 states (11 by symmetry), 27 steps, never_hears_itself after 2, deadlock after 2, ...a_liar by induction"
)
class Reflected(Protocol):
    claimants: Cluster[Claimant] = cluster(2)
    network = MessageSet()
    faults = (Byzantine(),)

    @invariant
    def never_hears_itself(self) -> bool:
        return not any(each.reflected for each in self.claimants)

    @invariant
    def only_through_a_liar(self) -> bool:
        return self.never_hears_itself() or any(is_faulty(each) for each in self.claimants)
