"""A recovery reads only the last fragment."""

from quorate.models.language import Cluster, cluster

from .fragment_out_of_order import Ledger, Reader


class FixedReader(Reader):
    def read(self, entry: int) -> None:
        super().read(max(entry, self.fragments[-1].first))


class Fixed(Ledger):
    readers: Cluster[FixedReader] = cluster(1)
