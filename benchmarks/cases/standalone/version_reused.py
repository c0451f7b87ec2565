"""Conditional writes on a document after a failover. Source: https://github.com/elastic/elasticsearch/issues/26493"""

from __future__ import annotations

from dataclasses import replace
from typing import Annotated, Literal

from quorate.models.language import (
    AtMost,
    Bag,
    Cluster,
    Process,
    Protocol,
    Range,
    Ref,
    Symbol,
    action,
    cluster,
    durable,
    ghost,
    history,
    initial,
    invariant,
    message,
    present,
    receive,
    record,
    require,
)

Term = Annotated[int, Range(0, "terms")]
Version = Annotated[int, Range(0, "updates")]
Position = Annotated[int, Range(0, "updates")]


class Value(Symbol, size="values"):
    pass


@record
class Document:
    term: Term
    version: Version
    value: Value | None


@message
class Get:
    pass


@message
class Found:
    document: Document


@message
class Update:
    seen: Document
    value: Value


@message
class Updated:
    succeeded: bool


@message
class Replicate:
    term: Term
    document: Document


@message
class Replicated:
    term: Term
    version: Version


@message
class Promote:
    term: Term
    in_sync: frozenset[Ref[Shard]]


class Master(Process):
    term: Term = durable(1)
    primary: Ref[Shard] | None = durable(None)
    in_sync: set[Ref[Shard]] = durable(set())

    @action
    def fail_over(self, to: Ref[Shard]) -> None:
        require(to in self.in_sync and to != self.primary)
        self.in_sync.discard(present(self.primary))
        self.primary = to
        self.term += 1
        self.send(to, Promote(self.term, frozenset(self.in_sync)))


class Shard(Process):
    term: Term = durable(1)
    is_primary: bool = durable(False)
    replicas: set[Ref[Shard]] = durable(set())
    document: Document = durable(Document(0, 0, None))
    waiting_for: set[Ref[Shard]] = durable(set())
    client: Ref[Client] | None = durable(None)

    @receive
    def on_promote(self, m: Promote) -> None:
        if m.term > self.term:
            self.term = m.term
            self.is_primary = True
            self.replicas = set(m.in_sync) - {self.id}

    @receive
    def on_get(self, m: Get, sender: Ref[Client]) -> None:
        self.send(sender, Found(self.document))

    @receive
    def on_update(self, m: Update, sender: Ref[Client]) -> None:
        require(self.is_primary and self.client is None)
        if not self.matches(m.seen):
            self.send(sender, Updated(False))
            return
        self.document = Document(self.term, self.document.version + 1, m.value)
        self.client = sender
        self.waiting_for = self.replicas.copy()
        for replica in self.replicas:
            self.send(replica, Replicate(self.term, self.document))
        self.acknowledge()

    def matches(self, seen: Document) -> bool:
        return seen.version == self.document.version

    @receive
    def on_replicate(self, m: Replicate, sender: Ref[Shard]) -> None:
        if m.term >= self.term:
            self.term = m.term
            self.document = m.document
            self.send(sender, Replicated(m.term, m.document.version))

    @receive
    def on_replicated(self, m: Replicated, sender: Ref[Shard]) -> None:
        if m.term == self.term and m.version == self.document.version:
            self.waiting_for.discard(sender)
            self.acknowledge()

    def acknowledge(self) -> None:
        if self.client is not None and not self.waiting_for:
            self.send(self.client, Updated(True))
            self.client = None


class Client(Process):
    phase: Literal["idle", "reading", "ready", "writing", "succeeded"] = durable("idle")
    seen: Document | None = durable(None)
    value: Value | None = durable(None)

    @action
    def get(self, to: Ref[Shard]) -> None:
        require(self.phase in ("idle", "succeeded"))
        self.phase = "reading"
        self.seen = None
        self.value = None
        self.send(to, Get())

    @receive
    def on_found(self, m: Found) -> None:
        self.phase = "ready"
        self.seen = m.document

    @action
    def update(self, to: Ref[Shard], value: Value) -> None:
        require(self.phase == "ready")
        self.phase = "writing"
        self.value = value
        self.send(to, Update(present(self.seen), value))

    @receive
    def on_updated(self, m: Updated) -> None:
        self.phase = "succeeded" if m.succeeded else "idle"


@record
class Call:
    """A compare-and-set, and the calls that had succeeded when it began."""

    client: Ref[Client]
    old: Value | None
    new: Value
    after: frozenset[Position]
    has_succeeded: bool


class Index(Protocol):
    masters: Cluster[Master] = cluster(1)
    shards: Cluster[Shard] = cluster(2)
    clients: Cluster[Client] = cluster(2)
    terms: int = 2
    values: int = 2
    updates: int = 2
    network = Bag()
    calls: Annotated[list[Call], AtMost("updates")] = ghost([])

    @initial
    def start(self, primary: Ref[Shard]) -> None:
        everyone = {shard.id for shard in self.shards}
        self.shards[primary].is_primary = True
        self.shards[primary].replicas = everyone - {primary}
        for master in self.masters:
            master.primary = primary
            master.in_sync = everyone.copy()

    @history
    def remember(self, before: Index) -> None:
        for old, new in zip(before.clients, self.clients, strict=True):
            if old.phase == "ready" and new.phase == "writing" and new.seen is not None and new.value is not None:
                done = frozenset(i for i, call in enumerate(self.calls) if call.has_succeeded)
                self.calls.append(Call(new.id, new.seen.value, new.value, done, False))
            elif old.phase == "writing" and new.phase == "succeeded":
                last = max(i for i, call in enumerate(self.calls) if call.client == new.id)
                self.calls[last] = replace(self.calls[last], has_succeeded=True)

    @invariant
    def updates_are_linearizable(self) -> bool:
        """The successful updates, and some of the others, have an order in which each replaces the value it saw."""
        reached: set[tuple[frozenset[Position], Value | None]] = {(frozenset(), None)}
        for _ in self.calls:
            reached |= {
                (done | {i}, call.new)
                for done, value in reached
                for i, call in enumerate(self.calls)
                if i not in done and call.old == value and call.after <= done
            }
        succeeded = {i for i, call in enumerate(self.calls) if call.has_succeeded}
        return any(succeeded <= done for done, _ in reached)
