"""The fix: a local checkpoint advances only when the operations are on disk."""

from __future__ import annotations

from quorate.models.language import Cluster, cluster

from .elasticsearch_checkpoints import Copy, Elasticsearch


class FixedCopy(Copy):
    """A copy that reports what it has persisted."""

    def local_checkpoint(self) -> int:
        return self.persisted


class Fixed(Elasticsearch):
    """The protocol with the fix."""

    copies: Cluster[FixedCopy] = cluster(3)
