"""Register clients and their operation history."""

from __future__ import annotations

from typing import Annotated

from ...invariants import ClientHistory, RecordedClient
from ..language import Cluster, Range, Ref, cluster, durable, has_answer, history, record, search_bound

Serial = Annotated[int, Range(0, "operations")]
"""A client's operation number, starting at 1. It is 0 before the first operation."""


@record
class Value:
    """A written value, unique to its write."""

    writer: Ref[Client]
    serial: Serial


class Client(RecordedClient[Value]):
    """A client that runs one read or write at a time."""

    serial: Serial = durable(0)
    busy: bool = durable(False)
    writes: bool = durable(False)
    # The value being written, or last read. None is the register's initial value.
    value: Value | None = durable(None)

    def begin(self, writes: bool) -> None:
        """Invoke a read, or a write of a unique value."""
        self.serial += 1
        self.busy = True
        self.writes = writes
        self.value = Value(self.id, self.serial) if writes else None
        self.invoke("write" if writes else "read", self.value)

    @has_answer
    def has_written(self) -> bool:
        """Return whether the last operation completed with a value that this client wrote."""
        return not self.busy and self.value is not None and self.value.writer == self.id

    def end(self) -> None:
        """Complete the current operation."""
        self.respond(self.value)
        self.busy = False
        self.writes = False


class Register(ClientHistory[Client]):
    """Base class of register protocols. Clients invoke at most `operations` operations in total."""

    clients: Cluster[Client] = cluster(2)
    operations: int = search_bound(2)

    @history
    def watch_clients(self, before: Register) -> None:
        """Fail if a client's fields tell of another operation or answer than the history, which is what is checked."""
        for old, client in zip(before.clients, self.clients, strict=True):
            assert client.busy == client._recorded_is_pending, "call begin and end"
            if client.busy and old.serial != client.serial:
                assert client.writes == client._recorded_is_write, "do not change writes after begin"
                assert not client.writes or client.value == client._recorded_value, "do not change value after begin"
            elif not client.busy and (old.busy or old.serial != client.serial) and not client._recorded_is_write:
                assert client.value == client._recorded_result, "set the value of a read before end"
