"""A new primary component needs a majority of the last one, and of every attempt since."""

from __future__ import annotations

from quorate.models.language import Cluster, cluster

from .quorum_of_uninstalled_view import Component, Galera, Node


class CautiousNode(Node):
    def predecessors(self) -> set[Component]:
        return self.candidates()


class Fixed(Galera):
    nodes: Cluster[CautiousNode] = cluster(3)
