"""A faulty slot stays faulty until its prepare is repaired."""

from __future__ import annotations

from typing import Literal

from quorate.models.language import Cluster, cluster

from .nack_after_corruption import Replica, Vsr


class RememberingReplica(Replica):
    def carried(self, body: Literal["present", "absent", "faulty"]) -> Literal["present", "absent", "faulty"]:
        return body


class Fixed(Vsr):
    replicas: Cluster[RememberingReplica] = cluster(3)
