"""Near caches that a server invalidates. Source: https://github.com/diennea/blazingcache/issues/120"""

from __future__ import annotations

from typing import Literal

from quorate.invariants import ClientHistory, RecordedClient, linearizable
from quorate.models.language import (
    Cluster,
    Fifo,
    Map,
    Process,
    Ref,
    Symbol,
    action,
    cluster,
    durable,
    every,
    message,
    present,
    receive,
    require,
)

Key = Literal["x", "y"]


class Value(Symbol, size="values"):
    pass


@message
class Put:
    key: Key
    value: Value


@message
class Stored:
    pass


@message
class Fetch:
    key: Key


@message
class Fetched:
    value: Value | None


@message
class Invalidate:
    key: Key


@message
class Invalidated:
    pass


class Server(Process):
    data: dict[Key, Value] = durable({})
    holders: Map[Key, set[Ref[Client]]] = durable(every(set()))
    writer: Ref[Client] | None = durable(None)
    waiting_for: set[Ref[Client]] = durable(set())

    @receive
    def on_fetch(self, m: Fetch, sender: Ref[Client]) -> None:
        require(self.writer is None)
        self.holders[m.key].add(sender)
        self.send(sender, Fetched(self.data.get(m.key)))

    @receive
    def on_put(self, m: Put, sender: Ref[Client]) -> None:
        require(self.writer is None)
        self.data[m.key] = m.value
        self.writer = sender
        self.waiting_for = self.holders[m.key] - {sender}
        self.holders[m.key].clear()
        for holder in self.waiting_for:
            self.send(holder, Invalidate(m.key))
        self.acknowledge()

    @receive
    def on_invalidated(self, m: Invalidated, sender: Ref[Client]) -> None:
        self.waiting_for.remove(sender)
        self.acknowledge()

    def acknowledge(self) -> None:
        if not self.waiting_for:
            self.send(present(self.writer), Stored())
            self.writer = None


class Client(RecordedClient[Value, Key]):
    cache: dict[Key, Value | None] = durable({})
    phase: Literal["idle", "putting", "fetching", "fetched"] = durable("idle")
    key: Key | None = durable(None)
    fetched: Value | None = durable(None)

    @action
    def put(self, key: Key, value: Value) -> None:
        require(self.phase == "idle")
        self.invoke("write", value, key)
        self.phase = "putting"
        self.cache.pop(key, None)
        self.broadcast(Put(key, value), to=Server)

    @receive
    def on_stored(self, m: Stored) -> None:
        self.phase = "idle"
        self.respond()

    @action
    def get(self, key: Key) -> None:
        require(self.phase == "idle")
        self.invoke("read", key=key)
        if key in self.cache:
            self.respond(self.cache[key])
            return
        self.phase = "fetching"
        self.key = key
        self.broadcast(Fetch(key), to=Server)

    @receive
    def on_fetched(self, m: Fetched) -> None:
        """The network thread hands the value to the caller's thread."""
        self.phase = "fetched"
        self.fetched = m.value

    @action
    def store(self) -> None:
        require(self.phase == "fetched")
        self.cache[present(self.key)] = self.fetched
        self.respond(self.fetched)
        self.phase = "idle"
        self.key = None
        self.fetched = None

    @receive
    def on_invalidate(self, m: Invalidate, sender: Ref[Server]) -> None:
        self.cache.pop(m.key, None)
        self.send(sender, Invalidated())


class Caches(ClientHistory[Client]):
    servers: Cluster[Server] = cluster(1)
    clients: Cluster[Client] = cluster(2)
    values: int = 2
    operations: int = 2
    network = Fifo()
    invariants = (linearizable,)
