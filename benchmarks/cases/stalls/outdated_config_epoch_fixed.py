"""Corrected: a voter that refuses tells the replica the newer config epoch."""

from __future__ import annotations

from quorate.models.language import Cluster, Ref, cluster

from .outdated_config_epoch import Claim, Replica, Shard, Voter


class FixedVoter(Voter):
    def refuse(self, replica: Ref[Replica]) -> None:
        self.send(replica, Claim(self.slot_epoch))


class Fixed(Shard):
    voters: Cluster[FixedVoter] = cluster(2)
