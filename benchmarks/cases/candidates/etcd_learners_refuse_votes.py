"""A server that is unaware of its membership refuses to vote. This can block elections, but is safe.

etcd-io/etcd, pull request 10998: learners did not know that they had been promoted.
"""

from __future__ import annotations

from quorate.models.language import Ref, require
from quorate.models.raft import RequestVote, Server
from quorate.models.raft.membership import MembershipServer


class LearnersRefuseVotes(MembershipServer):
    """A server that votes only if it knows that it is a member."""

    def on_request_vote(self, m: RequestVote, sender: Ref[Server]) -> None:
        require(self.is_member())
        super().on_request_vote(m, sender)
