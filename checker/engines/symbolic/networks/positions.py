"""Encoding of a `Fifo` network whose queues have no capacity.

Messages keep the position at which they were sent. A queue is the positions from its `head` up to its `tail`, and each
route holds a set of (position, message) pairs. Positions never shift, so they make good quantifier triggers.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from functools import partial
from typing import Any, NamedTuple, Self

import z3

from .....models.language import Ref
from ....ir import types as t
from ....ir.routes import Route
from ....semantics.state import Envelope
from ..code.collections import filter_set, from_items, union
from ..code.scalars import plus
from ..formulas import values as v
from ..formulas.algebra import choose, contains, equal, int_less, set_items
from ..formulas.fresh import VariableFactory
from ..formulas.logic import Formula, any_of, conj, exists, forall, implies, neg
from ..formulas.renaming import with_fresh_variables
from ..formulas.values import Value
from .network import Delivery, Disconnections, Endpoints, ModelDecoder, RoutedMessage, SymbolicNetwork, only_family

ZERO = v.constant(0)
EMPTY = v.SymListSet(())


class Span(NamedTuple):
    """The position of a queue's first message, and the position for the next one to be sent."""

    head: Value = ZERO
    tail: Value = ZERO


@dataclass(frozen=True)
class PositionEncoding(SymbolicNetwork):
    """The (position, message) pairs on each route, and the span of each queue."""

    held: Mapping[Route, v.Set]
    spans: Mapping[Endpoints, Span]

    def _span(self, ends: Endpoints) -> Span:
        return self.spans.get(ends, Span())

    def arbitrary(self, source: VariableFactory, name: str) -> PositionEncoding:
        held, spans = dict[Route, v.Set](), dict[Endpoints, Span]()
        usable = [route for route in self.context.routes if self.context.is_inhabited(route.message)]
        for ends in dict.fromkeys(route.ends for route in usable):
            routes, queue = [route for route in usable if route.ends == ends], f"{name}{ends[0]!r}>{ends[1]!r}"
            tail, position = z3.FreshInt(f"{queue}.tail"), z3.FreshInt("position")
            kind = z3.FreshFunction(z3.IntSort(), z3.IntSort())
            # The case split on the first message makes the solver apply the lemmas to it, to see that a queue is empty.
            first = any_of(kind(0) == number for number in range(len(routes)))
            source.known += [
                tail >= 0,
                first,
                forall([position], conj(kind(position) >= 0, kind(position) < len(routes))),
            ]
            spans[ends] = Span(ZERO, tail)
            for number, route in enumerate(routes):
                is_used = _is_queued(tail, kind, number, position)
                message = source.function(route.message, f"{name}{route}", (), position, is_used)
                held[route] = from_items(partial(_queued, tail, kind, number, message))
        return replace(self, held=held, spans=spans)

    def under_way(self, sent: t.SentT, skip: int = 0) -> v.Set:
        assert isinstance(sent.message, t.RecordT)
        routes = [route for route in self.held if route.message.cls is sent.message.cls]

        def every() -> Iterator[v.GuardedItem]:
            for route in routes:
                for element in set_items(self.held[route]):
                    position, message = element.item.items
                    is_behind = not skip or neg(int_less(position, plus(self._span(route.ends).head, skip)))
                    item = v.SymTuple((*map(v.constant, route.ends), message))
                    yield v.GuardedItem(conj(element.guard, is_behind), item, element.variables)

        return from_items(every)

    def has_same_messages(self, other: Self, classes: frozenset[type]) -> bool:
        routes = (route for route in (*self.held, *other.held) if route.message.cls in classes)
        return all(self.held.get(route) is other.held.get(route) for route in routes)

    def deliver(self, route: Route, source: VariableFactory, name: str) -> Delivery | None:
        if route not in self.held:
            return None
        pairs, (head, tail) = self.held[route], self._span(route.ends)
        if (only := only_family(pairs)) is not None:
            position, message = only.item.items
            present = conj(only.guard, equal(position, head))
        else:
            message = source.value(route.message, name)
            present = contains(pairs, v.SymTuple((head, message)))
        held = {**self.held, route: filter_set(pairs, lambda pair: neg(equal(pair.items[0], head)))}
        spans = {**self.spans, route.ends: Span(plus(head, 1), tail)}
        return Delivery(message, present, replace(self, held=held, spans=spans))

    def lose(self, route: Route, source: VariableFactory, name: str) -> tuple[Formula, SymbolicNetwork] | None:
        """Drop an arbitrary suffix of the route's queue."""
        (head, tail), end = self._span(route.ends), z3.FreshInt(name)
        after = self._keep(route.ends, lambda pair: int_less(pair.items[0], end), Span(head, end))
        return conj(neg(int_less(end, head)), int_less(end, tail)), after

    def disconnect(self, process: Ref[Any], peers: Disconnections) -> PositionEncoding:
        network = self
        for path, some in peers:
            for peer, guard in v.guard_cases(some, path):
                for ends in dict.fromkeys([(process, peer), (peer, process)]):
                    head, tail = network._span(ends)
                    network = network._keep(ends, partial(_unless, guard), Span(choose(guard, tail, head), tail))
        return network

    def _keep(self, ends: Endpoints, stays: Callable[[Value], Formula], span: Span) -> PositionEncoding:
        kept = {route: filter_set(pairs, stays) for route, pairs in self.held.items() if route.ends == ends}
        return replace(self, held={**self.held, **kept}, spans={**self.spans, ends: span})

    def enqueue(self, routed: Sequence[RoutedMessage], facts: list[Formula]) -> tuple[PositionEncoding, Formula]:
        held, spans = dict(self.held), dict(self.spans)
        for ends in dict.fromkeys(message.route.ends for message in routed):
            sends, (head, tail) = [message for message in routed if message.route.ends == ends], self._span(ends)
            is_looping = any(send.variables for send in sends)
            positions, end = _unknown_positions(sends, tail, facts) if is_looping else _positions(sends, tail)
            for send, position in zip(sends, positions, strict=True):
                sent = v.GuardedItem(send.guard, v.SymTuple((position, send.message)), send.variables)
                held[send.route] = union(held.get(send.route, EMPTY), from_items(partial(_renamed, sent)))
            spans[ends] = Span(head, end)
        return replace(self, held=held, spans=spans), False

    def exceeds_capacity(self) -> Formula:
        return False

    def merge(self, test: Formula, other: Self) -> Self:
        routes, queues = dict.fromkeys((*self.held, *other.held)), dict.fromkeys((*self.spans, *other.spans))
        held = {route: choose(test, self.held.get(route, EMPTY), other.held.get(route, EMPTY)) for route in routes}
        spans = {
            ends: Span(*map(partial(choose, test), self._span(ends), other._span(ends), strict=False))
            for ends in queues
        }
        return replace(self, held=held, spans=spans)

    def envelopes(self, decoder: ModelDecoder) -> Iterator[Envelope]:
        raise AssertionError("only bounded states are decoded")


