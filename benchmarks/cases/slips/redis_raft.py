"""A slip in RedisRaft."""

from __future__ import annotations

from quorate.models.language import require

from ..published.redis_raft import AppendEntries, RedisRaft, Server


class AppendClearsVote(RedisRaft):
    """A server treats an append of its own term like one of a later term, and so forgets its vote."""

    def on_append_entries(self, i: Server, j: Server) -> None:
        require(len(self.wire[j][i]) > 0)
        m = self.wire[j][i][0]
        if isinstance(m, AppendEntries) and m.term == self.term[i]:
            self.become_follower(i, m.term)
        super().on_append_entries(i, j)
