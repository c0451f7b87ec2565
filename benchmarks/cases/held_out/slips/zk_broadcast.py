"""Slips in ZooKeeper's atomic broadcast."""

from __future__ import annotations

from ...published.zk_broadcast import Broadcast, Phase, Server


class KeepsOldCurrentEpoch(Broadcast):
    """A follower adopts a new leader's history without updating its current epoch."""

    def on_new_leader(self, i: Server, j: Server) -> None:
        current = self.current[i]
        super().on_new_leader(i, j)
        self.current[i] = current


class SetsCurrentEpochEarly(Broadcast):
    """A follower updates its current epoch as soon as it has acknowledged the epoch, before it has the history."""

    def on_new_epoch(self, i: Server, j: Server) -> None:
        super().on_new_epoch(i, j)
        if self.phase[i] is Phase.SYNCHRONIZATION:
            self.current[i] = self.accepted[i]
