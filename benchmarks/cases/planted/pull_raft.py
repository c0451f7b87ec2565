"""A bug in Kafka's Raft that needs three elections and two values."""

from __future__ import annotations

from ..published.pull_raft import AskVote, PullRaft


class VotesByLength(PullRaft):
    """A voter compares only the lengths of the logs, so an entry of an old epoch stands in for a committed one."""

    def is_fresh(self, m: AskVote) -> bool:
        return m.length >= len(self.log[m.dest])
