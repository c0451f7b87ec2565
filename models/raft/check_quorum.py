"""Raft with CheckQuorum (Ongaro, "Consensus: Bridging Theory and Practice", 2014, sections 4.2.3 and 6.2).

A server ignores vote requests within the minimum election timeout of hearing from a leader, so a stale, partitioned or
removed server cannot disrupt the cluster. In turn, a leader steps down if no quorum responds within an election
timeout. The name CheckQuorum comes from etcd.

Clocks are not modelled. `hears_leader` stays true until the election timer expires, which can happen at any time.
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from ..language import (
    Cluster,
    Figures,
    Ref,
    Size,
    Sizes,
    action,
    cluster,
    design_rule,
    explanation,
    operator_action,
    require,
    step_invariant,
    timer,
    vacuous_unless,
    volatile,
)
from ..language.protocol import ProcessesOf
from ._messages import AppendReply, RequestVote
from .raft import Raft, Role, Server


class CheckQuorumServer(Server):
    """A server with leader stickiness that, as leader, steps down without an active quorum."""

    hears_leader: bool = volatile(False)
    heard_from: frozenset[Ref[Server]] = volatile(frozenset())

    def recognise_leader(self) -> None:
        """Recognise the leader and reset the election timer."""
        super().recognise_leader()
        self.hears_leader = True

    @action
    @timer
    def election_timer_expires(self) -> None:
        """Let the minimum election timeout elapse without contact from a leader."""
        require(self.hears_leader)
        self.hears_leader = False

    def timeout(self) -> None:
        """Start an election unless a leader is active."""
        require(not self.hears_leader)
        super().timeout()

    def on_request_vote(self, m: RequestVote, sender: Ref[Server]) -> None:
        """Handle a vote request, but ignore it and its term while a leader is active."""
        if not self.is_led():
            super().on_request_vote(m, sender)

    def is_led(self) -> bool:
        """Return whether this server is the leader or has recently heard from one."""
        return self.hears_leader or self.role is Role.LEADER

    def on_append_reply(self, m: AppendReply, sender: Ref[Server]) -> None:
        """Handle the reply and mark the follower as active."""
        super().on_append_reply(m, sender)
        if self.heeds(m.term):
            self.heard_from |= {sender}

    @action
    @operator_action
    def check_quorum(self) -> None:
        """Step down unless a quorum has responded since the last check."""
        require(self.role is Role.LEADER)
        if self.is_quorum(self.heard_from | {self.id}):
            self.heard_from = frozenset()
        else:
            self.follow()

    def follow(self) -> None:
        """Become a follower that has yet to hear from a leader."""
        self.hears_leader = False
        self.heard_from = frozenset()
        super().follow()


def _somebody_is_led(p: CheckQuorumRaft) -> bool:
    return any(server.hears_leader for server in p.all_servers)


class CheckQuorumRaft(Raft):
    """Raft with leader stickiness and CheckQuorum."""

    servers: Cluster[CheckQuorumServer] = cluster(2)
    if TYPE_CHECKING:
        all_servers: ProcessesOf[CheckQuorumServer]
    terms: int = 1

    sizes: Sizes = (
        Size(
            "small",
            {"servers": 3, "messages": 3},
            Figures(1_153_945, 6_332_416, 27),
            symmetric=Figures(192_379, 1_055_669, 27),
        ),
        Size("medium", {"servers": 3, "terms": 2, "messages": 3}, symmetric=Figures(7_712_532, 41_840_436, 45)),
    )

    @design_rule
    @step_invariant
    @vacuous_unless(_somebody_is_led)
    @explanation("{new} voted for {new.voted_for} although it had an active leader")
    def no_vote_while_led(self, after: CheckQuorumRaft) -> bool:
        """A leader, or a server with an active leader, grants no new vote.

        The dissertation, section 4.2.3: it neither updates its term nor grants its vote.
        """
        return all(
            new.voted_for == old.voted_for or new.voted_for is None
            for old, new in zip(self.all_servers, after.all_servers, strict=True)
            if old.is_led()
        )
