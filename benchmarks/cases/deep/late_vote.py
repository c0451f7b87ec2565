"""An election that keeps the last two bits of a term in a vote, so that a vote counts again four terms later."""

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
    invariant,
    message,
    receive,
    require,
)

Term = Annotated[int, Range(0, "terms")]


@message
class Ask:
    term: Term


@message
class Vote:
    bits: Annotated[int, Range(0, 3)]


class Node(Process):
    term: Term = durable(0)
    votes: set[Ref[Node]] = durable(set())
    leads: bool = durable(False)

    @action
    def stand(self) -> None:
        self.term += 1
        self.votes, self.leads = {self.id}, False
        self.broadcast(Ask(self.term))

    @receive
    def on_ask(self, m: Ask, sender: Ref[Node]) -> None:
        require(m.term > self.term)
        self.term, self.votes, self.leads = m.term, set(), False
        self.send(sender, Vote(m.term % 4))

    @receive
    def on_vote(self, m: Vote, sender: Ref[Node]) -> None:
        require(self.id in self.votes and m.bits == self.term % 4)
        self.votes.add(sender)
        self.leads = self.is_quorum(self.votes)


class Election(Protocol):
    nodes: Cluster[Node] = cluster(3)
    terms: int = 2
    network = Bag(copies=1)

    @invariant
    def one_leader(self) -> bool:
        return all(a.id == b.id or a.term != b.term for a in self.nodes for b in self.nodes if a.leads and b.leads)
