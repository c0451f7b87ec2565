"""Build the network reduction for a protocol, or explain why it does not apply."""

from __future__ import annotations

from collections.abc import Callable
from contextlib import suppress

from ...models.language import MessageSet
from .. import ir
from ..core import NotReducible, Reduction, symmetry_of
from ..core.reduction.dead_messages import LocalAnalysis, LocalStateLimit
from ..core.reduction.local_moves import fullest_inboxes
from ..ir.features import heard_classes
from ..ir.instance import Instance
from ..ir.routes import find_routes
from ..semantics import PropertyEvaluator, System
from ..semantics.network import StandIn
from .local_state_limit import explain_limit
from .local_states import LocalReachability
from .network_reads import find_network_reads

MAX_DELIVERIES = 400_000
"""The budget of message deliveries, which amounts to a few seconds in CPython."""

QUICK_DELIVERIES = 15_000
"""The number of deliveries that CPython completes in the time it takes to compile the process."""

Accelerator = Callable[[], LocalAnalysis | None]
"""A per-process analysis in machine code, which returns None if it cannot run the model."""


def build_reduction(
    program: ir.Program,
    system: System,
    evaluator: PropertyEvaluator,
    look: Callable[[], None] = lambda: None,
    accelerator: Accelerator = lambda: None,
    *,
    accelerates_first: bool = False,
) -> Reduction:
    """Compute the possible messages of a system on a `MessageSet`, and those that are dead in each local state.

    A message that a property or guard reads is never dead. `look` is polled for cancellation. The `accelerator` is used
    if the processes have many local states, or at once if `accelerates_first`.

    Raises: `NotReducible` with the reason, or any exception from `look`.
    """
    if not isinstance(program.network, MessageSet):
        raise NotReducible(f"the network is {program.network}, which bounds or orders messages")
    seen = find_network_reads(program, [p.name for p in evaluator.properties])
    if seen.why_not:
        raise NotReducible(seen.why_not)
    routes = [(*route.ends, route.message.cls) for route in find_routes(Instance(program, system.protocol.parameters))]
    senders = {source for source, _, _ in routes}

    def in_python(budget: int) -> LocalAnalysis:
        silent, inboxes = set(system.refs) - senders, fullest_inboxes(system, routes)
        return LocalReachability(system, symmetry_of(system, program.asymmetric), silent, look, budget, inboxes)

    analysis = None
    with suppress(LocalStateLimit):
        analysis = None if accelerates_first and senders else in_python(min(QUICK_DELIVERIES, MAX_DELIVERIES))
    try:
        analysis = analysis or accelerator() or in_python(MAX_DELIVERIES)
    except LocalStateLimit as limit:
        raise explain_limit(program, system, limit) from limit
    envelopes = sorted(analysis.envelopes, key=system.key)
    bits = {envelope: 1 << number for number, envelope in enumerate(envelopes)}
    observed = sum(bit for envelope, bit in bits.items() if type(envelope.message) in seen.classes)
    asked = {record.cls for record in heard_classes(program)}
    heard = sum(bit for envelope, bit in bits.items() if type(envelope.message) in asked)
    dead = analysis.dead_messages({envelope: bit & ~observed & ~heard for envelope, bit in bits.items()})
    consumed = sum(bit for envelope, bit in bits.items() if system.network_semantics.is_consumed(envelope))
    single = 0 if isinstance(program.network, StandIn) and program.network.merges else consumed
    return Reduction(tuple(envelopes), dead, observed, heard=heard, consumed=consumed, single=single, analysis=analysis)
