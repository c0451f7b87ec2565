"""The messages sent so far on a `Bag` or `Fifo`. A `MessageSet` is its own history."""

from __future__ import annotations

from dataclasses import dataclass
from functools import partial

from ....ir import types as t
from ..context import EncodingContext
from ..formulas import values as v
from ..formulas.algebra import any_member, contains
from ..formulas.fresh import VariableFactory
from ..formulas.logic import Formula, neg
from .network import SymbolicNetwork
from .sets import DeliveryEffect, SetEncoding


@dataclass(frozen=True)
class History(SetEncoding):
    """A set of messages that only grows, without the limits of the network."""

    @property
    def capacity(self) -> None:
        return None

    def arbitrary_budget(self, source: VariableFactory, name: str) -> None:
        return None


def empty_history(context: EncodingContext) -> History | None:
    """Return the history of an initial state, or None if states keep none."""
    return History(context, {}, None, DeliveryEffect.KEEPS) if context.keeps_sent else None


def arbitrary_history(network: SymbolicNetwork, source: VariableFactory, name: str) -> SetEncoding | None:
    """Return any history that includes the messages in flight, or None if states keep none."""
    if (empty := empty_history(network.context)) is None:
        return None
    history = empty.arbitrary(source, f"{name}sent ")
    for kind in dict.fromkeys(t.SentT(route.message) for route in network.context.routes):
        is_missing = partial(_lacks, history.under_way(kind))
        source.known.append(neg(any_member(network.under_way(kind), is_missing)))
    return history


def _lacks(messages: v.Set, message: v.Value) -> Formula:
    return neg(contains(messages, message))