def _is_queued(tail: z3.ArithRef, kind: z3.FuncDeclRef, number: int, position: z3.ArithRef) -> Formula:
    return conj(neg(int_less(position, ZERO)), int_less(position, tail), kind(position) == number)


def _queued(
    tail: z3.ArithRef, kind: z3.FuncDeclRef, number: int, message: Callable[[z3.ExprRef], Value]
) -> list[v.GuardedItem]:
    position = z3.FreshInt("position")
    guard = _is_queued(tail, kind, number, position)
    return [v.GuardedItem(guard, v.SymTuple((position, message(position))), (position,))]


def _unless(guard: Formula, pair: Value) -> Formula:
    return neg(guard)


def _renamed(sent: v.GuardedItem) -> list[v.GuardedItem]:
    return [with_fresh_variables(sent)]


def _positions(sends: Sequence[RoutedMessage], tail: Value) -> tuple[list[Value], Value]:
    """Return the position of each message sent to one queue, and the new tail."""
    positions = []
    for send in sends:
        positions.append(tail)
        tail = choose(send.guard, plus(tail, 1), tail)
    return positions, tail


def _unknown_positions(sends: Sequence[RoutedMessage], tail: Value, facts: list[Formula]) -> tuple[list[Value], Value]:
    """Return positions between the old and the new tail, in any order. The real order of a loop is one of them."""
    end, positions = z3.FreshInt("tail"), []
    for send in sends:
        sorts = [bound.sort() for bound in send.variables]
        positions.append(position := z3.FreshFunction(*sorts, z3.IntSort())(*send.variables))
        within = conj(neg(int_less(position, tail)), int_less(position, end))
        facts.append(forall(send.variables, implies(send.guard, within)))
    is_any_sent = any_of(exists(send.variables, send.guard) for send in sends)
    facts += [neg(int_less(end, tail)), implies(int_less(tail, end), is_any_sent)]
    return positions, end
