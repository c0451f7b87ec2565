"""A candidate does not record its vote for itself, and votes for another candidate in the same term.

vesoft-inc/nebula, pull request 3415: an omission after pre-vote was added.
"""

from __future__ import annotations

from quorate.models.raft.pre_vote import PreVoteServer


class KeepsNoOwnVote(PreVoteServer):
    """A server that counts its own vote but leaves `voted_for` unset."""

    def stand(self) -> None:
        super().stand()
        self.voted_for = None
