"""A slip in Kafka's Raft."""

from __future__ import annotations

from ...published.pull_raft import Fetch, PullRaft


class AcceptsUnknownEpoch(PullRaft):
    """A leader checks only the offset of a fetch, and not that its own log has the follower's last epoch."""

    def continues_log(self, m: Fetch) -> bool:
        end, _ = self.end_of_epoch(m.dest, m.last_epoch)
        return m.length <= end
