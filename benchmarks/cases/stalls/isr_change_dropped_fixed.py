"""The fix: a new leader epoch leaves the queued change alone, so no other is queued until its answer has arrived."""

from __future__ import annotations

from quorate.models.language import Cluster, cluster

from .isr_change_dropped import Leader, LeaderAndIsr, Partition


class CarefulLeader(Leader):
    def on_leader_and_isr(self, m: LeaderAndIsr) -> None:
        if m.version > self.version:
            self.version, self.isr = m.version, m.isr
            self.changing = False


class Fixed(Partition):
    leaders: Cluster[CarefulLeader] = cluster(1)
