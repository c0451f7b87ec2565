"""Raft with a commit index, and one entry per message."""

from __future__ import annotations

from typing import Annotated, Literal

from quorate.models.language import (
    AtMost,
    Bag,
    Cluster,
    Crash,
    Map,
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
class Stored:
    term: Term
    length: Index


class Node(Process):
    term: Term = durable(0)
    log: Annotated[list[Entry], AtMost("entries")] = durable([])
    commit: Index = volatile(0)
    role: Literal["follower", "candidate", "leader"] = volatile("follower")
    votes: set[Ref[Node]] = volatile(set())
    matched: Map[Ref[Node], Index] = volatile(every(0))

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
                self.matched = Map({n: 0 for n in self.members(Node)})

    @action
    def write(self, value: Value) -> None:
        require(self.role == "leader")
        self.log.append(Entry(self.term, value))

    @action
    def replicate(self, index: Index) -> None:
        require(self.role == "leader" and index < len(self.log))
        self.broadcast(Append(self.term, index, self.term_before(index), self.log[index], self.commit))

    @receive
    def on_append(self, m: Append, sender: Ref[Node]) -> None:
        if m.term >= self.term:
            self.term = m.term
            self.role = "follower"
            if m.index <= len(self.log) and self.term_before(m.index) == m.previous_term:
                if m.index == len(self.log) or self.log[m.index].term != m.entry.term:
                    self.log = [*self.log[: m.index], m.entry]
                self.commit = max(self.commit, min(m.commit, m.index + 1))
                self.send(sender, Stored(m.term, m.index + 1))

    @receive
    def on_stored(self, m: Stored, sender: Ref[Node]) -> None:
        if self.role == "leader" and m.term == self.term:
            self.matched[sender] = max(self.matched[sender], m.length)
            holders = {n for n in self.members(Node) if n == self.id or self.matched[n] >= m.length}
            if self.is_quorum(holders) and self.term_before(m.length) == self.term:
                self.commit = max(self.commit, m.length)

    def term_before(self, index: Index) -> Term:
        return self.log[index - 1].term if index > 0 else 0


class TextbookCommit(Protocol):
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
