"""Incorrect toy versions of Paxos and Raft from introductory texts, run on several nodes.

The originals are single objects, which cannot disagree with themselves. Here each node has an instance and calls become
messages. Both fail through interleaving alone, without crashes or message loss.
"""

from __future__ import annotations

from typing import Annotated

from ..invariants import agreement, decisions_agree
from .language import (
    Bag,
    Cluster,
    Map,
    Process,
    Protocol,
    Range,
    Ref,
    action,
    cluster,
    durable,
    every,
    ghost,
    invariant,
    message,
    rank,
    receive,
    require,
    search_bound,
)

Number = Annotated[int, Range(1, "proposers")]
"""A proposed value. It is a number because the toy compares values as if they were ballots."""


@message
class Accept:
    """A request to accept a value."""

    value: Number


@message
class Ok:
    """The reply to a successful Accept."""

    value: Number


class ToyAcceptor(Process):
    """An acceptor without ballots or promises."""

    value: Number | None = durable(None)
    accepted: frozenset[Number] = ghost(frozenset())

    @receive
    def on_accept(self, m: Accept, sender: Ref[ToyProposer]) -> None:
        """Accept a value that is greater than the current one."""
        if self.value is None or m.value > self.value:
            self.value = m.value
            self.accepted |= {m.value}
            self.send(sender, Ok(m.value))


class ToyProposer(Process):
    """A proposer without a prepare phase."""

    proposed: bool = durable(False)
    oks: frozenset[Ref[ToyAcceptor]] = durable(frozenset())
    decided: Number | None = durable(None)

    @action
    def propose(self) -> None:
        """Propose a value to all acceptors, at most once."""
        require(not self.proposed)
        self.proposed = True
        self.broadcast(Accept(self.value()), to=ToyAcceptor)

    @receive
    def on_ok(self, m: Ok, sender: Ref[ToyAcceptor]) -> None:
        """Decide once a majority has accepted."""
        self.oks |= {sender}
        if 2 * len(self.oks) > len(self.members(ToyAcceptor)):
            self.decided = m.value

    def value(self) -> Number:
        """Return this proposer's fixed value."""
        return rank(self.id) + 1

    def decision(self) -> Number | None:
        """Return the value reported to the client, or None."""
        return self.decided


class ToyPaxos(Protocol):
    """An incorrect toy Paxos with only `propose` and `accept`."""

    acceptors: Cluster[ToyAcceptor] = cluster(3)
    proposers: Cluster[ToyProposer] = cluster(2)
    network = Bag()
    invariants = (agreement, decisions_agree)

    def chosen(self) -> frozenset[Number]:
        """Return the values that a majority of acceptors accepted at some time."""
        return frozenset(
            value
            for value in range(1, len(self.proposers) + 1)
            if 2 * sum(value in a.accepted for a in self.acceptors) > len(self.acceptors)
        )


Index = Annotated[int, Range(1, "entries")]
Value = Annotated[int, Range(1, "values")]


@message
class Commit:
    """The leader's announcement of the value at an index."""

    index: Index
    value: Value


class ToyNode(Process):
    """A node without terms or votes, which commits unilaterally as leader."""

    leader: Ref[ToyNode] | None = durable(None)
    suspects: frozenset[Ref[ToyNode]] = durable(frozenset())
    values: Map[Index, Value | None] = durable(every(None))
    acked: frozenset[tuple[Index, Value]] = ghost(frozenset())

    @action
    def elect(self, first: Ref[ToyNode]) -> None:
        """Choose the first unsuspected node as leader."""
        require(self.leader is None)
        trusted = self.members(ToyNode) - self.suspects
        require(first in trusted and all(rank(first) <= rank(n) for n in trusted))
        self.leader = first

    @action
    def suspect(self, other: Ref[ToyNode]) -> None:
        """Suspect another node of failure, possibly wrongly, as in a partition."""
        require(other != self.id and other not in self.suspects)
        self.suspects |= {other}
        if self.leader == other:
            self.leader = None

    @action
    def commit(self, index: Index, value: Value) -> None:
        """Write a value at an empty index, acknowledge it to the client and broadcast it."""
        require(self.leads() and self.values[index] is None)
        self.values |= {index: value}
        self.acked |= {(index, value)}
        self.broadcast(Commit(index, value))

    @receive
    def on_commit(self, m: Commit) -> None:
        """Store the value unconditionally."""
        self.values |= {m.index: m.value}

    def leads(self) -> bool:
        """Return whether this node acts as leader."""
        return self.leader == self.id


class ToyRaft(Protocol):
    """An incorrect toy Raft with only `elect` and `commit`."""

    nodes: Cluster[ToyNode] = cluster(3)
    network = Bag()
    entries: int = search_bound(1)
    values: int = search_bound(2)

    @invariant
    def one_leader(self) -> bool:
        """At most one node acts as leader."""
        return sum(n.leads() for n in self.nodes) <= 1

    @invariant
    def one_value_acknowledged(self) -> bool:
        """At most one value is acknowledged for each index."""
        acked = frozenset(entry for n in self.nodes for entry in n.acked)
        return all(v == w for i, v in acked for j, w in acked if i == j)

    @invariant
    def acknowledged_values_agree(self) -> bool:
        """No two nodes hold different values at an acknowledged index."""
        indexes = frozenset(i for n in self.nodes for i, _ in n.acked)
        return all(
            a.values[i] == b.values[i]
            for i in indexes
            for a in self.nodes
            for b in self.nodes
            if a.values[i] is not None and b.values[i] is not None
        )
