"""A lock service hands out tokens, and a store refuses writes with an older one."""

from __future__ import annotations

from typing import Annotated

from quorate.models.language import (
    Bag,
    Cluster,
    Crash,
    Process,
    Protocol,
    Range,
    Ref,
    action,
    cluster,
    durable,
    invariant,
    message,
    receive,
    require,
    volatile,
)

Token = Annotated[int, Range(0, "tokens")]


@message
class Acquire:
    pass


@message
class Granted:
    token: Token


@message
class Write:
    token: Token


class Service(Process):
    last: Token = durable(0)

    @receive
    def on_acquire(self, m: Acquire, sender: Ref[Client]) -> None:
        self.last += 1
        self.send(sender, Granted(self.last))


class Client(Process):
    token: Token = volatile(0)

    @action
    def acquire(self) -> None:
        self.broadcast(Acquire(), to=Service)

    @receive
    def on_granted(self, m: Granted) -> None:
        self.token = max(self.token, m.token)

    @action
    def write(self) -> None:
        require(self.token != 0)
        self.broadcast(Write(self.token), to=Store)


class Store(Process):
    token: Token = durable(0)
    writer: Ref[Client] | None = durable(None)

    @receive
    def on_write(self, m: Write, sender: Ref[Client]) -> None:
        if m.token >= self.token:
            self.token = m.token
            self.writer = sender


class Fencing(Protocol):
    services: Cluster[Service] = cluster(1)
    clients: Cluster[Client] = cluster(2)
    stores: Cluster[Store] = cluster(2)
    tokens: int = 2
    crashes: int = 1
    network = Bag(copies=1)
    faults = (Crash(times="crashes"),)

    @invariant
    def one_writer_per_token(self) -> bool:
        return all(a.token != b.token or a.writer == b.writer for a in self.stores for b in self.stores)
