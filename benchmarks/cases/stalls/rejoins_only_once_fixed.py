"""The fix: only an outcome of the server's latest failure counts as an attempt."""

from __future__ import annotations

from quorate.models.language import Cluster, Ref, cluster

from .rejoins_only_once import Manager, Replication, Server


class ForgivingManager(Manager):
    def has_attempted(self, server: Ref[Server]) -> bool:
        return [f.rejoined for f in self.history if f.failed == server][-1]


class Fixed(Replication):
    managers: Cluster[ForgivingManager] = cluster(1)
