"""A client takes a new timestamp before it prewrites, and commits above it."""

from quorate.models.language import Cluster, cluster

from .causal_reverse import Client, Database, Now, Oracle, Prewrite, Tick


class FixedClient(Client):
    def prewrite(self) -> None:
        self.broadcast(Tick(), to=Oracle)

    def on_now(self, m: Now) -> None:
        if self.key is None:
            super().on_now(m)
        else:
            self.send(self.route[self.key], Prewrite(self.key, self.start, m.time + 1))


class Fixed(Database):
    clients: Cluster[FixedClient] = cluster(2)
