"""Raft whose leader sends any number of entries from an offset, or none as a heartbeat."""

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


Entries = Annotated[tuple[Entry, ...], AtMost("entries")]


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
    offset: Index
    previous_term: Term
    entries: Entries
    commit: Index


@message
class Stored:
    term: Term
    length: Index


class Node(Process):
    term: Term = durable(0)
    log: Entries = durable(())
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
        self.log += (Entry(self.term, value),)

    @action
    def replicate(self, offset: Index, end: Index) -> None:
        require(self.role == "leader" and offset <= end <= len(self.log))
        self.broadcast(Append(self.term, offset, self.term_before(offset), self.log[offset:end], self.commit))

    @receive
    def on_append(self, m: Append, sender: Ref[Node]) -> None:
        if m.term >= self.term:
            self.term = m.term
            self.role = "follower"
            if m.offset <= len(self.log) and self.term_before(m.offset) == m.previous_term:
                end = m.offset + len(m.entries)
                if end > len(self.log) or any(
                    self.log[m.offset + k].term != entry.term for k, entry in enumerate(m.entries)
                ):
                    self.log = self.log[: m.offset] + m.entries
                self.commit = max(self.commit, min(m.commit, end))
                self.send(sender, Stored(m.term, end))

    @receive
    def on_stored(self, m: Stored, sender: Ref[Node]) -> None:
        if self.role == "leader" and m.term == self.term:
            self.matched[sender] = max(self.matched[sender], m.length)
            holders = {n for n in self.members(Node) if n == self.id or self.matched[n] >= m.length}
            if self.is_quorum(holders) and self.term_before(m.length) == self.term:
                self.commit = max(self.commit, m.length)

    def term_before(self, index: Index) -> Term:
        return self.log[index - 1].term if index > 0 else 0


class Batches(Protocol):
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
