"""The fix: the source peer has caught up only at the PrepareMerge that this merge names."""

from __future__ import annotations

from quorate.models.language import Cluster, cluster

from .merge_wrong_prepare import Merge, Store


class ExactStore(Store):
    def has_caught_up(self) -> bool:
        return self.prepared_at == self.merge_at


class Fixed(Merge):
    stores: Cluster[ExactStore] = cluster(3)
