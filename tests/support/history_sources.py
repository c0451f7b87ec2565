"""The sources of models with client histories."""

STORE = """\
from __future__ import annotations
from typing import Annotated
from quorate.invariants import *
from quorate.models.language import *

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

@message
class Refusal:
    pass

class Cell:
    value: Value | None = None

    def put(self, m: Put) -> Reply:
        self.value = m.value
        return Reply(None)

    def get(self, m: Get) -> Reply:
        return Reply(self.value)

class Server(Process):
    value: Value | None = durable(None)

    @receive
    def on_put(self, m: Put, sender: Ref[Client]) -> None:
        self.value = m.value
        self.send(sender, Reply(None))

    @receive
    def on_get(self, m: Get, sender: Ref[Client]) -> None:
        self.send(sender, Reply(self.value))

class Client(ClientOf[Cell]):
    is_waiting: bool = durable(False)
    is_gone: bool = durable(False)

    @action
    def begin(self, m: Put | Get) -> None:
        require(not self.is_waiting)
        self.is_waiting = True
        self.invoke(m)
        self.broadcast(m, to=Server)

    @receive
    def on_reply(self, m: Reply | Refusal) -> None:
        require(not self.is_gone)
        self.is_waiting = False
        if isinstance(m, Refusal):
            self.fail()
        else:
            self.respond(m)

class Store(ClientHistory[Client]):
    servers: Cluster[Server] = cluster(1)
    clients: Cluster[Client] = cluster(2)
    values: int = 2
    operations: int = 3
    network = Fifo()
    invariants = (linearizable,)

    @fits
    def has_one_server(self) -> bool:
        return len(self.servers) == 1
"""
TWO_LISTS = (
    "\n    def put(self, m: Put) -> Reply:",
    """\
    old: list[Value] = []
    new: list[Value] = []

    def put(self, m: Put) -> Reply:
        self.new.append(m.value)
        pass  # put""",
)
