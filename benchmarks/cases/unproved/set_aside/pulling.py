"""Followers pull entries, and each request also tells the leader how much of its log they have."""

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
    commit: Index


@message
class Fetch:
    term: Term
    length: Index
    last_term: Term


class Node(Process):
    term: Term = durable(0)
    log: Annotated[list[Entry], AtMost("entries")] = durable([])
    commit: Index = volatile(0)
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
    def poll(self) -> None:
        require(self.role == "follower" and self.term > 0)
        self.broadcast(Fetch(self.term, len(self.log), self.term_before(len(self.log))))

    @receive
    def on_fetch(self, m: Fetch, sender: Ref[Node]) -> None:
        if self.role != "leader" or m.term != self.term:
            return
        index = 0
        if m.length <= len(self.log) and self.term_before(m.length) == m.last_term:
            index = m.length
        if m.last_term == self.term and self.is_quorum({self.id, sender}):
            self.commit = max(self.commit, m.length)
        if index < len(self.log):
            self.send(sender, Append(self.term, index, self.term_before(index), self.log[index], self.commit))

    @receive
    def on_append(self, m: Append) -> None:
        if m.term == self.term and m.index <= len(self.log) and self.term_before(m.index) == m.previous_term:
            if m.index == len(self.log) or self.log[m.index].term != m.entry.term:
                self.log = [*self.log[: m.index], m.entry]
            self.commit = max(self.commit, min(m.commit, m.index + 1))

    def term_before(self, index: Index) -> Term:
        return self.log[index - 1].term if index > 0 else 0


class Pulling(Protocol):
    nodes: Cluster[Node] = cluster(3)
    terms: int = 2
    entries: int = 1
    values: int = 2
    crashes: int = 0
    network = Bag(copies=1)
    faults = (Crash(times="crashes"),)

    @invariant
    def committed_prefixes_agree(self) -> bool:
        """Each node has the entries that it has committed, and no two have committed different ones."""
        return all(n.commit <= len(n.log) for n in self.nodes) and all(
            a.log[i] == b.log[i] for a in self.nodes for b in self.nodes for i in range(min(a.commit, b.commit))
        )
