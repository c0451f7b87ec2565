"""Set encoding of a network, exact for `MessageSet` and `Bag(copies=1)`.

It also over-approximates any `Bag` whose messages have unbounded fields: a delivered message may stay in the set, as if
there had been another copy. This only adds behaviours, so proofs remain sound.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass, replace
from enum import Enum
from typing import Any, Self

import z3

from ....ir import types as t
from ....ir.routes import Route
from ....semantics.state import Envelope
from ..code.collections import filter_set, from_items, normalize_set, union
from ..formulas import values as v
from ..formulas.algebra import choose, distinct, equal
from ..formulas.fresh import VariableFactory
from ..formulas.groups import payload_type
from ..formulas.logic import Formula, disj, neg
from ..formulas.renaming import with_fresh_variables
from ..formulas.values import Value
from .broadcasts import first_copies
from .network import ModelDecoder, RoutedMessage, more_than
from .unordered import UnorderedEncoding

MAX_DENSE_MESSAGES = 64
"""When looking for a counterexample, a route with more possible messages holds only `SPARSE_SLOTS` of them."""

SPARSE_SLOTS = 2


class DeliveryEffect(Enum):
    """The effect of delivery on the message set."""

    KEEPS = "keeps"
    REMOVES = "removes"
    MAY_REMOVE = "may remove"


@dataclass(frozen=True)
class SetEncoding(UnorderedEncoding):
    """A set of messages on each route."""

    receipt: DeliveryEffect

    def arbitrary(self, source: VariableFactory, name: str) -> SetEncoding:
        firsts = first_copies(self.context)
        own = {
            route: self._arbitrary_messages(route, source, f"{name}{route}") for route in dict.fromkeys(firsts.values())
        }
        held = {route: own[first] for route, first in firsts.items()}
        return replace(self, held=held, left=self.arbitrary_budget(source, name))

    def _arbitrary_messages(self, route: Route, source: VariableFactory, name: str) -> v.Set:
        if not self._is_sparse(route):
            return source.members(payload_type(self.context, route), name)
        slots = (source.value(t.OptionalT(route.message), f"{name} {i}") for i in range(SPARSE_SLOTS))
        return v.SymListSet(tuple((slot.present, slot.item) for slot in slots))

    def _is_sparse(self, route: Route) -> bool:
        return self.context.sparse and self.context.has_more_values_than(route.message, MAX_DENSE_MESSAGES)

    def messages(self, route: Route) -> v.Set:
        messages: v.Set = self.held[route]
        return messages

    def without(self, route: Route, message: Value, name: str) -> Self:
        if self.receipt is DeliveryEffect.KEEPS:
            return self
        stays: Formula = False
        if self.receipt is DeliveryEffect.MAY_REMOVE:
            stays = z3.FreshBool(name)
        left = filter_set(self.held[route], lambda x: disj(stays, neg(equal(x, message))))
        return replace(self, held={**self.held, route: left})

    def enqueue(self, routed: Sequence[RoutedMessage], facts: list[Formula]) -> tuple[SetEncoding, Formula]:
        held = dict(self.held)
        for message in routed:
            new = self._as_set(message)
            held[message.route] = union(held[message.route], new) if message.route in held else new
        after = replace(self, held=held)
        return after, after.exceeds_capacity()

    def _as_set(self, sent: RoutedMessage) -> v.Set:
        if sent.variables:
            return from_items(lambda: [with_fresh_variables(v.GuardedItem(sent.guard, sent.message, sent.variables))])
        one, type_ = v.SymListSet(((sent.guard, sent.message),)), t.SetT(payload_type(self.context, sent.route))
        return one if self._is_sparse(sent.route) else normalize_set(self.context, type_, one)

    def exceeds_capacity(self) -> Formula:
        """Encode that the capacity is exceeded. The capacity is ignored for unbounded message types."""
        present = [held for held in self.held.values() if isinstance(held, v.SymBitSet) or self.context.sparse]
        if self.capacity is None or len(present) < len(self.held):
            return False
        return more_than([guard for held in present for guard in _occupied(held)], self.capacity)

    def merge(self, test: Formula, other: Self) -> Self:
        held = {route: filter_set(present, lambda x: test) for route, present in self.held.items()}
        for route, present in other.held.items():
            held[route] = (
                choose(test, self.held[route], present) if route in held else filter_set(present, lambda x: neg(test))
            )
        return replace(self, held=held, left=choose(test, self.left, other.left))

    def envelopes(self, decoder: ModelDecoder) -> Iterator[Envelope]:
        for route, held in self.held.items():
            members: frozenset[Any] = decoder.concrete(t.SetT(route.message), held)
            yield from (Envelope(*route.ends, message) for message in members)


def _occupied(messages: v.SymBitSet | v.SymListSet) -> Iterable[Formula]:
    """Return a formula for each distinct message that may be in a finite set."""
    if isinstance(messages, v.SymBitSet):
        return messages.of.values()
    return [guard for guard, _ in distinct(messages)]
