"""An election in which a node grants each term once and keeps no record of its vote."""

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
    invariant,
    message,
    receive,
    require,
    volatile,
)

Term = Annotated[int, Range(0, "terms")]


@message
class Ask:
    term: Term


@message
class Vote:
    term: Term


class Node(Process):
    term: Term = durable(0)
    role: Literal["follower", "candidate", "leader"] = volatile("follower")
    votes: set[Ref[Node]] = volatile(set())

    @action
    def timeout(self) -> None:
        require(self.role != "leader")
        self.term += 1
        self.role = "candidate"
        self.votes = {self.id}
        self.broadcast(Ask(self.term))

    @receive
    def on_ask(self, m: Ask, sender: Ref[Node]) -> None:
        if m.term > self.term:
            self.term = m.term
            self.role = "follower"
            self.send(sender, Vote(m.term))

    @receive
    def on_vote(self, m: Vote, sender: Ref[Node]) -> None:
        if self.role == "candidate" and m.term == self.term:
            self.votes.add(sender)
            if self.is_quorum(self.votes):
                self.role = "leader"


class Terms(Protocol):
    nodes: Cluster[Node] = cluster(3)
    terms: int = 1
    crashes: int = 1
    network = Bag(copies=1)
    faults = (Crash(times="crashes"),)

    @invariant
    def one_leader(self) -> bool:
        leaders = [n for n in self.nodes if n.role == "leader"]
        return all(a.id == b.id or a.term != b.term for a in leaders for b in leaders)
