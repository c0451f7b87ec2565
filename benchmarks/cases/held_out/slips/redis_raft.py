"""Slips in RedisRaft."""

from __future__ import annotations

from ...published.redis_raft import AppendEntries, RedisRaft, Server


class KeepsPreVotes(RedisRaft):
    """A new candidate does not clear its tally, so its pre-votes count as votes."""

    def become_candidate(self, i: Server) -> None:
        tally = self.votes[i]
        super().become_candidate(i)
        self.votes[i] = tally


class KeepsConflictingEntries(RedisRaft):
    """A follower skips each entry whose index it already has, without comparing the terms."""

    def merge(self, i: Server, m: AppendEntries) -> None:
        self.log[i] += m.entries[len(self.log[i]) - m.previous_index :]
