"""A model whose network grows without bound."""

from __future__ import annotations

from quorate.models.language import (
    Bag,
    Cluster,
    Network,
    Process,
    Protocol,
    action,
    cluster,
    durable,
    invariant,
    message,
    receive,
    require,
)


@message
class Ask:
    pass


class Client(Process):
    """Sends repeatedly once it is awake."""

    awake: bool = durable(False)

    @action
    def wake(self) -> None:
        require(not self.awake)
        self.awake = True

    @action
    def ask(self) -> None:
        require(self.awake)
        self.broadcast(Ask())

    @receive
    def on_ask(self, m: Ask) -> None:
        pass


class Asking(Protocol):
    """Two clients, on a network without a bound."""

    clients: Cluster[Client] = cluster(2)
    network: Network = Bag()

    @invariant
    def two(self) -> bool:
        return len(self.clients) == 2
