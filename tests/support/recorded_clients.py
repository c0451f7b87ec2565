"""A model whose clients record any history."""

from __future__ import annotations

from typing import Annotated, Literal

from quorate.invariants import ClientHistory, RecordedClient, linearizable, monotonic_reads, read_your_writes
from quorate.models.language import Cluster, Range, action, cluster, durable, require

Value = Annotated[int, Range(1, 2)]
Key = Literal["x", "y"]


class Caller(RecordedClient[Value, Key]):
    """A client that may do anything, so that every history occurs."""

    is_waiting: bool = durable(False)

    @action
    def write(self, value: Value) -> None:
        self.invoke("write", value, "x")
        self.is_waiting = True

    @action
    def answer(self, value: Value | None) -> None:
        require(self.is_waiting)
        self.respond(value)
        self.is_waiting = False

    @action
    def read_at_once(self, key: Key, value: Value | None) -> None:
        self.invoke("read", key=key)
        self.respond(value)
        self.is_waiting = False

    @action
    def answer_and_read(self) -> None:
        require(self.is_waiting)
        self.respond()
        self.invoke("read", key="x")


class Anything(ClientHistory[Caller]):
    callers: Cluster[Caller] = cluster(2)
    operations: int = 3
    invariants = (linearizable, read_your_writes, monotonic_reads)
