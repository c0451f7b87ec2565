"""The fix: a chain commits only if its three blocks are from consecutive views."""

from __future__ import annotations

from quorate.models.language import Cluster, cluster

from .hotstuff_commit_rule import Block, HotStuff, Replica, view_of


class FixedReplica(Replica):
    """A replica that also compares the views."""

    def is_direct_chain(self, first: Block, second: Block, third: Block) -> bool:
        return super().is_direct_chain(first, second, third) and view_of(third) == view_of(first) + 2


class Fixed(HotStuff):
    """The protocol with the fix."""

    replicas: Cluster[FixedReplica] = cluster(4)
