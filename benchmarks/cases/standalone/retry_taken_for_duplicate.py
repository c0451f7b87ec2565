"""A topic that drops repeated messages. Source: https://github.com/apache/pulsar/issues/5218"""

from __future__ import annotations

from typing import Annotated

from quorate.models.language import (
    AtMost,
    Cluster,
    Fifo,
    Map,
    Process,
    Protocol,
    Range,
    Ref,
    action,
    cluster,
    durable,
    every,
    explanation,
    ghost,
    invariant,
    message,
    receive,
    record,
    require,
    volatile,
)

Sequence = Annotated[int, Range(0, "sends")]


@record
class Item:
    producer: Ref[Producer]
    sequence: Sequence


Items = Annotated[list[Item], AtMost("entries")]


@message
class Send:
    sequence: Sequence


@message
class Receipt:
    sequence: Sequence


@message
class SendError:
    pass


@message
class Deliver:
    item: Item


class Producer(Process):
    last: Sequence = durable(0)
    pending: Annotated[list[Sequence], AtMost("sends")] = durable([])
    acknowledged: set[Sequence] = ghost(set())

    @action
    def publish(self) -> None:
        self.last += 1
        self.pending.append(self.last)
        self.broadcast(Send(self.last), to=Broker)

    @receive
    def on_receipt(self, m: Receipt) -> None:
        if self.pending and self.pending[0] == m.sequence:
            self.acknowledged.add(self.pending.pop(0))

    @receive
    def on_send_error(self, m: SendError, sender: Ref[Broker]) -> None:
        """Connect again, and repeat what has no receipt."""
        self.disconnect(sender)
        self.send(sender, Connect())
        for sequence in self.pending:
            self.send(sender, Send(sequence))


@message
class Connect:
    pass


class Broker(Process):
    ledger: Items = durable([])
    writing: Items = volatile([])
    pushed: Map[Ref[Producer], Sequence] = volatile(every(0))
    fenced: set[Ref[Producer]] = volatile(set())
    failures: Annotated[int, Range(0, "failures")] = durable(0)
    cursor: Annotated[int, Range(0, "entries")] = durable(0)

    @receive
    def on_connect(self, m: Connect, sender: Ref[Producer]) -> None:
        self.fenced.discard(sender)

    @receive
    def on_send(self, m: Send, sender: Ref[Producer]) -> None:
        if sender in self.fenced:
            return
        if m.sequence <= self.pushed[sender]:
            self.send(sender, Receipt(m.sequence))
            return
        self.pushed[sender] = m.sequence
        self.writing.append(Item(sender, m.sequence))

    @action
    def persist(self) -> None:
        require(self.writing)
        item = self.writing.pop(0)
        self.ledger.append(item)
        self.send(item.producer, Receipt(item.sequence))

    @action
    def fail_writes(self) -> None:
        require(self.writing)
        self.failures += 1
        for producer in {item.producer for item in self.writing}:
            self.fenced.add(producer)
            self.send(producer, SendError())
        self.writing.clear()

    @action
    def dispatch(self) -> None:
        require(self.cursor < len(self.ledger))
        self.broadcast(Deliver(self.ledger[self.cursor]), to=Consumer)
        self.cursor += 1


class Consumer(Process):
    received: Items = durable([])

    @receive
    def on_deliver(self, m: Deliver) -> None:
        self.received.append(m.item)


class Topic(Protocol):
    producers: Cluster[Producer] = cluster(1)
    brokers: Cluster[Broker] = cluster(1)
    consumers: Cluster[Consumer] = cluster(1)
    sends: int = 1
    entries: int = 2
    failures: int = 1
    network = Fifo()

    @invariant
    @explanation("{producer} has a receipt for message {sequence}, but the ledger is {broker.ledger}")
    def nothing_is_lost(self) -> bool:
        """Every message with a receipt is stored."""
        return all(
            Item(producer.id, sequence) in broker.ledger
            for broker in self.brokers
            for producer in self.producers
            for sequence in producer.acknowledged
        )

    @invariant
    def once_and_in_order(self) -> bool:
        """A consumer gets the messages of each producer in order, without gaps or repeats."""
        for consumer in self.consumers:
            for producer in self.producers:
                numbers = [item.sequence for item in consumer.received if item.producer == producer.id]
                if numbers != list(range(1, len(numbers) + 1)):
                    return False
        return True
