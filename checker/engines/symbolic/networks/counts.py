"""Multiset encoding of a `Bag` network."""

from __future__ import annotations

import operator
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from functools import partial
from typing import Any, Self

from .....models.language import Bag
from ....ir import types as t
from ....ir.routes import Route
from ....semantics.state import Envelope
from ..code.domain_checks import check_domain
from ..formulas import values as v
from ..formulas.algebra import choose, equal
from ..formulas.fresh import VariableFactory
from ..formulas.lifting import enumerate_concrete, lift, lifter
from ..formulas.logic import Formula
from ..formulas.values import Value
from .network import ModelDecoder, RoutedMessage, more_than, require_finitely_many, unbounded_network_error
from .unordered import UnorderedEncoding

ZERO = v.constant(0)

SPARSE_COPIES = 2
"""The number of equal messages in a bag without limits when looking for a counterexample."""


@dataclass(frozen=True)
class MultisetEncoding(UnorderedEncoding):
    """A copy count for each concrete message on each route."""

    @property
    def copies(self) -> int | None:
        """The maximum number of identical messages in flight. Further copies are absorbed."""
        declared = self.context.program.network
        return self.context.bound(declared.copies) if isinstance(declared, Bag) else None

    def arbitrary(self, source: VariableFactory, name: str) -> MultisetEncoding:
        limits = [limit for limit in (self.copies, self.capacity) if limit is not None]
        if not limits and self.context.sparse:
            limits = [SPARSE_COPIES]
        if not limits:
            raise unbounded_network_error(self.context, "Bag(copies=...) or Bag(capacity=...)")
        numbers, held = range(min(limits) + 1), dict[Route, Mapping[Any, v.Cases]]()
        for route in self.context.routes:
            known = self.context.values(route.message)
            held[route] = {concrete: source.one_of(numbers, f"{name}{route}:{i}") for i, concrete in enumerate(known)}
        return replace(self, held=held, left=self.arbitrary_budget(source, name))

    def messages(self, route: Route) -> v.SymBitSet:
        counts: Mapping[Any, v.Cases] = self.held[route]
        return v.SymBitSet(
            {concrete: n.where(bool) for concrete, n in counts.items()}, lifter(self.context, route.message)
        )

    def without(self, route: Route, message: Value, name: str) -> Self:
        left = dict[Any, Value]()
        for concrete, count in self.held[route].items():
            taken = equal(lift(self.context, route.message, concrete), message)
            left[concrete] = choose(taken, count.map(lambda n: max(n - 1, 0)), count)
        return replace(self, held={**self.held, route: left})

    def enqueue(self, routed: Sequence[RoutedMessage], facts: list[Formula]) -> tuple[MultisetEncoding, Formula]:
        require_finitely_many(routed, self.context)
        held = {route: dict(counts) for route, counts in self.held.items()}
        for message in routed:
            counts = held.setdefault(message.route, {})
            for concrete, guard in enumerate_concrete(message.route.message, message.message):
                old = counts.get(concrete, ZERO)
                counts[concrete] = choose(message.guard, choose(guard, old.map(self._increment), old), old)
        after = replace(self, held=held)
        return after._within_capacity(), after.exceeds_capacity()

    def _increment(self, count: int) -> int:
        return count + 1 if self.copies is None else min(count + 1, self.copies)

    def _within_capacity(self) -> MultisetEncoding:
        """Drop counts above the capacity, since steps that produce them are pruned."""
        if self.capacity is None:
            return self
        most = t.Int(0, self.capacity)
        held = {
            route: {concrete: check_domain(self.context, most, count).value for concrete, count in counts.items()}
            for route, counts in self.held.items()
        }
        return replace(self, held=held)

    def exceeds_capacity(self) -> Formula:
        if self.capacity is None:
            return False
        counts = (count for counts in self.held.values() for count in counts.values())
        return more_than([bit for count in counts for bit in _in_unary(count)], self.capacity)

    def merge(self, test: Formula, other: Self) -> Self:
        every = dict.fromkeys((*self.held, *other.held))
        held = {route: _merge_counts(test, self.held.get(route, {}), other.held.get(route, {})) for route in every}
        return replace(self, held=held, left=choose(test, self.left, other.left))

    def envelopes(self, decoder: ModelDecoder) -> Iterator[Envelope]:
        for route, counts in self.held.items():
            for concrete, count in counts.items():
                number = next(n for n, guard in count.of.items() if decoder.is_true(guard))
                yield from [Envelope(*route.ends, concrete)] * number


def _in_unary(count: v.Cases) -> list[Formula]:
    """Return the unary encoding: formula i holds if the count exceeds i."""
    return [count.where(partial(operator.le, least)) for least in range(1, max(count.of) + 1)]


def _merge_counts(test: Formula, one: Mapping[Any, Value], other: Mapping[Any, Value]) -> dict[Any, Value]:
    every = dict.fromkeys((*one, *other))
    return {concrete: choose(test, one.get(concrete, ZERO), other.get(concrete, ZERO)) for concrete in every}
