"""A register with compare-and-set. Each client makes that operation from a read and a write of a versioned store."""

from __future__ import annotations

from typing import Annotated

from quorate.invariants import ClientHistory, ClientOf, linearizable
from quorate.models.language import (
    Cluster,
    Fifo,
    Process,
    Range,
    Ref,
    Symbol,
    action,
    cluster,
    durable,
    fits,
    message,
    receive,
    require,
)

Version = Annotated[int, Range(0, "operations")]


class Value(Symbol, size="values"):
    pass


@message
class Get:
    pass


@message
class Swap:
    old: Value | None
    new: Value


@message
class Found:
    value: Value | None


@message
class Swapped:
    succeeded: bool


class Register:
    """The sequential object."""

    value: Value | None = None

    def get(self, m: Get) -> Found:
        return Found(self.value)

    def swap(self, m: Swap) -> Swapped:
        if self.value != m.old:
            return Swapped(False)
        self.value = m.new
        return Swapped(True)


@message
class Snapshot:
    value: Value | None
    version: Version


@message
class Write:
    value: Value
    version: Version


class Store(Process):
    value: Value | None = durable(None)
    version: Version = durable(0)

    @receive
    def on_get(self, m: Get, sender: Ref[Client]) -> None:
        self.send(sender, Snapshot(self.value, self.version))

    @receive
    def on_write(self, m: Write, sender: Ref[Client]) -> None:
        is_current = self.is_current(m.version)
        if is_current:
            self.value = m.value
            self.version += 1
        self.send(sender, Swapped(is_current))

    def is_current(self, version: Version) -> bool:
        return version == self.version


class Client(ClientOf[Register]):
    request: Get | Swap | None = durable(None)

    @action
    def begin(self, request: Get | Swap) -> None:
        require(self.request is None)
        self.request = request
        self.invoke(request)
        self.broadcast(Get(), to=Store)

    @receive
    def on_snapshot(self, m: Snapshot, sender: Ref[Store]) -> None:
        request = self.request
        if not isinstance(request, Swap):
            self.finish(Found(m.value))
        elif m.value != request.old:
            self.finish(Swapped(False))
        else:
            self.send(sender, Write(request.new, m.version))

    @receive
    def on_swapped(self, m: Swapped) -> None:
        if m.succeeded:
            self.finish(m)
        else:
            self.on_conflict()

    def on_conflict(self) -> None:
        self.broadcast(Get(), to=Store)

    def finish(self, answer: Found | Swapped) -> None:
        self.request = None
        self.respond(answer)


class Swaps(ClientHistory[Client]):
    """Correct: after a conflict, the client reads again."""

    stores: Cluster[Store] = cluster(1)
    clients: Cluster[Client] = cluster(2)
    values: int = 2
    operations: int = 2
    network = Fifo()
    invariants = (linearizable,)

    @fits
    def has_one_store(self) -> bool:
        """The store is not replicated."""
        return len(self.stores) == 1


class HastyClient(Client):
    def on_conflict(self) -> None:
        self.finish(Swapped(False))


class FailsOnConflict(Swaps):
    """Wrong: a swap fails although the value was the expected one all the time. It takes three operations."""

    clients: Cluster[HastyClient] = cluster(2)
