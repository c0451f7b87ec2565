"""Conditional writes on a document after a failover. Source: https://github.com/elastic/elasticsearch/issues/26493"""

from __future__ import annotations

from typing import Annotated, Literal

from quorate.invariants import ClientHistory, ClientOf, linearizable
from quorate.models.language import (
    Bag,
    Cluster,
    Process,
    Range,
    Ref,
    Symbol,
    action,
    cluster,
    durable,
    initial,
    message,
    present,
    receive,
    record,
    require,
)

Term = Annotated[int, Range(0, "terms")]
Version = Annotated[int, Range(0, "operations")]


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


@record
class Swap:
    old: Value | None
    new: Value


class Register:
    value: Value | None = None

    def swap(self, m: Swap) -> None:
        require(self.value == m.old)
        self.value = m.new


class Client(ClientOf[Register]):
    phase: Literal["idle", "reading", "ready", "writing"] = durable("idle")
    seen: Document | None = durable(None)

    @action
    def get(self, to: Ref[Shard]) -> None:
        require(self.phase == "idle")
        self.phase = "reading"
        self.seen = None
        self.send(to, Get())

    @receive
    def on_found(self, m: Found) -> None:
        self.phase = "ready"
        self.seen = m.document

    @action
    def update(self, to: Ref[Shard], value: Value) -> None:
        require(self.phase == "ready")
        self.phase = "writing"
        self.invoke(Swap(present(self.seen).value, value))
        self.send(to, Update(present(self.seen), value))

    @receive
    def on_updated(self, m: Updated) -> None:
        self.phase = "idle"
        if m.succeeded:
            self.respond()
        else:
            self.fail()


class Index(ClientHistory[Client]):
    masters: Cluster[Master] = cluster(1)
    shards: Cluster[Shard] = cluster(2)
    clients: Cluster[Client] = cluster(2)
    terms: int = 2
    values: int = 2
    network = Bag()
    invariants = (linearizable,)

    @initial
    def start(self, primary: Ref[Shard]) -> None:
        everyone = {shard.id for shard in self.shards}
        self.shards[primary].is_primary = True
        self.shards[primary].replicas = everyone - {primary}
        for master in self.masters:
            master.primary = primary
            master.in_sync = everyone.copy()
