"""One read/write register, checked by the bundled `linearizable` and against a sequential object."""

from __future__ import annotations

from quorate.invariants import (
    ClientHistory,
    ClientOf,
    RecordedClient,
    linearizable,
)
from quorate.models.language import (
    Cluster,
    Fifo,
    Process,
    Ref,
    Symbol,
    action,
    cluster,
    durable,
    message,
    receive,
    require,
)


class Value(Symbol, size="values"):
    pass


@message
class Put:
    value: Value


@message
class Get:
    pass


@message
class Reply:
    value: Value | None


class Register:
    value: Value | None = None

    def put(self, m: Put) -> Reply:
        self.value = m.value
        return Reply(None)

    def get(self, m: Get) -> Reply:
        return Reply(self.value)


class Server(Process):
    value: Value | None = durable(None)

    @receive
    def on_request(self, m: Put | Get, sender: Ref[Caller]) -> None:
        if isinstance(m, Put):
            self.value = m.value
        self.send(sender, Reply(None if isinstance(m, Put) else self.value))


class Caller(Process):
    is_waiting: bool = durable(False)

    def call(self, m: Put | Get) -> None:
        require(not self.is_waiting)
        self.is_waiting = True
        self.broadcast(m, to=Server)


class BundledClient(Caller, RecordedClient[Value]):
    @action
    def begin(self, m: Put | Get) -> None:
        self.call(m)
        if isinstance(m, Put):
            self.invoke("write", m.value)
        else:
            self.invoke("read")

    @receive
    def on_reply(self, m: Reply) -> None:
        self.is_waiting = False
        self.respond(m.value)


class ObjectClient(Caller, ClientOf[Register]):
    @action
    def begin(self, m: Put | Get) -> None:
        self.call(m)
        self.invoke(m)

    @receive
    def on_reply(self, m: Reply) -> None:
        self.is_waiting = False
        self.respond(m)


class Bundled(ClientHistory[BundledClient]):
    servers: Cluster[Server] = cluster(1)
    clients: Cluster[BundledClient] = cluster(3)
    values: int = 2
    network = Fifo()
    invariants = (linearizable,)


class General(ClientHistory[ObjectClient]):
    servers: Cluster[Server] = cluster(1)
    clients: Cluster[ObjectClient] = cluster(3)
    values: int = 2
    network = Fifo()
    invariants = (linearizable,)
