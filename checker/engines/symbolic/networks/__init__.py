"""Symbolic networks: messages in flight, sending, delivery and loss.

Without bounds, each encoding only adds behaviours. A set ignores the capacity, a message of a `Bag` may stay in flight
after its delivery, and a step that sends to a `Fifo` in an unbounded loop sends in any order.
"""

from __future__ import annotations

from collections.abc import Iterator

from .....models.language import Bag, Fifo
from ....ir.routes import Route
from ..code.frame import unsupported_error
from ..context import EncodingContext
from ..formulas import values as v
from ..formulas.fresh import VariableFactory
from ..formulas.groups import payload_type
from ..formulas.logic import neg
from .counts import MultisetEncoding
from .decoding import decode_network
from .network import Delivery, SymbolicNetwork
from .positions import PositionEncoding
from .queues import QueueEncoding
from .sets import DeliveryEffect, SetEncoding


def empty(context: EncodingContext) -> SymbolicNetwork:
    """Return an empty network in the representation that suits the model."""
    declared = context.program.network
    if isinstance(declared, Fifo):
        if context.any_clusters:
            what = "cannot encode a Fifo network for a cluster of any size"
            raise unsupported_error(context.program.place, what, instead="prove the property for a fixed size")
        is_unbounded = context.free and context.bound(declared.capacity) is None
        return PositionEncoding(context, {}, {}) if is_unbounded else QueueEncoding(context, {})
    if not isinstance(declared, Bag) or not context.program.clusters:
        return SetEncoding(context, {}, v.constant(0), DeliveryEffect.KEEPS)
    budget = context.bound(declared.duplicates)
    left = None if budget is None else v.constant(budget)
    if covers_duplicates(context):
        return SetEncoding(context, {}, left, DeliveryEffect.MAY_REMOVE)
    if not context.routes or (declared.copies is not None and context.bound(declared.copies) == 1):
        return SetEncoding(context, {}, left, DeliveryEffect.REMOVES)
    is_uncounted = context.free and context.bound(declared.copies) is None and context.bound(declared.capacity) is None
    if is_uncounted or any(context.is_unbounded(payload_type(context, route)) for route in context.routes):
        return SetEncoding(context, {}, left, DeliveryEffect.MAY_REMOVE)
    return MultisetEncoding(context, {}, left)


def covers_duplicates(context: EncodingContext) -> bool:
    """Return whether any delivery may leave its message in flight, so that duplication needs no move of its own."""
    declared = context.program.network
    return (
        isinstance(declared, Bag)
        and context.bound(declared.duplicates) is None
        and context.bound(declared.capacity) is None
    )


def arbitrary(context: EncodingContext, source: VariableFactory, name: str) -> SymbolicNetwork:
    """Return a network with arbitrary sendable messages. Raises: `ModelError` if it needs a bound and has none."""
    network = empty(context).arbitrary(source, name)
    source.known.append(neg(network.exceeds_capacity()))
    return network


def lossy_routes(context: EncodingContext) -> Iterator[Route]:
    """Yield the routes that can lose messages. For FIFO networks, yield one route per queue."""
    declared = context.program.network
    if isinstance(declared, Bag) and declared.loses:
        yield from context.routes
    if isinstance(declared, Fifo) and declared.loses:
        yield from {(route.source, route.target): route for route in context.routes}.values()


__all__ = ["Delivery", "SymbolicNetwork", "arbitrary", "covers_duplicates", "decode_network", "empty", "lossy_routes"]
