"""A slot moves between two nodes. Source: https://github.com/apache/kvrocks/issues/3147"""

from __future__ import annotations

from typing import Annotated, Literal

from quorate.invariants import ClientHistory, RecordedClient, linearizable
from quorate.models.language import (
    Bag,
    Cluster,
    Process,
    Range,
    Ref,
    Symbol,
    action,
    cluster,
    durable,
    initial,
    message,
    receive,
    require,
)

Move = Annotated[int, Range(0, "moves")]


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
class Moved:
    pass


@message
class Import:
    move: Move
    value: Value | None


@message
class Imported:
    move: Move


@message
class Finish:
    move: Move


@message
class Finished:
    move: Move


class Node(Process):
    state: Literal["absent", "owner", "sending", "finishing", "importing"] = durable("absent")
    value: Value | None = durable(None)
    move: Move = durable(0)

    @receive
    def on_put(self, m: Put, sender: Ref[Client]) -> None:
        if self.state == "owner":
            self.value = m.value
            self.send(sender, Reply(None))
        else:
            self.send(sender, Moved())

    @receive
    def on_get(self, m: Get, sender: Ref[Client]) -> None:
        if self.serves_reads():
            self.send(sender, Reply(self.value))
        else:
            self.send(sender, Moved())

    def serves_reads(self) -> bool:
        return self.state in ("owner", "sending")

    @action
    def migrate(self, to: Ref[Node]) -> None:
        require(self.state == "owner" and to != self.id)
        self.state = "sending"
        self.move += 1
        self.send(to, Import(self.move, self.value))

    @receive
    def on_import(self, m: Import, sender: Ref[Node]) -> None:
        if m.move > self.move:
            self.state = "importing"
            self.move = m.move
            self.value = m.value
            self.send(sender, Imported(m.move))

    @receive
    def on_imported(self, m: Imported, sender: Ref[Node]) -> None:
        if self.state == "sending" and m.move == self.move:
            self.state = "finishing"
            self.send(sender, Finish(m.move))

    @receive
    def on_finish(self, m: Finish, sender: Ref[Node]) -> None:
        if self.state == "importing" and m.move == self.move:
            self.state = "owner"
            self.send(sender, Finished(m.move))

    @receive
    def on_finished(self, m: Finished) -> None:
        if self.state == "finishing" and m.move == self.move:
            self.state = "absent"
            self.value = None

    @action
    def time_out(self) -> None:
        """Give up the migration, and keep the slot."""
        require(self.may_give_up())
        self.state = "owner"

    def may_give_up(self) -> bool:
        return self.state in ("sending", "finishing")


class Client(RecordedClient[Value]):
    is_waiting: bool = durable(False)

    @action
    def put(self, to: Ref[Node], value: Value) -> None:
        require(not self.is_waiting)
        self.is_waiting = True
        self.invoke("write", value)
        self.send(to, Put(value))

    @action
    def get(self, to: Ref[Node]) -> None:
        require(not self.is_waiting)
        self.is_waiting = True
        self.invoke("read")
        self.send(to, Get())

    @receive
    def on_reply(self, m: Reply) -> None:
        self.is_waiting = False
        self.respond(m.value)

    @receive
    def on_moved(self, m: Moved) -> None:
        self.is_waiting = False


class Slots(ClientHistory[Client]):
    nodes: Cluster[Node] = cluster(2)
    clients: Cluster[Client] = cluster(1)
    values: int = 2
    moves: int = 1
    operations: int = 2
    network = Bag()
    invariants = (linearizable,)

    @initial
    def start(self, owner: Ref[Node]) -> None:
        self.nodes[owner].state = "owner"
