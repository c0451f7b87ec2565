"""The published rule: the three blocks are of consecutive rounds."""

from __future__ import annotations

from quorate.models.language import Cluster, cluster

from .diem_skipped_rounds import Diem, Replica, Round


class FixedReplica(Replica):
    def is_direct(self, first: Round, third: Round) -> bool:
        return third == first + 2


class Fixed(Diem):
    replicas: Cluster[FixedReplica] = cluster(4)
