"""A bug in etcd's Raft that needs more terms, and a message that waits while others pass."""

from __future__ import annotations

from ..published.etcd_raft import EtcdRaft, Vote


class CountsOldVotes(EtcdRaft):
    """A candidate counts a vote that was granted in an earlier term."""

    def on_vote(self, m: Vote) -> None:
        super().on_vote(m)
        if m.granted:
            self.votes[m.dest] |= {m.source}
