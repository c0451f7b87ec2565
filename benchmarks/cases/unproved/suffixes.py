"""A coordinator grants each term to one node, which sends the rest of its log from any position, counted from 1."""

from __future__ import annotations

from typing import Annotated

from quorate.models.language import (
    AtMost,
    Cluster,
    MessageSet,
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
)

Term = Annotated[int, Range(0, "terms")]
Index = Annotated[int, Range(1, "entries")]


class Value(Symbol, size="values"):
    pass


@record
class Entry:
    term: Term
    value: Value


Entries = Annotated[tuple[Entry, ...], AtMost("entries")]


@message
class Grant:
    term: Term


@message
class Suffix:
    term: Term
    first: Index
    previous_term: Term
    entries: Entries


class Coordinator(Process):
    term: Term = durable(0)

    @action
    def grant(self, node: Ref[Node]) -> None:
        self.term += 1
        self.send(node, Grant(self.term))


class Node(Process):
    term: Term = durable(0)
    is_primary: bool = durable(False)
    log: Entries = durable(())

    @receive
    def on_grant(self, m: Grant) -> None:
        if m.term > self.term:
            self.term = m.term
            self.is_primary = True

    @action
    def write(self, value: Value) -> None:
        require(self.is_primary)
        self.log += (Entry(self.term, value),)

    @action
    def replicate(self, first: Index) -> None:
        require(self.is_primary and first <= len(self.log))
        self.broadcast(Suffix(self.term, first, self.term_before(first), self.log[first - 1 :]))

    @receive
    def on_suffix(self, m: Suffix) -> None:
        if m.term >= self.term:
            self.term = m.term
            self.is_primary = False
            if m.first <= len(self.log) + 1 and self.term_before(m.first) == m.previous_term:
                self.log = self.log[: m.first - 1] + m.entries

    def term_before(self, index: Index) -> Term:
        return self.log[index - 2].term if index > 1 else 0


class Suffixes(Protocol):
    coordinators: Cluster[Coordinator] = cluster(1)
    nodes: Cluster[Node] = cluster(2)
    terms: int = 2
    entries: int = 2
    values: int = 2
    network = MessageSet()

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
