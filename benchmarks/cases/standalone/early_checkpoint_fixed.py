"""The feed believes an abort only after it has applied the leaseholder's log."""

from quorate.models.language import Cluster, cluster, require

from .early_checkpoint import Aborted, Feed, Replica


class FixedReplica(Replica):
    def on_aborted(self, m: Aborted) -> None:
        require(m.index <= self.applied)
        super().on_aborted(m)


class Fixed(Feed):
    replicas: Cluster[FixedReplica] = cluster(2)
