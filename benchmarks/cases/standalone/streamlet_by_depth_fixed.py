"""The published rule: a block is final if it is the middle one of three adjacent blocks of consecutive epochs."""

from __future__ import annotations

from quorate.models.language import Cluster, cluster

from .streamlet_by_depth import Chain, Node, Streamlet, last_epoch, without_last


class FixedNode(Node):
    def finalize(self, chain: Chain) -> None:
        epoch = last_epoch(chain)
        if epoch - 1 in chain and epoch - 2 in chain:
            self.final = without_last(chain)


class Fixed(Streamlet):
    nodes: Cluster[FixedNode] = cluster(4)
