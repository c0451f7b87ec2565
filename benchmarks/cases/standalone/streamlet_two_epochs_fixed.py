"""The published rule: the parent of a final block is of the epoch before it, too."""

from __future__ import annotations

from quorate.models.language import Cluster, cluster

from .streamlet_two_epochs import Chain, Node, Streamlet, last_epoch


class FixedNode(Node):
    def finalizes(self, chain: Chain) -> bool:
        return super().finalizes(chain) and last_epoch(chain) - 2 in chain


class Fixed(Streamlet):
    nodes: Cluster[FixedNode] = cluster(4)
