"""PaxosLease (Trencseni, Gazso and Reinhardt, 2012), as written from the manual: acceptors keep nothing on disk."""

from __future__ import annotations

from typing import Annotated

import pytest

from quorate.checker import check
from quorate.models.language import (
    Clocks,
    Cluster,
    Crash,
    MessageSet,
    Process,
    Protocol,
    Range,
    Ref,
    Timer,
    action,
    cluster,
    durable,
    heard,
    invariant,
    message,
    parameter,
    rank,
    receive,
    require,
    restart,
    volatile,
)

Ballot = Annotated[int, Range(0, "ballots")]
Span = Annotated[int, Range(1, "longest")]


@message
class Prepare:
    ballot: Ballot


@message
class IsFree:
    ballot: Ballot


@message
class Propose:
    ballot: Ballot
    span: Span


@message
class Accepted:
    ballot: Ballot


class Acceptor(Process):
    pause: int = parameter("pause")
    promised: Ballot = volatile(0)
    accepted: Timer | None = volatile(None)
    rejoining: Timer | None = volatile(None)

    @receive
    def on_prepare(self, m: Prepare, sender: Ref[Proposer]) -> None:
        require(not self.rejoining and m.ballot >= self.promised)
        self.promised = m.ballot
        if not self.accepted:
            self.send(sender, IsFree(m.ballot))

    @receive
    def on_propose(self, m: Propose, sender: Ref[Proposer]) -> None:
        require(self.rejoining is None and m.ballot >= self.promised)
        self.promised, self.accepted = m.ballot, Timer(m.span)
        self.send(sender, Accepted(m.ballot))

    @restart
    def rejoin(self) -> None:
        self.rejoining = Timer(self.pause)


class Proposer(Process):
    span: int = parameter("longest")
    ballot: Ballot = durable(0)
    attempt: Timer | None = volatile(None)
    lease: Timer | None = volatile(None)

    @action
    def prepare(self) -> None:
        self.ballot += 2 if self.ballot > 0 else rank(self.id) + 1
        self.attempt = Timer(self.span)
        self.broadcast(Prepare(self.ballot), to=Acceptor)

    @action
    def propose(self) -> None:
        require(self.attempt is not None and self.is_quorum(heard(self, IsFree(self.ballot))))
        self.broadcast(Propose(self.ballot, self.span), to=Acceptor)

    @action
    def own(self) -> None:
        require(self.is_quorum(heard(self, Accepted(self.ballot))))
        self.lease = self.attempt


class PaxosLease(Protocol):
    acceptors: Cluster[Acceptor] = cluster(3)
    proposers: Cluster[Proposer] = cluster(2)
    ballots: int = 2
    longest: int = 7000
    pause: int = 7000
    drift: int = 0
    network = MessageSet()
    faults = (Crash(of=Acceptor), Clocks(drift="drift"))

    @invariant
    def one_owner(self) -> bool:
        return sum(each.lease is not None for each in self.proposers) <= 1


@pytest.mark.slow
@pytest.mark.parametrize(
    ("change", "expected"), [({}, "holds"), ({"pause": 6999}, "violated"), ({"drift": 1}, "violated")]
)
def test_verdict(change, expected):
    result = check(PaxosLease(**change), any_messages=True, symmetry=True, exactly=True)
    assert (result.verdict, result.engine, result.any_messages) == (expected, "native", True)
