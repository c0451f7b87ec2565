"""The fix: a node stops tracking the replicated position once it knows that it must truncate."""

from __future__ import annotations

from quorate.models.language import Cluster, cluster

from .kurrentdb_pending_writes import KurrentDb, Node


class FixedNode(Node):
    """A node that completes no write on its way offline."""

    def is_subscribed(self) -> bool:
        return self.role == "replica"


class Fixed(KurrentDb):
    """The protocol with the fix."""

    nodes: Cluster[FixedNode] = cluster(3)
