"""Raft with a leader lease that has a duration (Ongaro, "Consensus: Bridging Theory and Practice", 2014, 6.4.1).

A follower that hears from a leader neither votes nor campaigns for `election_timeout`. Once a quorum acknowledges a
round of heartbeats, the leader serves reads locally for `lease_time`, counted from the start of that round. Unlike
`raft.lease`, this model assumes only a bound on clock drift.
"""

from __future__ import annotations

from typing import Annotated

from ...invariants.reads import lease_excludes_others
from ..language import (
    Clocks,
    Cluster,
    Faults,
    Figures,
    Invariants,
    Range,
    Ref,
    Size,
    Sizes,
    StepInvariants,
    Timer,
    action,
    cluster,
    operator_action,
    parameter,
    require,
    restart,
    volatile,
)
from ._messages import RequestVote
from .raft import Raft, Server
from .reads import Confirm, Confirmed, Read, ReadIndexRaft, ReadIndexServer


class TimedLeaseServer(ReadIndexServer):
    """A server with leader stickiness that serves reads locally until its lease expires."""

    election_timeout: int = parameter("election_timeout")
    lease_time: int = parameter("lease_time")
    promise: Timer | None = volatile(None)
    renewal: Timer | None = volatile(None)
    lease: Timer | None = volatile(None)
    round: Annotated[int, Range(0, "reads")] = volatile(0)
    backers: frozenset[Ref[Server]] = volatile(frozenset())

    def recognise_leader(self) -> None:
        """Recognise the leader, and promise to stand by it for an election timeout."""
        super().recognise_leader()
        self.promise = Timer(self.election_timeout)

    @restart
    def recover(self) -> None:
        """Keep the promise that the crash may have erased."""
        self.promise = Timer(self.election_timeout)

    def stands_by_leader(self) -> bool:
        """Return whether a leader may rely on this server for its lease."""
        return self.promise is not None

    def timeout(self) -> None:
        """Start an election unless a leader is active."""
        require(not self.stands_by_leader())
        super().timeout()

    def on_request_vote(self, m: RequestVote, sender: Ref[Server]) -> None:
        """Handle a vote request unless a leader is active."""
        require(not self.stands_by_leader())
        super().on_request_vote(m, sender)

    @action
    @operator_action
    def renew(self) -> None:
        """Start a round of heartbeats, and the timer that becomes the lease if it succeeds."""
        require(self.leads())
        self.round += 1
        self.backers = frozenset()
        self.renewal = Timer(self.lease_time)
        self.broadcast(Confirm(self.term, self.round))
        self.count_backers()

    def note_round(self, m: Confirmed, sender: Ref[Server]) -> None:
        """Count an acknowledgement of the current round."""
        if m.context == self.round and self.renewal is not None:
            self.backers |= {sender}
            self.count_backers()

    def count_backers(self) -> None:
        """End the round if a quorum has acknowledged it."""
        if self.is_quorum(self.backers | {self.id}):
            self.extend_lease()
            self.renewal, self.backers = None, frozenset()

    def extend_lease(self) -> None:
        """Take the deadline that was set before any follower could make its promise."""
        self.lease = self.renewal

    def read(self) -> None:
        """Serve a read locally under the lease."""
        require(self.has_lease() and self.knows_commit())
        self.asked += 1
        self.answer(frozenset({Read(self.asked, self.commit)}))

    def has_lease(self) -> bool:
        """Return whether this server may serve reads."""
        return self.lease is not None

    def follow(self) -> None:
        """Become a follower, without a lease."""
        super().follow()
        self.round, self.backers = 0, frozenset()
        self.renewal, self.lease = None, None


class TimedLeaseRaft(ReadIndexRaft):
    """Raft whose leaders answer reads under a lease with a duration."""

    servers: Cluster[TimedLeaseServer] = cluster(2)
    election_timeout: int = 10
    lease_time: int = 9
    drift: int = 10

    faults: Faults = (*Raft.faults, Clocks(drift="drift"))
    invariants: Invariants = (*ReadIndexRaft.invariants, lease_excludes_others)
    step_invariants: StepInvariants = Raft.step_invariants
    sizes: Sizes = (
        Size("small", {"servers": 3}, symmetric=Figures(102_465, 418_365, 48)),
        Size("medium", {"servers": 3, "crashes": 1}, symmetric=Figures(457_044, 2_094_510, 49)),
    )
