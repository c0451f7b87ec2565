"""A lock needs grants from more than half of the servers."""

from __future__ import annotations

from quorate.models.language import (
    Cluster,
    MessageSet,
    Process,
    Protocol,
    Ref,
    action,
    cluster,
    durable,
    heard,
    invariant,
    message,
    require,
)


@message
class Grant:
    pass


class Server(Process):
    has_granted: bool = durable(False)

    @action
    def grant(self, client: Ref[Client]) -> None:
        require(not self.has_granted)
        self.has_granted = True
        self.send(client, Grant())


class Client(Process):
    holds: bool = durable(False)

    @action
    def acquire(self) -> None:
        servers = len(self.members(Server))
        needed = servers // 2 + 1
        assert needed + needed > servers
        require(len(heard(self, Grant())) >= needed)
        self.holds = True


class QuorumLock(Protocol):
    servers: Cluster[Server] = cluster(3)
    clients: Cluster[Client] = cluster(2)
    network = MessageSet()

    @invariant
    def is_exclusive(self) -> bool:
        return sum(client.holds for client in self.clients) <= 1
