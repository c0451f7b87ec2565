"""After a failed write, the broker goes back to the sequence numbers in its ledger."""

from quorate.models.language import Cluster, cluster

from .retry_taken_for_duplicate import Broker, Producer, Topic


class FixedBroker(Broker):
    def fail_writes(self) -> None:
        super().fail_writes()
        for producer in self.members(Producer):
            self.pushed[producer] = max((item.sequence for item in self.ledger if item.producer == producer), default=0)


class Fixed(Topic):
    brokers: Cluster[FixedBroker] = cluster(1)
