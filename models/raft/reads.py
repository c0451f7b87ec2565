"""Raft with linearizable reads that bypass the log (ReadIndex).

Ongaro, "Consensus: Bridging Theory and Practice", 2014, section 6.4. The leader records its commit index as the read
index and starts a heartbeat round. It answers once a quorum acknowledges the round, which shows that no later leader
had committed anything when the read was invoked.

These heartbeats are a separate message type that carries the read's number. An acknowledgement confirms that read and
all earlier ones. Entries are applied on commit, so reads never wait for the state machine.
"""

from __future__ import annotations

from typing import TYPE_CHECKING, Annotated

from ...invariants.reads import read_confirmed, read_covers_predecessors, read_current
from ..language import (
    Cluster,
    Figures,
    Invariants,
    Map,
    Range,
    Ref,
    Size,
    Sizes,
    StepInvariants,
    action,
    cluster,
    every,
    ghost,
    history,
    message,
    operator_action,
    receive,
    record,
    require,
    search_bound,
    volatile,
)
from ..language.protocol import ProcessesOf
from ._messages import Index, Term
from .raft import Raft, Server

Number = Annotated[int, Range(0, "reads + 1")]
"""A leader's read sequence number, starting at 1. The global `reads` bound prunes the one extra value."""


@record
class Read:
    """A read and its read index."""

    number: Number
    index: Index


@record
class Floor:
    """The highest index committed anywhere when a read was invoked."""

    server: Ref[Server]
    number: Number
    index: Index


@message
class Confirm:
    """A heartbeat that confirms leadership for the read identified by `context`."""

    term: Term
    context: Number


@message
class Confirmed:
    """The reply to Confirm, which acknowledges all rounds up to `context`."""

    term: Term
    context: Number


class ReadIndexServer(Server):
    """A server that confirms its leadership before answering a read."""

    asked: Number = volatile(0)
    reads: frozenset[Read] = volatile(frozenset())
    answered: frozenset[Read] = volatile(frozenset())
    acknowledged: Map[Ref[Server], Number] = volatile(every(0))

    @action
    @operator_action
    def read(self) -> None:
        """Record the read index and start a heartbeat round (steps 1 to 3)."""
        require(self.leads() and self.knows_commit())
        self.asked += 1
        read = Read(self.asked, self.commit)
        self.reads |= {read}
        self.broadcast(Confirm(self.term, self.context(read)))
        self.answer_confirmed()

    def context(self, read: Read) -> Number:
        """Return the token that identifies a read's heartbeat round. Later reads must have greater tokens."""
        return read.number

    def knows_commit(self) -> bool:
        """Return whether the leader has committed an entry of its term, so its commit index is current (step 1)."""
        return self.commit > 0 and self.term_at(self.commit) == self.term

    @receive
    def on_confirm(self, m: Confirm, sender: Ref[Server]) -> None:
        """Acknowledge the heartbeat, or reply with the current term if the sender's is stale."""
        self.observe(m.term)
        if self.obeys(m.term):
            self.recognise_leader()
            self.send(sender, Confirmed(self.term, m.context))
        else:
            self.send(sender, Confirmed(self.term, 0))

    @receive
    def on_confirmed(self, m: Confirmed, sender: Ref[Server]) -> None:
        """Handle a heartbeat acknowledgement."""
        self.observe(m.term)
        if self.heeds(m.term):
            self.note_round(m, sender)

    def note_round(self, m: Confirmed, sender: Ref[Server]) -> None:
        """Record the follower's latest acknowledged round and answer any confirmed reads."""
        self.acknowledged |= {sender: max(self.acknowledged[sender], m.context)}
        self.answer_confirmed()

    def answer_confirmed(self) -> None:
        """Answer every read that is confirmed (steps 4 and 5)."""
        self.answer(frozenset(read for read in self.reads if self.is_confirmed(read)))

    def is_confirmed(self, read: Read) -> bool:
        """Return whether a quorum has acknowledged a round that began no earlier than the read."""
        context = self.context(read)
        return self.is_quorum(frozenset(s for s in self.peers if self.acknowledged[s] >= context) | {self.id})

    def answer(self, reads: frozenset[Read]) -> None:
        """Complete the reads, each with the state at its read index."""
        self.reads -= reads
        self.answered |= reads

    def follow(self) -> None:
        """Become a follower, and leave the reads unanswered."""
        super().follow()
        self.asked = 0
        self.reads = frozenset()
        self.answered = frozenset()
        self.acknowledged = Map({server: 0 for server in self.members(Server)})


class ReadIndexRaft(Raft):
    """Raft with ReadIndex. Clients invoke at most `reads` reads."""

    servers: Cluster[ReadIndexServer] = cluster(2)
    if TYPE_CHECKING:
        all_servers: ProcessesOf[ReadIndexServer]
    reads: int = search_bound(1)
    sizes: Sizes = (
        Size(
            "small",
            {"servers": 3, "messages": 3},
            Figures(1_393_855, 5_298_607, 42),
            symmetric=Figures(232_326, 883_170, 42),
        ),
        Size(
            "medium",
            {"servers": 3, "messages": 3, "reads": 2, "crashes": 1},
            Figures(9_261_518, 40_061_848, 52),
            symmetric=Figures(1_543_737, 6_677_585, 52),
        ),
        Size(
            "large",
            {"servers": 3, "messages": 3, "reads": 2, "entries": 2, "requests": 2, "batch": 2},
            symmetric=Figures(7_119_841, 28_401_794, 55),
        ),
    )
    invariants: Invariants = (*Raft.invariants, read_current, read_covers_predecessors)
    step_invariants: StepInvariants = (*Raft.step_invariants, read_confirmed)

    invoked: Annotated[int, Range(0, "reads")] = ghost(0)
    floors: frozenset[Floor] = ghost(frozenset())

    @history
    def remember_reads(self, before: ReadIndexRaft) -> None:
        """Count reads and record the highest committed index at each invocation."""
        committed = max((committed.index for committed in before.committed), default=0)
        begun = frozenset(
            Floor(new.id, new.asked, committed)
            for old, new in zip(before.all_servers, self.all_servers, strict=True)
            if new.asked > old.asked
        )
        self.invoked += len(begun)
        self.floors = begun | frozenset(f for f in self.floors if f.number <= self.all_servers[f.server].asked)

    def appends_in_flight(self) -> frozenset[tuple[Term, Ref[Server], Ref[Server]]]:
        """Include the heartbeats that confirm reads."""
        heartbeats = frozenset((m.message.term, m.sender, m.to) for m in self.under_way(Confirm))
        return super().appends_in_flight() | heartbeats

    def has_valid_indices(self) -> bool:
        """Include the first committed entry. Later ones would need Leader Completeness."""
        return super().has_valid_indices() and all(s.last_index() > 0 for s in self.all_servers if s.commit > 0)

    def answers(self) -> frozenset[tuple[Ref[Server], Index, Index]]:
        """Return (server, required index, returned index) for each read answered by a current leader."""
        return frozenset(
            (floor.server, floor.index, read.index)
            for floor in self.floors
            for read in self.all_servers[floor.server].answered
            if read.number == floor.number
        )
