"""Multi-Paxos: a leader prepares one ballot for all slots, and then proposes in each."""

from __future__ import annotations

from typing import Annotated

from quorate.models.language import (
    Cluster,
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
    present,
    receive,
    record,
    require,
)

Ballot = Annotated[int, Range(0, "ballots")]
Slot = Annotated[int, Range(1, "slots")]


class Value(Symbol, size="values"):
    pass


@record
class Vote:
    ballot: Ballot
    value: Value


@message
class Prepare:
    ballot: Ballot


@message
class Promise:
    ballot: Ballot
    votes: Map[Slot, Vote | None]


@message
class Accept:
    ballot: Ballot
    slot: Slot
    value: Value


@message
class Accepted:
    ballot: Ballot
    slot: Slot


class Acceptor(Process):
    promised: Ballot = durable(0)
    votes: Map[Slot, Vote | None] = durable(every(None))

    @receive
    def on_prepare(self, m: Prepare, sender: Ref[Leader]) -> None:
        if m.ballot > self.promised:
            self.promised = m.ballot
            self.send(sender, Promise(m.ballot, self.votes))

    @receive
    def on_accept(self, m: Accept, sender: Ref[Leader]) -> None:
        if m.ballot >= self.promised:
            self.promised = m.ballot
            self.votes[m.slot] = Vote(m.ballot, m.value)
            self.send(sender, Accepted(m.ballot, m.slot))


class Leader(Process):
    ballot: Ballot = durable(0)
    promises: set[Ref[Acceptor]] = durable(set())
    best: Map[Slot, Vote | None] = durable(every(None))
    acks: set[tuple[Slot, Ref[Acceptor]]] = durable(set())
    log: dict[Slot, Value] = durable({})

    @action
    def prepare(self) -> None:
        self.ballot += 1
        self.promises = set()
        self.acks = set()
        self.best = Map({slot: None for slot in self.best})
        self.broadcast(Prepare(self.ballot), to=Acceptor)

    @receive
    def on_promise(self, m: Promise, sender: Ref[Acceptor]) -> None:
        if m.ballot == self.ballot and not self.is_quorum(self.promises):
            self.promises.add(sender)
            self.best = Map({slot: later(vote, m.votes[slot]) for slot, vote in self.best.items()})

    @action
    def propose(self, slot: Slot, value: Value) -> None:
        require(self.is_quorum(self.promises))
        known = self.best[slot]
        require(known is None or known.value == value)
        self.best[slot] = Vote(self.ballot, value)
        self.broadcast(Accept(self.ballot, slot, value), to=Acceptor)

    @receive
    def on_accepted(self, m: Accepted, sender: Ref[Acceptor]) -> None:
        if m.ballot == self.ballot:
            self.acks.add((m.slot, sender))
            if self.is_quorum({a for a in self.members(Acceptor) if (m.slot, a) in self.acks}):
                self.log[m.slot] = present(self.best[m.slot]).value


def later(one: Vote | None, other: Vote | None) -> Vote | None:
    """Return the vote with the higher ballot."""
    if one is None or (other is not None and other.ballot > one.ballot):
        return other
    return one


class Slots(Protocol):
    leaders: Cluster[Leader] = cluster(2)
    acceptors: Cluster[Acceptor] = cluster(3)
    ballots: int = 2
    slots: int = 1
    values: int = 2
    network = MessageSet()

    @invariant
    def logs_agree(self) -> bool:
        """No two leaders have different values in one slot."""
        return all(
            b.log[slot] == value
            for a in self.leaders
            for b in self.leaders
            for slot, value in a.log.items()
            if slot in b.log
        )
