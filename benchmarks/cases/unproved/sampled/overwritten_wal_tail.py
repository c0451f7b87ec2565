"""Bug: a safekeeper overwrites a stale tail record by record, so a half-overwritten WAL can be recovered and committed.

https://github.com/neondatabase/neon/issues/296
"""

from __future__ import annotations

from typing import Annotated, Literal

from quorate.models.language import (
    AtMost,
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
    explanation,
    ghost,
    invariant,
    message,
    receive,
    require,
    volatile,
)

Term = Annotated[int, Range(0, "terms")]
Lsn = Annotated[int, Range(0, "records")]
Wal = Annotated[list[Term], AtMost("records")]  # a record is the term that wrote it


@message
class VoteRequest:
    term: Term


@message
class Vote:
    term: Term
    epoch: Term
    wal: Wal


@message
class Append:
    term: Term
    recovered: Lsn
    lsn: Lsn
    record: Term


@message
class Flushed:
    term: Term
    epoch: Term
    lsn: Lsn


class Safekeeper(Process):
    term: Term = durable(0)
    epoch: Term = durable(0)
    wal: Wal = durable([])
    streamed: Lsn = durable(0)  # how far the proposer of this term has got

    def observe(self, term: int) -> None:
        if term > self.term:
            self.term = term
            self.streamed = 0

    @receive
    def on_vote_request(self, m: VoteRequest, sender: Ref[Proposer]) -> None:
        if m.term > self.term:
            self.observe(m.term)
            self.send(sender, Vote(m.term, self.epoch, self.wal.copy()))

    @receive
    def on_append(self, m: Append, sender: Ref[Proposer]) -> None:
        self.observe(m.term)
        if m.term == self.term and m.lsn == self.streamed + 1:
            self.store(m)
            self.streamed = m.lsn
            self.send(sender, Flushed(self.term, self.epoch, m.lsn))

    def store(self, m: Append) -> None:
        if m.lsn <= len(self.wal):
            self.wal[m.lsn - 1] = m.record
        else:
            self.wal.append(m.record)
        if m.lsn > m.recovered and m.lsn == len(self.wal):
            self.epoch = m.term


class Proposer(Process):
    term: Term = durable(0)
    role: Literal["idle", "candidate", "leader"] = volatile("idle")
    votes: set[Ref[Safekeeper]] = volatile(set())
    donor_epoch: Term = volatile(0)
    recovered: Lsn = volatile(0)
    wal: Wal = volatile([])
    flushed: Map[Ref[Safekeeper], Lsn] = volatile(every(0))
    durable_to: Map[Ref[Safekeeper], Lsn] = volatile(every(0))  # the same, once the safekeeper is in this epoch
    committed: Wal = ghost([])

    def is_quorum(self, members: set[Ref[Safekeeper]]) -> bool:
        return 2 * len(members) > len(self.members(Safekeeper))

    @action
    def start(self, term: Term) -> None:
        require(term > self.term)
        self.term = term
        self.role = "candidate"
        self.votes = set()
        self.donor_epoch = 0
        self.recovered = 0
        self.wal = []
        self.flushed = Map({s: 0 for s in self.members(Safekeeper)})
        self.durable_to = Map({s: 0 for s in self.members(Safekeeper)})
        self.broadcast(VoteRequest(term), to=Safekeeper)

    @receive
    def on_vote(self, m: Vote, sender: Ref[Safekeeper]) -> None:
        if self.role != "candidate" or m.term != self.term:
            return
        if (m.epoch, len(m.wal)) > (self.donor_epoch, len(self.wal)):
            self.donor_epoch = m.epoch
            self.wal = m.wal.copy()
        self.votes.add(sender)
        if self.is_quorum(self.votes):
            self.role = "leader"
            self.recovered = len(self.wal)
            self.votes = set()

    @action
    def write(self) -> None:
        require(self.role == "leader")
        self.wal.append(self.term)

    @action
    def stream(self, to: Ref[Safekeeper]) -> None:
        lsn = self.flushed[to] + 1
        require(self.role == "leader" and lsn <= len(self.wal))
        self.send(to, Append(self.term, self.recovered, lsn, self.wal[lsn - 1]))

    @receive
    def on_flushed(self, m: Flushed, sender: Ref[Safekeeper]) -> None:
        if self.role != "leader" or m.term != self.term or m.lsn <= self.flushed[sender]:
            return
        self.flushed |= {sender: m.lsn}
        if m.epoch == self.term:
            self.durable_to |= {sender: m.lsn}
            holders = {s for s in self.members(Safekeeper) if self.durable_to[s] >= m.lsn}
            if self.is_quorum(holders) and m.lsn > len(self.committed):
                self.committed = self.wal[: m.lsn]


class Safekeepers(Protocol):
    safekeepers: Cluster[Safekeeper] = cluster(3)
    proposers: Cluster[Proposer] = cluster(2)
    terms: int = 2
    records: int = 2
    network = Bag(copies=1)

    @invariant
    @explanation("{a} committed {a.committed} and {b} committed {b.committed}")
    def commits_agree(self) -> bool:
        """Of two committed WALs, one is a prefix of the other."""
        return all(
            x == y
            for a in self.proposers
            for b in self.proposers
            for x, y in zip(a.committed, b.committed, strict=False)
        )

    @invariant
    @explanation("{p} committed {p.committed}")
    def commits_are_histories(self) -> bool:
        """A committed record never follows one that was written after it."""
        return all(p.committed[i - 1] <= p.committed[i] for p in self.proposers for i in range(1, len(p.committed)))
