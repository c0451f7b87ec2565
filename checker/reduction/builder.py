"""Build the network reduction for a protocol, or explain why it does not apply."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from functools import cache

from ...models.language import MessageSet
from ...models.semantics import Envelope, PropertyEvaluator, System
from ...models.semantics.state import Locals
from .. import ir
from ..core import NotReducible, Reduction, symmetry_of
from ..ir.instance import Instance
from ..ir.routes import find_routes
from .local_state_limit import too_many_local_states
from .local_states import Accelerator, LocalReachability, LocalStateLimit
from .network_reads import find_network_reads


def build_reduction(
    program: ir.Program,
    system: System,
    evaluator: PropertyEvaluator,
    look: Callable[[], None] = lambda: None,
    accelerator: Accelerator | None = None,
) -> Reduction:
    """Compute the possible messages of a system on a `MessageSet`, and those that are dead in each local state.

    A message that a property reads is never dead. `look` is polled for cancellation.

    Raises: `NotReducible` with the reason, or any exception from `look`.
    """
    if not isinstance(program.network, MessageSet):
        raise NotReducible(f"the network is {program.network}, which bounds or orders messages")
    seen = find_network_reads(program, [p.name for p in evaluator.properties])
    if seen.why_not:
        raise NotReducible(seen.why_not)
    try:
        return _reduction(program, system, seen.classes, look, accelerator)
    except LocalStateLimit as limit:
        raise too_many_local_states(program, system, limit.process) from limit


def _reduction(
    program: ir.Program,
    system: System,
    classes: frozenset[type],
    look: Callable[[], None],
    accelerator: Accelerator | None,
) -> Reduction:
    sources = {route.source for route in find_routes(Instance(program, system.protocol.parameters))}
    silent = set(system.refs) - sources
    closure = LocalReachability(system, symmetry_of(system, program.asymmetric), silent, look, accelerator)
    envelopes = sorted(closure.envelopes, key=system.key)
    bits = {envelope: 1 << number for number, envelope in enumerate(envelopes)}
    judged = sum(bit for envelope, bit in bits.items() if type(envelope.message) in classes)
    mask = cache(lambda ignored: sum(bits[envelope] for envelope in ignored) & ~judged)
    dead = tuple({fields: mask(ignored) for fields, ignored in of.items()} for of in _dead_messages(system, closure))
    return Reduction(tuple(envelopes), dead, judged)


def _dead_messages(system: System, closure: LocalReachability) -> list[Mapping[Locals, frozenset[Envelope]]]:
    """Return the dead messages of every process, deriving those of unexplored processes by symmetry."""
    dead = closure.dead()
    for (one, other), swap in closure.swaps.items():
        if (known := dead.get(system.number(one))) is not None:
            number = system.number(other)
            image = cache(lambda ignored, swap=swap: frozenset(map(swap.envelope, ignored)))
            dead[number] = {swap.process(number, fields): image(ignored) for fields, ignored in known.items()}
    return [dead.get(number, {}) for number in range(len(system.refs))]
