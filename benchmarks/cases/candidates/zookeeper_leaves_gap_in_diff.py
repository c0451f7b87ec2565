"""A lagging follower receives only the leader's in-memory transactions, which leaves a gap in its log.

Apache ZooKeeper, issue ZOOKEEPER-2418 (apache/zookeeper, pull request 972): the on-disk log, which should fill the gap,
may end before the in-memory transactions begin.
"""

from __future__ import annotations

from quorate.models.zab import Peer, Zxid
from quorate.models.zab.sync import Mode, Sync, Syncs, ZabSync


class LeavesGapInDiff(ZabSync):
    """Zab whose leader sends its in-memory transactions instead of a snapshot."""

    def difference(self, i: Peer, last: Zxid) -> Syncs:
        difference = super().difference(i, last)
        gap = len(difference) > 0 and difference[0].mode is Mode.SNAP
        return (Sync(Mode.DIFF, last, self.log[i][self.forgotten(i) :]),) if gap else difference
