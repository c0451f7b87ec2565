"""Encoding of `heard`: the senders of a message, among the stored messages and the Byzantine processes.

The result has one formula for each sender: a matching message is on a route from it to this process, or to any process
if the class is signed. A faulty process is a sender if some message within the class's domain matches. A lifted bound
excludes no message, which only adds senders and so disables no guard.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator
from types import MappingProxyType
from typing import Any

from .....models.language.records import is_signed
from .... import ir
from ....ir.features import heard_class
from ....ir.routes import Route
from ..formulas import groups
from ..formulas import values as v
from ..formulas.algebra import contains, equal, set_items
from ..formulas.logic import Formula, any_of, conj, disj, exists, neg
from ..formulas.renaming import with_fresh_variables
from ..formulas.skeletons import enumerate_domain
from ..formulas.values import Value
from ..system import faults
from .collections import collect_set
from .domain_checks import check_domain
from .frame import SymbolicFrame

Matcher = Callable[[v.GuardedItem], Formula]
"""Encodes that a guarded message is one of those that a step asks about."""


def _heard(f: SymbolicFrame, e: ir.Heard) -> Value:
    process, message = f.value(e.owner), f.value(e.message)

    def senders(route: Route) -> Iterator[v.GuardedItem]:
        if f.context.any_clusters.intersection(end.cluster for end in route.ends):
            yield from _senders(f, route, process, lambda element: equal(element.item, message))
        else:
            yield v.GuardedItem(contains(f.state.network.messages(route), message), v.constant(route.source))

    def is_forgeable() -> Formula:
        # A lifted bound rules out no message. That only adds senders, which cannot disable a step.
        checks = check_domain(f.context, heard_class(e), message)
        return neg(disj(checks.cut, checks.failed))

    return _collect(f, e, process, senders, is_forgeable)


def _heard_where(f: SymbolicFrame, e: ir.HeardWhere) -> Value:
    process = f.value(e.owner)

    def matches(message: v.GuardedItem) -> Formula:
        inner = f.inner(message)
        inner.bind(e.target, message.item)
        result: Formula = inner.value(e.condition)
        return result

    def is_forgeable() -> Formula:
        if isinstance(e.condition, ir.Literal):
            return bool(e.condition.value) and f.context.is_inhabited(heard_class(e))
        every = enumerate_domain(f.context, heard_class(e))
        return any_of(exists(element.variables, conj(element.guard, matches(element))) for element in every)

    return _collect(f, e, process, lambda route: _senders(f, route, process, matches), is_forgeable)


def _senders(f: SymbolicFrame, route: Route, process: v.SymProcess, matches: Matcher) -> Iterator[v.GuardedItem]:
    """Yield the sender of each matching message on a route that the process can hear."""
    for element in set_items(f.state.network.messages(route)):
        sender, receiver, message = groups.unpack(f.context, route, element.item)
        audible = conj(element.guard, is_signed(route.message.cls) or equal(receiver, process.ref))
        guard = conj(audible, matches(v.GuardedItem(audible, message, element.variables)))
        yield v.GuardedItem(guard, sender, element.variables)


def _collect(
    f: SymbolicFrame,
    e: ir.Heard | ir.HeardWhere,
    process: v.SymProcess,
    senders: Callable[[Route], Iterator[v.GuardedItem]],
    is_forgeable: Callable[[], Formula],
) -> v.Set:
    """Return the `senders` on the routes that the process can hear, and all faulty processes if they can forge one."""
    cls, own = heard_class(e).cls, groups.slot_of(process)
    held = f.state.network.held
    routes = (route for route in held if route.message.cls is cls and (is_signed(cls) or route.target == own))
    distinct = {(route.source, id(held[route])): route for route in routes}  # see `first_copies`
    found = [element for route in distinct.values() for element in senders(route)]
    if liars := faults.faulty_processes(f.state.faults):
        forgeable = is_forgeable()
        found += [v.GuardedItem(conj(is_faulty, forgeable), v.constant(ref)) for ref, is_faulty in liars.items()]
    return collect_set(f, ir.parts(e.type)[0], found, lambda: map(with_fresh_variables, found))


HEARING: MappingProxyType[type[ir.Expr], Callable[[SymbolicFrame, Any], Value]] = MappingProxyType(
    {ir.Heard: _heard, ir.HeardWhere: _heard_where}
)
"""Encoders for quorum receive."""
