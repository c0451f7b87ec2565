"""The source keeps the slot only if it has not told the target to take over."""

from quorate.models.language import Cluster, cluster

from .slot_has_two_owners import Node, Slots


class FixedNode(Node):
    def may_give_up(self) -> bool:
        return self.state == "sending"


class Fixed(Slots):
    nodes: Cluster[FixedNode] = cluster(2)
