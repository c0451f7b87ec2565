"""An invalidation waits until the fetched value is in the cache."""

from quorate.models.language import Cluster, Ref, cluster, require

from .fetch_outlives_invalidation import Caches, Client, Invalidate, Server


class FixedClient(Client):
    def on_invalidate(self, m: Invalidate, sender: Ref[Server]) -> None:
        require(self.phase != "fetched" or self.key != m.key)
        super().on_invalidate(m, sender)


class Fixed(Caches):
    clients: Cluster[FixedClient] = cluster(2)
