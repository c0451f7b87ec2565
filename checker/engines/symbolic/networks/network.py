"""The interface of symbolic networks."""

from __future__ import annotations

from abc import ABC, abstractmethod
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass
from itertools import islice
from typing import Any, NamedTuple, Self

import z3

from .....models.language import ModelError, Ref
from ....ir import types as t
from ....ir.routes import Route
from ....semantics.state import Envelope
from ..code.domain_checks import check_domain
from ..code.frame import GuardedSend, unsupported_error
from ..context import EncodingContext
from ..formulas import values as v
from ..formulas.algebra import set_items
from ..formulas.fresh import VariableFactory
from ..formulas.groups import identity, pack
from ..formulas.logic import Formula, any_of, at_most, conj, disj, exists, neg
from ..formulas.values import Value

Endpoints = tuple[Ref[Any], Ref[Any]]

Disconnections = Sequence[tuple[Formula, v.Cases]]
"""Peers that a step disconnects, each with its path condition."""


@dataclass(frozen=True)
class RoutedMessage:
    """A payload that enters a route for each assignment of `variables` that satisfies `guard`."""

    guard: Formula
    route: Route
    message: Value
    variables: tuple[z3.ExprRef, ...] = ()


class Delivery(NamedTuple):
    """A deliverable message, the condition that it is present, and the network after delivery."""

    message: Value
    present: Formula
    network: SymbolicNetwork


@dataclass(frozen=True)
class ModelDecoder:
    """Functions that evaluate formulas and decode values in a solver model."""

    is_true: Callable[[Formula], bool]
    concrete: Callable[[t.Type, Value], Any]


@dataclass(frozen=True)
class SymbolicNetwork(ABC):
    """An immutable symbolic collection of messages in flight."""

    context: EncodingContext

    @abstractmethod
    def arbitrary(self, source: VariableFactory, name: str) -> SymbolicNetwork:
        """Return this kind of network with arbitrary contents."""

    @abstractmethod
    def under_way(self, sent: t.SentT, skip: int = 0) -> v.Set:
        """Return the in-flight messages of a class with their ends, apart from the first `skip` of each queue."""

    @abstractmethod
    def deliver(self, route: Route, source: VariableFactory, name: str) -> Delivery | None:
        """Encode a delivery on a route, or return None if none is possible. `name` prefixes its variables."""

    @abstractmethod
    def lose(self, route: Route, source: VariableFactory, name: str) -> tuple[Formula, SymbolicNetwork] | None:
        """Return the enabling condition of a loss and the resulting network, or None if the route is empty."""

    @abstractmethod
    def exceeds_capacity(self) -> Formula:
        """Encode that the capacity is exceeded."""

    @abstractmethod
    def enqueue(self, routed: Sequence[RoutedMessage], facts: list[Formula]) -> tuple[SymbolicNetwork, Formula]:
        """Add messages in order, and axioms to `facts`. Return the new network and its overflow condition."""

    @abstractmethod
    def merge(self, test: Formula, other: Self) -> Self:
        """Return `self if test else other`."""

    @abstractmethod
    def envelopes(self, decoder: ModelDecoder) -> Iterator[Envelope]:
        """Yield the in-flight messages in a solver model, in queue order where there is one."""

    def has_same_messages(self, other: Self, classes: frozenset[type]) -> bool:
        """Return whether both networks are known to hold the same messages of these classes."""
        return self is other

    def disconnect(self, process: Ref[Any], peers: Disconnections) -> SymbolicNetwork:
        """Drop messages between `process` and `peers`. The front end allows this only on networks with connections."""
        assert not peers, "a network without connections"
        return self

    def send(
        self, source: Ref[Any], sends: Sequence[GuardedSend], facts: list[Formula]
    ) -> tuple[SymbolicNetwork, Formula, Formula]:
        """Send messages. Return the new network and the conditions under which the step is pruned or fails.

        It fails if a message violates a literal bound or its receiver does not accept it.
        """
        if not sends:
            return self, False, False
        parts = [_route_send(self.context, source, sending) for sending in sends]
        after, full = self.enqueue([message for routed, _, _ in parts for message in routed], facts)
        cut = disj(full, *(pruned for _, pruned, _ in parts))
        return after, cut, any_of(failed for _, _, failed in parts)


def _route_send(
    context: EncodingContext, source: Ref[Any], sending: GuardedSend
) -> tuple[list[RoutedMessage], Formula, Formula]:
    """Route one send. Return the messages and the conditions under which the step is pruned or fails."""
    checks = check_domain(context, sending.type, sending.message)
    routed: list[RoutedMessage] = []
    failed = conj(sending.guard, checks.failed)
    if isinstance(sending.to, v.Cases):
        targets = list(v.guard_cases(sending.to, sending.guard))
    else:
        targets = [(Ref(sending.to.sort().name(), 0), sending.guard)]
    for target, guard in targets:
        handled = context.accepted(target)
        if sending.type.cls not in handled:
            failed = disj(failed, guard)
        elif guard is not False:
            route = Route(source, target, handled[sending.type.cls])
            payload = pack(context, route, identity(context, source), sending.to, checks.value)
            routed.append(RoutedMessage(guard, route, payload, sending.variables))
    return routed, exists(sending.variables, conj(sending.guard, checks.cut)), exists(sending.variables, failed)


def only_family(messages: v.Set) -> v.GuardedItem | None:
    """Return the guarded item that covers a set, if one does. With its variables left free, it is any one member."""
    families = list(islice(set_items(messages), 2))
    return families[0] if len(families) == 1 else None


def require_finitely_many(routed: Sequence[RoutedMessage], context: EncodingContext) -> None:
    """Raise `ModelError` if a step sends in an unbounded loop, which a network that counts messages cannot hold."""
    if any(message.variables for message in routed):
        what = "cannot send in a loop over an unbounded collection while the network is bounded"
        raise unsupported_error(context.program.place, what, instead="remove the network's bound too, or keep both")


def more_than(formulas: Sequence[Formula], most: int) -> Formula:
    """Encode that more than `most` formulas are true."""
    sure = sum(1 for formula in formulas if formula is True)
    unsure = [formula for formula in formulas if not isinstance(formula, bool)]
    if sure > most:
        return True
    if sure + len(unsure) <= most:
        return False
    return neg(at_most(unsure, most - sure))


def unbounded_network_error(context: EncodingContext, instead: str) -> ModelError:
    """Return the error for a network whose arbitrary state cannot be encoded."""
    return unsupported_error(
        context.program.place,
        f"the network {context.program.network} does not bound the number of messages in flight",
        because="induction starts from an arbitrary state, which needs bounded message counts and queue lengths",
        instead=f"declare {instead}",
    )
