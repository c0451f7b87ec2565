"""The fix: while a change is under way, a master waits for the slaves of both the old and the new set."""

from __future__ import annotations

from quorate.models.language import Cluster, Ref, cluster

from .rocketmq_sync_state_set import Broker, RocketMq


class FixedBroker(Broker):
    """A broker that also waits for the slaves that it has asked to add."""

    def awaited(self) -> frozenset[Ref[Broker]]:
        return self.slaves if self.requested is None else self.slaves | self.requested


class Fixed(RocketMq):
    """The protocol with the fix."""

    brokers: Cluster[FixedBroker] = cluster(3)
