"""A restarted server resets its commit index below its snapshot, until the leader updates it.

sofastack/sofa-jraft, issue 1092: reported as an inconsistency. It is safe, because a JRaft leader counts replicas only
for entries of its own term, and never looks up an entry that its snapshot covers.
"""

from __future__ import annotations

from quorate.models.raft import Index
from quorate.models.raft.compaction import CompactingServer


class ForgetsCommitOfSnapshot(CompactingServer):
    """A server whose commit index is 0 after a crash."""

    def recover(self) -> None:
        self.commit = 0

    def apply_up_to(self, index: Index) -> None:
        # JRaft loads the snapshot when it starts, but `applied_once` allows no applied index above the commit index.
        if self.last_applied < self.snapshot:
            self.load_snapshot()
        super().apply_up_to(index)

    def is_replicated(self, index: Index) -> bool:
        return index > self.snapshot and super().is_replicated(index)
