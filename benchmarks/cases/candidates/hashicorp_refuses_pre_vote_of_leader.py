"""A server that has voted in its term rejects every pre-vote, even from the leader it voted for. This is safe.

hashicorp/raft, issue 606: a leader that had stepped down was not re-elected.
"""

from __future__ import annotations

from quorate.models.raft.pre_vote import PreVote, PreVoteServer


class RefusesPreVoteOfLeader(PreVoteServer):
    """A server that grants a pre-vote only if it has not voted in the current term."""

    def would_vote(self, m: PreVote) -> bool:
        return self.voted_for is None and super().would_vote(m)
