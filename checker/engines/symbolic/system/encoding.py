"""Encode a state of the reference engine as a symbolic state without variables."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import replace
from typing import Any, assert_never

from .....models.language import Bag, Byzantine, Crash, Partition
from .....models.language.faults import Fault
from .... import ir
from ....semantics import State, System
from ....semantics.state import Envelope, Locals
from ..code.frame import GuardedSend
from ..context import EncodingContext
from ..formulas import values as v
from ..formulas.lifting import lift
from ..networks import SymbolicNetwork, empty
from ..networks.history import empty_history
from ..networks.unordered import UnorderedEncoding
from .faults import FaultState, SymbolicByzantine, SymbolicCrashes, SymbolicPartitions
from .symbolic_state import Fields, SymbolicState


def encode_state(context: EncodingContext, system: System, state: State) -> SymbolicState:
    """Return the symbolic form of a state."""
    processes = zip(system.refs, state.processes, strict=True)
    history = empty_history(context)
    return SymbolicState(
        context,
        _fields(context, context.program.shared, [f.name for f in system.shape.fields], state.shared),
        {ref: _process(context, system, ref, fields) for ref, fields in processes},
        encode_network(context, system, state),
        tuple(_fault(context, *pair) for pair in zip(context.program.faults, state.faults, strict=True)),
        sent=_send_all(history, sorted(state.sent, key=system.key)) if history else None,
    )


def _process(context: EncodingContext, system: System, ref: Any, fields: Locals) -> Fields:
    names = [f.name for f in system.shape.shapes[ref.cluster].fields]
    return _fields(context, context.class_of(ref).fields, names, fields)


def _fields(context: EncodingContext, declared: tuple[ir.Field, ...], names: list[str], concrete: Locals) -> Fields:
    types = {field.name: field.type for field in declared}
    return {name: lift(context, types[name], value) for name, value in zip(names, concrete, strict=True)}


def encode_network(context: EncodingContext, system: System, state: State) -> SymbolicNetwork:
    """Return the network of a state, by sending its messages again in order."""
    network = _send_all(empty(context), system.network_semantics.contents(state.network))
    if isinstance(network, UnorderedEncoding) and isinstance(context.program.network, Bag):
        network = replace(network, left=v.constant(state.network[0]))
    return network


def _send_all(network: SymbolicNetwork, envelopes: Iterable[Envelope]) -> SymbolicNetwork:
    context = network.context
    for envelope in envelopes:
        type_ = context.accepted(envelope.target)[type(envelope.message)]
        sending = GuardedSend(True, v.constant(envelope.target), type_, lift(context, type_, envelope.message))
        network, cut, failed = network.send(envelope.source, [sending], [])
        assert not cut
        assert not failed
    return network


def _fault(context: EncodingContext, fault: Fault, kept: Any) -> FaultState:
    left, broken = kept
    if isinstance(fault, Byzantine):
        return SymbolicByzantine(v.SymBitSet(dict.fromkeys(broken, True), v.constant))
    if isinstance(fault, Crash):
        return SymbolicCrashes(v.constant(left), v.SymBitSet(dict.fromkeys(broken, True), v.constant))
    if isinstance(fault, Partition):
        side = next((side for side in broken if context.refs[0] in side), frozenset[Any]())
        return SymbolicPartitions(v.constant(left), v.constant(side))
    assert_never(fault)
