"""Raft with reads under a lease (Ongaro, "Consensus: Bridging Theory and Practice", 2014, section 6.4.1).

A follower that hears from a leader does not vote until its election timer expires. A leader acknowledged by a quorum
can therefore serve reads locally for about that long.

Clocks are not modelled: timers and leases can expire at any time. The assumption `leases_end_first` expresses bounded
clock drift. It excludes states in which a lease depends on an expired timer, so a late acknowledgement never counts.
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from ...invariants.reads import lease_excludes_others
from ..language import (
    Cluster,
    Figures,
    Invariants,
    Ref,
    Size,
    Sizes,
    StepInvariants,
    action,
    assume,
    cluster,
    durable,
    ghost,
    require,
    timer,
    volatile,
)
from ..language.protocol import ProcessesOf
from ._messages import RequestVote, Term
from .raft import Raft, Server
from .reads import Confirm, Confirmed, Read, ReadIndexRaft, ReadIndexServer


class LeaseServer(ReadIndexServer):
    """A server with leader stickiness that serves reads locally while it holds a lease."""

    # Durable, to model that a restarted server waits one election timeout before it votes or campaigns.
    leaders_heard: frozenset[Term] = durable(frozenset())
    lease: frozenset[Ref[Server]] = volatile(frozenset())
    # A change may make the server forget its leader early, as in a crash. Real time goes on.
    heard_in_real_time: frozenset[Term] = ghost(frozenset())

    def recognise_leader(self) -> None:
        """Recognise the leader and reset the election timer."""
        super().recognise_leader()
        self.leaders_heard |= {self.term}
        self.heard_in_real_time |= {self.term}

    @action
    @timer
    def timer_runs_out(self) -> None:
        """Let the minimum election timeout elapse without contact from a leader."""
        require(self.stands_by_leader())
        self.leaders_heard = frozenset()
        self.heard_in_real_time = frozenset()

    def stands_by_leader(self) -> bool:
        """Return whether this server has heard from a leader since its timer last ran out."""
        return len(self.leaders_heard) > 0

    def unexpired_terms(self) -> frozenset[Term]:
        """Return the terms of the leaders that it heard from less than an election timeout ago, in real time."""
        return self.leaders_heard | self.heard_in_real_time

    def timeout(self) -> None:
        """Start an election unless a leader is active."""
        require(not self.stands_by_leader())
        super().timeout()

    def on_request_vote(self, m: RequestVote, sender: Ref[Server]) -> None:
        """Handle a vote request unless a leader is active."""
        require(not self.stands_by_leader())
        super().on_request_vote(m, sender)

    @action
    def renew(self, voter: Ref[Server]) -> None:
        """Send a heartbeat to renew the lease."""
        require(self.leads() and voter != self.id)
        self.send(voter, Confirm(self.term, 0))

    def note_round(self, m: Confirmed, sender: Ref[Server]) -> None:
        """Count the follower towards the lease."""
        self.lease |= {sender}

    @action
    def lease_ends(self, voter: Ref[Server]) -> None:
        """Stop counting the follower towards the lease, before its timer can expire."""
        require(voter in self.lease)
        self.lease -= {voter}

    def read(self) -> None:
        """Serve a read locally under the lease."""
        require(self.has_lease() and self.knows_commit())
        self.asked += 1
        self.answer(frozenset({Read(self.asked, self.commit)}))

    def has_lease(self) -> bool:
        """Return whether this server is a leader with a lease from a quorum."""
        return self.leads() and self.is_quorum(self.lease | {self.id})

    def follow(self) -> None:
        """Become a follower, without a lease."""
        super().follow()
        self.lease = frozenset()


class LeaseRaft(ReadIndexRaft):
    """Raft whose leaders answer reads under a lease."""

    servers: Cluster[LeaseServer] = cluster(2)
    if TYPE_CHECKING:
        all_servers: ProcessesOf[LeaseServer]
    messages: int = 1
    # The lease replaces the heartbeat round for each read.
    invariants: Invariants = (*ReadIndexRaft.invariants, lease_excludes_others)
    step_invariants: StepInvariants = Raft.step_invariants
    sizes: Sizes = (
        Size(
            "small",
            {"servers": 3, "messages": 2},
            Figures(960_151, 4_148_350, 43),
            symmetric=Figures(160_072, 691_619, 43),
        ),
        Size(
            "medium",
            {"servers": 3, "messages": 2, "entries": 2, "requests": 2},
            Figures(8_478_565, 38_134_858, 53),
            symmetric=Figures(1_413_228, 6_356_504, 53),
        ),
        Size(
            "large",
            {"servers": 3, "messages": 2, "entries": 2, "requests": 2, "batch": 2, "crashes": 1},
            symmetric=Figures(7_854_969, 39_993_649, 54),
        ),
    )

    @assume
    def leases_end_first(self) -> bool:
        """A lease never depends on a follower whose election timer has expired."""
        return all(
            leader.term in self.all_servers[voter].unexpired_terms()
            for leader in self.all_servers
            for voter in leader.lease
        )
