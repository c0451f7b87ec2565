"""The published rule: the two blocks are of consecutive rounds."""

from __future__ import annotations

from quorate.models.language import Cluster, cluster

from .jolteon_any_two_chain import Block, Jolteon, Replica, round_of


class FixedReplica(Replica):
    def commits_parent(self, block: Block) -> bool:
        return round_of(block) - 1 in block


class Fixed(Jolteon):
    replicas: Cluster[FixedReplica] = cluster(4)
