"""Slips in Kafka's Raft."""

from __future__ import annotations

from ..published.pull_raft import Fetch, PullRaft, Role, Server


class ChecksEpochOfLastEntry(PullRaft):
    """A leader checks the epoch of its last entry, instead of the epoch of the entry that it is about to commit."""

    def new_watermark(self, i: Server) -> int:
        best = 0
        for n in range(1, len(self.log[i]) + 1):
            if self.is_majority(frozenset(j for j in self.domain(Server) if j == i or self.copied[i][j] >= n)):
                best = n
        return best if best > 0 and self.last_epoch(i) == self.epoch[i] else self.watermark[i]


class CountsDivergedFetch(PullRaft):
    """A leader records a follower's progress before it checks whether the follower's log has diverged."""

    def on_fetch(self, m: Fetch) -> None:
        i = m.dest
        if self.role[i] is Role.LEADER and m.epoch == self.epoch[i]:
            self.copied |= {i: self.copied[i] | {m.source: self.confirmed_by(m)}}
        super().on_fetch(m)
