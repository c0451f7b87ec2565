"""Register clients and their operation history."""

from __future__ import annotations

from typing import Annotated

from ...invariants import ClientHistory, RecordedClient
from ..language import Cluster, Range, Ref, cluster, durable, has_answer, history, record, search_bound
from ..language.protocol import ProcessesOf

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
    _watched_clients = ProcessesOf(Client)  # with those of the clusters that a subclass adds
    operations: int = search_bound(2)

    @history
    def _record_operations(self, before: Register) -> None:  # type: ignore[override]
        """Record the same history as the base class, with a shortcut for a step that only begins or only ends.

        A model needs no such method. The base class compares the clients with `past` after every step, which makes
        `bmc` of chain replication about five times slower. Here Z3 sees at once which steps leave `past` alone.
        """
        for old, new in zip(before._recorded_clients, self._recorded_clients, strict=True):
            invokes = old._recorded_invocations != new._recorded_invocations
            responds = old._recorded_responses != new._recorded_responses
            if invokes and responds:
                self._record_news(new)
            elif invokes:
                assert new._recorded_invocations == old._recorded_invocations + 1, "a step can call invoke once"
                self.past += (self._recorded_invocation(new),)
            elif responds:
                self._record_response(new)

    def _record_preloads(self) -> None:
        super()._record_operations(self)  # `@initial` has no earlier state to compare with
        super()._record_preloads()

    @history
    def watch_clients(self, before: Register) -> None:
        """Fail if a client's fields tell of another operation or answer than the history, which is what is checked."""
        for old, client in zip(before._watched_clients, self._watched_clients, strict=True):
            if old.busy != client.busy or old._recorded_is_pending != client._recorded_is_pending:
                assert client.busy == client._recorded_is_pending, "call begin and end"
            if client.busy and old.serial != client.serial:
                assert client.writes == client._recorded_is_write, "do not change writes after begin"
                assert not client.writes or client.value == client._recorded_value, "do not change value after begin"
            elif not client.busy and (old.busy or old.serial != client.serial) and not client._recorded_is_write:
                assert client.value == client._recorded_result, "set the value of a read before end"
