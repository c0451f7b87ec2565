"""The bounds of a protocol with external nodes. It has no IR, so they come from its declarations."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import astuple

from ....models.language import Crash, ModelError, Protocol
from ....models.language.arithmetic import names_in
from ....models.language.parameters import without_derived
from ....models.language.protocol import try_parameters
from ...engines.external.activity import usage
from ...semantics import System
from ...semantics import domains as d
from ...semantics.node_protocol import BadReply, from_json, parse_reply
from ...semantics.shape import Shape

STRAIGHT_WIDENINGS = (14, 6, 3, 1)
"""The amounts by which straight walks try to raise each bound."""

NUMBER_WIDENING = 1000

MAX_ARGUMENTS = 5000
"""The most choices of arguments that such an amount may give an action."""


def bound_names(protocol: Protocol) -> list[str]:
    """Return the parameters that limit a field, an argument, a fault or the network, in order of declaration."""
    model = type(protocol)
    shape = Shape(protocol)
    limits = {*_limits_of_steps(shape), *list_field_bounds(shape)}
    free = without_derived(model, protocol.parameters)
    return [name for name in model._defaults if name in limits and type(free.get(name)) is int]


def list_field_bounds(shape: Shape) -> set[str]:
    """Return the parameters that limit a field."""
    fields = [*shape.fields, *(field for process in shape.shapes.values() for field in process.fields)]
    return {name for field in fields for name in _limits(field.domain)}


def _limits_of_steps(shape: Shape) -> Iterator[str]:
    """Yield the bounds of the arguments of actions, of the faults and of the network."""
    model = type(shape.protocol)
    for process in shape.shapes.values():
        for action in process.actions:
            for argument in action.parameters:
                yield from _limits(argument.domain)
    for count in (*astuple(model.network), *(fault.times for fault in model.faults if isinstance(fault, Crash))):
        if isinstance(count, str):
            yield from names_in(count)


def _limits(domain: d.Domain) -> Iterator[str]:
    if isinstance(domain, d.IntDomain | d.SequenceDomain) and domain.bound:
        yield domain.bound
    if isinstance(domain, d.SymbolDomain) and isinstance(domain.cls.size, str):
        yield from names_in(domain.cls.size)
    for part in domain.parts:
        yield from _limits(part)


def raise_bounds(protocol: Protocol, amounts: Mapping[str, int]) -> Protocol:
    """Return the protocol with each bound higher by its amount, or by as much of that as the protocol accepts.

    One of these bounds rises further if a `@fits` method ties it to another.
    """
    given = protocol.parameters
    for name, amount in amounts.items():
        values = range(given[name] + amount, protocol.parameters[name], -1)
        # The search for tied bounds is too slow to repeat for each of a thousand values.
        with_tied = {given[name] + min(amount, widening) for widening in (amount, *STRAIGHT_WIDENINGS)}
        for value in values:
            higher = try_parameters(protocol, {name: value}, amounts.keys() if value in with_tied else ())
            if higher is not None:
                protocol = higher
                break
    return protocol


def widen_for_straight_walks(protocol: Protocol, free: Sequence[str], *, has_clocks: bool) -> Protocol:
    """Return the protocol with room for long walks, as far as the arguments of its actions can still be listed.

    The timers of nodes with clocks cannot be held back, so a bound that limits only their numbers goes much higher.
    """
    costly = _list_costly_bounds(protocol)
    for amount in STRAIGHT_WIDENINGS:
        amounts = {name: NUMBER_WIDENING if has_clocks and name not in costly else amount for name in free}
        wider = raise_bounds(protocol, amounts)
        with suppress(ModelError):
            actions = [action for process in System(wider).shape.shapes.values() for action in process.actions]
            sizes = [action.arguments.cardinality for action in actions]
            if max(sizes, default=0) <= MAX_ARGUMENTS:
                return wider
    return protocol


def _list_costly_bounds(protocol: Protocol) -> set[str]:
    """Return the bounds other than those that limit only integers in fields."""
    shape = Shape(protocol)
    fields = [*shape.fields, *(field for process in shape.shapes.values() for field in process.fields)]
    return {*_limits_of_steps(shape), *(name for field in fields for name in _limits_of_sizes(field.domain))}


def _limits_of_sizes(domain: d.Domain) -> Iterator[str]:
    if isinstance(domain, d.MapDomain | d.SymbolDomain):
        yield from _limits(domain)
    elif isinstance(domain, d.SequenceDomain) and domain.bound:
        yield domain.bound
    for part in domain.parts:
        yield from _limits_of_sizes(part)


def used_at_start(system: System) -> dict[str, int]:
    """Return what the nodes use of each bound at the start, such as a term and an entry for bootstrapping.

    Raises: `ModelError` for a bad node.
    """
    amounts: dict[str, int] = {}
    assert system.nodes is not None
    for number, ref in enumerate(system.refs):
        defaults = system.shape.shapes[ref.cluster].initial
        line = system.nodes.start_reply(number)
        try:
            reply = parse_reply(line, len(system.refs))
            system.nodes.observe(number, defaults, reply)
        except BadReply as bad:
            raise bad.error([system.nodes.start_line(number)]) from None
        for at, field in system.nodes.reported(number):
            usual = _largest(usage(field.domain, defaults[at]))
            if field.name not in reply.fields:  # it is optional
                continue
            value = from_json(field.domain, reply.fields[field.name], system.refs)
            for name, used in _largest(usage(field.domain, value)).items():
                amounts[name] = max(amounts.get(name, 0), used - usual.get(name, 0))
    return amounts


def _largest(usages: Iterable[tuple[str, int]]) -> dict[str, int]:
    return dict(sorted(usages))
