"""A follower installs a snapshot older than its state machine, which rolls the state back.

databendlabs/openraft, pull request 543.
"""

from __future__ import annotations

from quorate.models.raft.compaction import CompactingServer, InstallSnapshot


class InstallsOlderSnapshot(CompactingServer):
    """A server that treats every snapshot as the latest state."""

    def install(self, m: InstallSnapshot) -> None:
        super().install(m)
        self.commit = self.snapshot
