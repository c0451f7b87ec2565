"""Raft with a client history, checked for linearizability as an append-only list.

An operation is invoked when a leader receives it. An append returns when that leader commits it in the same term. A
read returns the log up to its confirmed read index (Ongaro, "Consensus: Bridging Theory and Practice", 2014, section
6.4). Linearizability follows from `state_machine_safety` and `read_current`, but is checked independently.
"""

from __future__ import annotations

from dataclasses import replace
from typing import Annotated

from ...invariants.linearizability import linearizable_log
from ..language import (
    AtMost,
    Cluster,
    Figures,
    Invariants,
    Range,
    Ref,
    Size,
    Sizes,
    cluster,
    ghost,
    history,
    record,
    search_bound,
)
from ._messages import Index, Term
from .reads import Number, ReadIndexRaft, ReadIndexServer

Moment = Annotated[int, Range(0, "2 * requests + 2 * reads")]
"""A logical time that counts invocations and responses."""


@record
class Stamp:
    """The unique identity of an entry: its term and index."""

    term: Term
    index: Index


@record
class Operation:
    """A client append or read. `number` identifies a read, and is 0 for an append."""

    client: Ref[ReadIndexServer]
    term: Term
    writes: bool
    number: Number
    value: Stamp | None
    seen: Annotated[tuple[Stamp, ...], AtMost("entries")]
    begun: Moment
    ended: Moment | None


class ClientsRaft(ReadIndexRaft):
    """Raft with ReadIndex reads and a history of client operations."""

    servers: Cluster[ReadIndexServer] = cluster(2)
    reads: int = search_bound(1)
    invariants: Invariants = (linearizable_log,)
    sizes: Sizes = (
        Size("small", {"servers": 3, "messages": 3}, Figures(1_419_883, 5_398_855, 42)),
        Size(
            "medium",
            {"servers": 3, "entries": 2, "requests": 2, "reads": 2, "crashes": 1},
            Figures(9_472_955, 30_932_353, 52),
        ),
    )

    past: Annotated[tuple[Operation, ...], AtMost("requests + reads")] = ghost(())

    @history
    def note(self, before: ClientsRaft) -> None:
        """Record the invocations and responses of this step."""
        now = max((max(o.begun, -1 if o.ended is None else o.ended) for o in self.past), default=-1) + 1
        for old, new in zip(before.all_servers, self.all_servers, strict=True):
            if new.leads() and len(new.log) > len(old.log):
                stamp = Stamp(new.term, len(new.log))
                self.past += (Operation(new.id, new.term, True, 0, stamp, (), now, None),)
            if new.asked > old.asked:
                self.past += (Operation(new.id, new.term, False, new.asked, None, (), now, None),)
        self.past = tuple(self.told(operation, now) for operation in self.past)

    def told(self, operation: Operation, now: Moment) -> Operation:
        """Return the operation, marked as complete if the leader has responded."""
        server = self.all_servers[operation.client]
        if operation.ended is not None or not server.leads() or operation.term != server.term:
            return operation
        if operation.value is not None:
            return replace(operation, ended=now) if operation.value.index <= server.commit else operation
        read = max((read.index for read in server.answered if read.number == operation.number), default=-1)
        seen = tuple(Stamp(entry.term, index) for index, entry in enumerate(server.log, 1) if index <= read)
        return replace(operation, seen=seen, ended=now) if read >= 0 else operation

    def past_operations(self) -> tuple[Operation, ...]:
        """Return the client history."""
        return self.past
