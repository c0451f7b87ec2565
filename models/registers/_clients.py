"""Register clients and their operation history."""

from __future__ import annotations

from dataclasses import replace
from typing import Annotated

from ..language import (
    AtMost,
    Cluster,
    Process,
    Protocol,
    Range,
    Ref,
    cluster,
    durable,
    ghost,
    has_answer,
    history,
    record,
    search_bound,
)

Serial = Annotated[int, Range(0, "operations")]
"""A client's operation number, starting at 1. It is 0 before the first operation."""

Moment = Annotated[int, Range(0, "2 * operations")]
"""A logical time that counts invocations and responses."""


@record
class Value:
    """A written value, unique to its write."""

    writer: Ref[Client]
    serial: Serial


class Client(Process):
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

    @has_answer
    def has_written(self) -> bool:
        """Return whether the last operation completed with a value that this client wrote."""
        return not self.busy and self.value is not None and self.value.writer == self.id

    def end(self) -> None:
        """Complete the current operation."""
        self.busy = False
        self.writes = False


@record
class Operation:
    """A read or write, with its invocation and response times."""

    client: Ref[Client]
    writes: bool
    value: Value | None
    begun: Moment
    ended: Moment | None


class Register(Protocol):
    """Base class of register protocols. Clients invoke at most `operations` operations in total."""

    clients: Cluster[Client] = cluster(2)
    operations: int = search_bound(2)

    past: Annotated[tuple[Operation, ...], AtMost("operations")] = ghost(())

    @history
    def note(self, before: Register) -> None:
        """Record this step's invocation or response, if any."""
        now = len(self.past) + sum(1 for operation in self.past if operation.ended is not None)
        for client in self.clients:
            if client.busy and not before.clients[client.id].busy:
                value = client.value if client.writes else None
                self.past += (Operation(client.id, client.writes, value, now, None),)
            if before.clients[client.id].busy and not client.busy:
                self.past = tuple(
                    replace(operation, value=client.value, ended=now)
                    if operation.client == client.id and operation.ended is None
                    else operation
                    for operation in self.past
                )

    def past_operations(self) -> tuple[Operation, ...]:
        """Return the client history."""
        return self.past
