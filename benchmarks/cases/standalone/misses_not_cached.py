"""The same race in a cache that keeps only keys with a value, so it takes four operations."""

from quorate.models.language import Cluster, cluster, present

from .fetch_outlives_invalidation import Caches, Client


class ValuesOnly(Client):
    def store(self) -> None:
        key, value = present(self.key), self.fetched
        super().store()
        if value is None:
            del self.cache[key]


class Values(Caches):
    clients: Cluster[ValuesOnly] = cluster(2)
