"""Base class for networks that deliver messages in any order."""

from __future__ import annotations

from abc import abstractmethod
from collections.abc import Iterator
from dataclasses import dataclass, replace
from typing import Any, Self

from .....models.language import Bag, Ref, Sent
from ....ir import types as t
from ....ir.routes import Route
from ..context import EncodingContext
from ..formulas import values as v
from ..formulas.algebra import contains, equal, is_known_empty, merge_values, set_items
from ..formulas.fresh import VariableFactory
from ..formulas.groups import is_in, pack, payload_type, unpack
from ..formulas.lifting import lifter
from ..formulas.logic import Formula, any_of, conj
from ..formulas.values import Value
from ..system.faults import has_budget, spend_budget
from .network import Delivery, SymbolicNetwork, only_family


@dataclass(frozen=True)
class UnorderedEncoding(SymbolicNetwork):
    """An unordered network: the contents of each route (`held`) and the duplication budget (None if unbounded)."""

    held: dict[Route, Any]
    left: Value

    @abstractmethod
    def messages(self, route: Route) -> v.Set:
        """Return the distinct messages on a route."""

    @abstractmethod
    def without(self, route: Route, message: Value, name: str) -> Self:
        """Return the network after removing one copy of a message."""

    @property
    def capacity(self) -> int | None:
        """The maximum number of messages in flight."""
        declared = self.context.program.network
        return self.context.bound(declared.capacity) if isinstance(declared, Bag) else None

    def arbitrary_budget(self, source: VariableFactory, name: str) -> Value:
        """Return an arbitrary remaining duplication budget."""
        declared = self.context.program.network
        most = self.context.bound(declared.duplicates) if isinstance(declared, Bag) else 0
        return None if most is None else source.one_of(range(most + 1), f"{name}duplicates")

    def under_way(self, sent: t.SentT, skip: int = 0) -> v.Set:
        assert isinstance(sent.message, t.RecordT)
        by_route = [(route, self.messages(route)) for route in self.held if route.message.cls is sent.message.cls]
        known = [(route, present) for route, present in by_route if isinstance(present, v.SymBitSet)]
        if len(known) < len(by_route):
            every = _predicate(self.context, by_route)
            is_finite = not any(isinstance(present, v.SymPredicateSet) for _, present in by_route)
            if not is_finite:
                return every
            return v.SymListSet(tuple((element.guard, element.item) for element in every.elements()))
        pairs = {Sent(*w.ends, concrete): guard for w, present in known for concrete, guard in present.of.items()}
        return v.SymBitSet(pairs, lifter(self.context, sent))

    def has_same_messages(self, other: Self, classes: frozenset[type]) -> bool:
        routes = (route for route in (*self.held, *other.held) if route.message.cls in classes)
        return all(self.held.get(route) is other.held.get(route) for route in routes)

    def deliver(self, route: Route, source: VariableFactory, name: str) -> Delivery | None:
        picked = self._pick(route, source, name)
        if picked is None:
            return None
        return Delivery(*picked, self.without(route, picked[0], f"{name} stays"))

    def duplicate(self, route: Route, source: VariableFactory, name: str) -> Delivery | None:
        """Deliver an arbitrary message and leave it in flight."""
        picked = self._pick(route, source, name)
        if picked is None:
            return None
        message, present = picked
        return Delivery(message, conj(present, has_budget(self.left)), replace(self, left=spend_budget(self.left)))

    def lose(self, route: Route, source: VariableFactory, name: str) -> tuple[Formula, SymbolicNetwork] | None:
        picked = self._pick(route, source, name)
        return None if picked is None else (picked[1], self.without(route, picked[0], f"{name} stays"))

    def _pick(self, route: Route, source: VariableFactory, name: str) -> tuple[Value, Formula] | None:
        """Return an arbitrary message on a route and the condition that it is present."""
        if route not in self.held or is_known_empty(present := self.messages(route)):
            return None
        if not isinstance(present, v.SymBitSet):
            if (only := only_family(present)) is not None:
                return only.item, only.guard
            message = source.value(payload_type(self.context, route), name)
            return message, contains(present, message)
        which = source.one_of([key for key, guard in present.of.items() if guard is not False], name)
        message = merge_values((present.lift(key), guard) for key, guard in which.of.items())
        return message, any_of(conj(guard, present.of[key]) for key, guard in which.of.items())


def _predicate(context: EncodingContext, found: list[tuple[Route, v.Set]]) -> v.SymPredicateSet:
    def is_end(end: Ref[Any], ref: Value) -> Formula:
        if end.cluster in context.any_clusters:
            return is_in(ref, [end.cluster])
        return equal(ref, v.constant(end))

    def is_on(route: Route, present: v.Set, source: Value, target: Value, message: Value) -> Formula:
        ends = conj(is_end(route.source, source), is_end(route.target, target))
        return ends is not False and conj(ends, contains(present, pack(context, route, source, target, message)))

    def every() -> Iterator[v.GuardedItem]:
        for route, present in found:
            for r in set_items(present):
                yield v.GuardedItem(r.guard, v.SymTuple(unpack(context, route, r.item)), r.variables)

    return v.SymPredicateSet(lambda item: any_of(is_on(*held, *item.items) for held in found), every)
