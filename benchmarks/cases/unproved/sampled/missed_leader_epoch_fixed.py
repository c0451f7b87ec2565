"""Corrected: a follower skips the truncation only if it has missed no epoch."""

from __future__ import annotations

from quorate.models.kafka import Kafka, LeaderAndIsr
from quorate.models.language import Cluster, cluster

from .missed_leader_epoch import Node


class FixedNode(Node):
    def changes_nothing(self, m: LeaderAndIsr) -> bool:
        return m.leader == self.leader and m.epoch <= self.epoch + 1


class Fixed(Kafka):
    brokers: Cluster[FixedNode] = cluster(2)
