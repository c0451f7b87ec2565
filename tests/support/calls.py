"""A small model for the table search."""

from __future__ import annotations

from typing import Annotated

from quorate.models.language import (
    Cluster,
    MessageSet,
    Process,
    Protocol,
    Range,
    Ref,
    action,
    cluster,
    durable,
    message,
    receive,
    require,
)

Small = Annotated[int, Range(0, 3)]


@message
class Note:
    number: Small


class Caller(Process):
    """Calls one peer, which counts the call only if it has not made one."""

    x: Small = durable(0)
    peer: Ref[Caller] | None = durable(None)

    @action
    def call(self, to: Ref[Caller]) -> None:
        require(self.x == 0 and to != self.id)
        self.x = 1
        self.send(to, Note(0))

    @receive
    def on_note(self, note: Note, sender: Ref[Caller]) -> None:
        require(self.x == 0)
        self.x, self.peer = 2, sender


class Calls(Protocol):
    callers: Cluster[Caller] = cluster(3)
    network = MessageSet()
