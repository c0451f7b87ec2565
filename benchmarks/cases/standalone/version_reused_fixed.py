"""An update names the term of the version that it has seen."""

from quorate.models.language import Cluster, cluster

from .version_reused import Document, Index, Shard


class FixedShard(Shard):
    def matches(self, seen: Document) -> bool:
        return (seen.term, seen.version) == (self.document.term, self.document.version)


class Fixed(Index):
    shards: Cluster[FixedShard] = cluster(2)
