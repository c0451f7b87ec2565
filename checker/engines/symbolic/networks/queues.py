"""Encoding of a `Fifo` network: one queue per ordered pair of processes.

Each item is a tagged union: the message class, followed by one slot for each handler of the receiver.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from itertools import groupby
from typing import Any, Self

from .....models.language import Fifo, Ref
from ....ir import types as t
from ....ir.routes import Route
from ....semantics.state import Envelope
from ..code.domain_checks import check_domain
from ..code.sequences import append_if
from ..formulas import values as v
from ..formulas.algebra import choose, has_index, int_less
from ..formulas.fresh import VariableFactory
from ..formulas.lifting import sequence_items
from ..formulas.logic import Formula, any_of, conj
from ..formulas.values import Value
from .network import (
    Delivery,
    Disconnections,
    Endpoints,
    ModelDecoder,
    RoutedMessage,
    SymbolicNetwork,
    require_finitely_many,
    unbounded_network_error,
)

EMPTY = v.SymSequence(v.constant(0), ())

SPARSE_LENGTH = 2
"""The length of a queue without a capacity when looking for a counterexample."""


@dataclass(frozen=True)
class QueueEncoding(SymbolicNetwork):
    """The queue of each pair, oldest message first. Missing queues are empty."""

    held: Mapping[Endpoints, v.SymSequence]

    @property
    def capacity(self) -> int | None:
        """The maximum length of a queue."""
        declared = self.context.program.network
        return self.context.bound(declared.capacity) if isinstance(declared, Fifo) else None

    def arbitrary(self, source: VariableFactory, name: str) -> QueueEncoding:
        if self.capacity is None and not self.context.sparse:
            raise unbounded_network_error(self.context, "Fifo(capacity=...), which bounds each queue")
        usable = (route for route in self.context.routes if self.context.is_inhabited(route.message))
        by_ends = sorted(usable, key=lambda route: tuple(map(self.context.refs.index, route.ends)))
        held = {
            ends: self._arbitrary_queue(tuple(group), source, name)
            for ends, group in groupby(by_ends, lambda w: w.ends)
        }
        return replace(self, held=held)

    def _arbitrary_queue(self, routes: tuple[Route, ...], source: VariableFactory, name: str) -> v.SymSequence:
        most = SPARSE_LENGTH if self.capacity is None else self.capacity
        name = f"{name}{routes[0].source!r}>{routes[0].target!r}"
        length = source.one_of(range(most + 1), f"{name}.length")
        return v.SymSequence(length, tuple(self._arbitrary_item(routes, source, f"{name}[{i}]") for i in range(most)))

    def _arbitrary_item(self, routes: tuple[Route, ...], source: VariableFactory, name: str) -> v.SymTuple:
        kind = source.one_of([route.message.cls for route in routes], name)
        messages = {route.message: source.value(route.message, f"{name}.{route.message}") for route in routes}
        return v.SymTuple((kind, *map(messages.get, self._message_types(routes[0].target))))

    def _message_types(self, target: Ref[Any]) -> tuple[t.RecordT, ...]:
        """Return the message types that a process handles."""
        return tuple(handler.message for handler in self.context.class_of(target).handlers)

    def under_way(self, sent: t.SentT, skip: int = 0) -> v.SymListSet:
        assert isinstance(sent.message, t.RecordT)
        members: list[tuple[Formula, Value]] = []
        for (source, target), queue in self.held.items():
            for present, item in sequence_items(queue)[skip:]:
                is_one, message = self._read(target, item, sent.message)
                if is_one is not False:
                    ends = (v.constant(source), v.constant(target))
                    members.append((conj(present, is_one), v.SymTuple((*ends, message))))
        return v.SymListSet(tuple(members))

    def _read(self, target: Ref[Any], item: v.SymTuple, message: t.RecordT) -> tuple[Formula, Value]:
        """Return the condition that an item has the given message type, and its payload."""
        kind, *messages = item.items
        pairs = zip(self._message_types(target), messages, strict=True)
        stored = next((value for known, value in pairs if known.cls is message.cls), None)
        return kind.of.get(message.cls, False), stored

    def deliver(self, route: Route, source: VariableFactory, name: str) -> Delivery | None:
        """Deliver the head of the queue if it has the route's message type."""
        queue = self.held.get(route.ends, EMPTY)
        if (present := has_index(queue, 0)) is False:
            return None
        is_one, message = self._read(route.target, queue.items[0], route.message)
        if is_one is False:
            return None
        left = v.cases((n - 1, guard) for n, guard in queue.length.of.items() if n)
        rest = v.SymSequence(left, queue.items[1:])
        return Delivery(message, conj(present, is_one), replace(self, held={**self.held, route.ends: rest}))

    def lose(self, route: Route, source: VariableFactory, name: str) -> tuple[Formula, SymbolicNetwork] | None:
        """Drop an arbitrary suffix of the route's queue."""
        queue = self.held.get(route.ends, EMPTY)
        if has_index(queue, 0) is False:
            return None
        left = source.one_of(range(max(queue.length.of)), name)
        return int_less(left, queue.length), replace(self, held={**self.held, route.ends: _truncate(queue, left)})

    def disconnect(self, process: Ref[Any], peers: Disconnections) -> QueueEncoding:
        held = dict(self.held)
        for path, some in peers:
            for peer, guard in v.guard_cases(some, path):
                assert isinstance(peer, Ref)
                for ends in {(process, peer), (peer, process)} & held.keys():
                    held[ends] = _truncate(held[ends], choose(guard, v.constant(0), held[ends].length))
        return replace(self, held=held)

    def enqueue(self, routed: Sequence[RoutedMessage], facts: list[Formula]) -> tuple[QueueEncoding, Formula]:
        require_finitely_many(routed, self.context)
        held = dict(self.held)
        for message in routed:
            queue = held.get(message.route.ends, EMPTY)
            held[message.route.ends] = append_if(queue, message.guard, self._item(message))
        after = replace(self, held=held)
        return after._within_capacity(), after.exceeds_capacity()

    def _item(self, posted: RoutedMessage) -> v.SymTuple:
        kind = posted.route.message
        messages = (
            posted.message if known.cls is kind.cls else None for known in self._message_types(posted.route.target)
        )
        return v.SymTuple((v.constant(kind.cls), *messages))

    def _within_capacity(self) -> QueueEncoding:
        """Drop lengths above the capacity, since steps that produce them are pruned."""
        most = t.Int(0, self.capacity)
        lengths = {ends: check_domain(self.context, most, queue.length).value for ends, queue in self.held.items()}
        return replace(self, held={ends: _truncate(queue, lengths[ends]) for ends, queue in self.held.items()})

    def exceeds_capacity(self) -> Formula:
        most = self.capacity
        return most is not None and any_of(has_index(queue, most) for queue in self.held.values())

    def merge(self, test: Formula, other: Self) -> Self:
        every = dict.fromkeys((*self.held, *other.held))
        held = {ends: choose(test, self.held.get(ends, EMPTY), other.held.get(ends, EMPTY)) for ends in every}
        return replace(self, held=held)

    def envelopes(self, decoder: ModelDecoder) -> Iterator[Envelope]:
        for (source, target), queue in self.held.items():
            for item in _decode_items(queue, decoder):
                envelopes = ((self._read(target, item, kind), kind) for kind in self._message_types(target))
                message = next(
                    decoder.concrete(kind, value) for (is_one, value), kind in envelopes if decoder.is_true(is_one)
                )
                yield Envelope(source, target, message)


def _truncate(queue: v.SymSequence, length: Value) -> v.SymSequence:
    return v.SymSequence(length, queue.items[: max(length.of)])


def _decode_items(queue: v.SymSequence, decoder: ModelDecoder) -> tuple[Value, ...]:
    length = next(n for n, guard in queue.length.of.items() if decoder.is_true(guard))
    return queue.items[:length]
