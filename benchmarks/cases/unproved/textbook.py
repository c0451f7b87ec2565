"""Raft's elections and log replication, one entry per message, without commits."""

from __future__ import annotations

from typing import Annotated, Literal

from quorate.models.language import (
    AtMost,
    Bag,
    Cluster,
    Crash,
    Process,
    Protocol,
    Range,
    Ref,
    Symbol,
    action,
    cluster,
    durable,
    invariant,
    message,
    receive,
    record,
    require,
    volatile,
)

Term = Annotated[int, Range(0, "terms")]
Index = Annotated[int, Range(0, "entries")]


class Value(Symbol, size="values"):
    pass


@record
class Entry:
    term: Term
    value: Value


@message
class Ask:
    term: Term
    last_term: Term
    length: Index


@message
class Vote:
    term: Term


@message
class Append:
    term: Term
    index: Index
    previous_term: Term
    entry: Entry


class Node(Process):
    term: Term = durable(0)
    log: Annotated[list[Entry], AtMost("entries")] = durable([])
    role: Literal["follower", "candidate", "leader"] = volatile("follower")
    votes: set[Ref[Node]] = volatile(set())

    @action
    def timeout(self) -> None:
        require(self.role != "leader")
        self.term += 1
        self.role = "candidate"
        self.votes = {self.id}
        self.broadcast(Ask(self.term, self.term_before(len(self.log)), len(self.log)))

    @receive
    def on_ask(self, m: Ask, sender: Ref[Node]) -> None:
        if m.term > self.term:
            self.term = m.term
            self.role = "follower"
            if (m.last_term, m.length) >= (self.term_before(len(self.log)), len(self.log)):
                self.send(sender, Vote(m.term))

    @receive
    def on_vote(self, m: Vote, sender: Ref[Node]) -> None:
        if self.role == "candidate" and m.term == self.term:
            self.votes.add(sender)
            if self.is_quorum(self.votes):
                self.role = "leader"

    @action
    def write(self, value: Value) -> None:
        require(self.role == "leader")
        self.log.append(Entry(self.term, value))

    @action
    def replicate(self, index: Index) -> None:
        require(self.role == "leader" and index < len(self.log))
        self.broadcast(Append(self.term, index, self.term_before(index), self.log[index]))

    @receive
    def on_append(self, m: Append) -> None:
        if m.term >= self.term:
            self.term = m.term
            self.role = "follower"
            if m.index > len(self.log) or self.term_before(m.index) != m.previous_term:
                return
            if m.index == len(self.log) or self.log[m.index].term != m.entry.term:
                self.log = [*self.log[: m.index], m.entry]

    def term_before(self, index: Index) -> Term:
        return self.log[index - 1].term if index > 0 else 0


class Textbook(Protocol):
    nodes: Cluster[Node] = cluster(3)
    terms: int = 2
    entries: int = 2
    values: int = 2
    crashes: int = 0
    network = Bag(copies=1)
    faults = (Crash(times="crashes"),)

    @invariant
    def log_matching(self) -> bool:
        """Two logs with an entry of one term at one position are equal up to there."""
        return all(
            a.log[j] == b.log[j]
            for a in self.nodes
            for b in self.nodes
            for i in range(min(len(a.log), len(b.log)))
            if a.log[i].term == b.log[i].term
            for j in range(i + 1)
        )
