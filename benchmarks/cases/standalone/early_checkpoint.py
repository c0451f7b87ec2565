"""A change feed on a follower. Source: https://github.com/cockroachdb/cockroach/issues/104309"""

from __future__ import annotations

from typing import Annotated, Literal

from quorate.models.language import (
    AtMost,
    Cluster,
    Fifo,
    Process,
    Protocol,
    Range,
    Ref,
    action,
    cluster,
    durable,
    explanation,
    initial,
    invariant,
    message,
    present,
    receive,
    record,
    require,
)

Time = Annotated[int, Range(0, "ticks")]
Index = Annotated[int, Range(0, "entries")]


@record
class Entry:
    kind: Literal["intent", "commit", "abort"]
    transaction: Time  # named after its timestamp


@message
class Append:
    entry: Entry


@message
class Closed:
    """No intent at or below `time` comes after `index`."""

    time: Time
    index: Index


@message
class Push:
    transaction: Time


@message
class Aborted:
    transaction: Time
    index: Index


@message
class Row:
    time: Time


@message
class Checkpoint:
    time: Time


class Replica(Process):
    leaseholder: Ref[Replica] | None = durable(None)
    has_feed: bool = durable(False)
    log: Annotated[list[Entry], AtMost("entries")] = durable([])
    applied: Index = durable(0)
    clock: Time = durable(0)
    records: dict[Time, Literal["pending", "committed", "aborted"]] = durable({})
    closed: Time = durable(0)
    unresolved: set[Time] = durable(set())
    pushed: set[Time] = durable(set())
    checkpoint: Time = durable(0)

    def propose(self, entry: Entry) -> None:
        self.broadcast(Append(entry))
        self.log.append(entry)
        self.apply()

    @action
    def apply(self) -> None:
        require(self.applied < len(self.log))
        entry = self.log[self.applied]
        self.applied += 1
        if entry.kind == "intent":
            self.unresolved.add(entry.transaction)
            return
        self.unresolved.discard(entry.transaction)
        if entry.kind == "commit" and self.has_feed:
            self.broadcast(Row(entry.transaction), to=Sink)

    @action
    def write(self) -> None:
        require(self.leaseholder == self.id)
        self.clock += 1
        self.records[self.clock] = "pending"
        self.propose(Entry("intent", self.clock))

    @action
    def finish(self, transaction: Time, commits: bool) -> None:
        require(self.records.get(transaction) == "pending")
        self.records[transaction] = "committed" if commits else "aborted"

    @action
    def resolve(self, transaction: Time) -> None:
        """Resolve the intent, and remove the transaction's record."""
        require(self.records.get(transaction) in ("committed", "aborted"))
        status = self.records.pop(transaction)
        self.propose(Entry("commit" if status == "committed" else "abort", transaction))

    @action
    def close(self) -> None:
        require(self.leaseholder == self.id and self.closed < self.clock)
        self.closed = self.clock
        self.broadcast(Closed(self.clock, len(self.log)))

    @receive
    def on_append(self, m: Append) -> None:
        self.log.append(m.entry)

    @receive
    def on_closed(self, m: Closed) -> None:
        require(m.index <= self.applied)
        self.closed = max(self.closed, m.time)

    @action
    def push(self, transaction: Time) -> None:
        require(self.has_feed and transaction in self.unresolved - self.pushed)
        self.pushed.add(transaction)
        self.send(present(self.leaseholder), Push(transaction))

    @receive
    def on_push(self, m: Push, sender: Ref[Replica]) -> None:
        if self.records.get(m.transaction, "aborted") == "aborted":
            self.send(sender, Aborted(m.transaction, len(self.log)))

    @receive
    def on_aborted(self, m: Aborted) -> None:
        self.unresolved.discard(m.transaction)

    @action
    def emit_checkpoint(self) -> None:
        resolved = min([self.closed, *(time - 1 for time in self.unresolved)])
        require(self.has_feed and resolved > self.checkpoint)
        self.checkpoint = resolved
        self.broadcast(Checkpoint(resolved), to=Sink)


class Sink(Process):
    rows: set[Time] = durable(set())
    checkpoint: Time = durable(0)

    @receive
    def on_row(self, m: Row) -> None:
        self.rows.add(m.time)

    @receive
    def on_checkpoint(self, m: Checkpoint) -> None:
        self.checkpoint = m.time


class Feed(Protocol):
    replicas: Cluster[Replica] = cluster(2)
    sinks: Cluster[Sink] = cluster(1)
    ticks: int = 1
    entries: int = 2
    network = Fifo()

    @initial
    def start(self, leaseholder: Ref[Replica], feed: Ref[Replica]) -> None:
        for replica in self.replicas:
            replica.leaseholder = leaseholder
        self.replicas[feed].has_feed = True

    @invariant
    @explanation("{sink} has checkpoint {sink.checkpoint}, but lacks the row committed at {entry.transaction}")
    def checkpoints_are_complete(self) -> bool:
        """The sink has every committed row at or below its checkpoint."""
        return all(
            entry.transaction in sink.rows
            for sink in self.sinks
            for replica in self.replicas
            for entry in replica.log
            if entry.kind == "commit" and entry.transaction <= sink.checkpoint
        )
