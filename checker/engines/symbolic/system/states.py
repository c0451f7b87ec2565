"""Constructors for the default state and for an arbitrary state."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from contextlib import suppress
from dataclasses import replace
from typing import Any

import z3

from .....models.language import Bag, Fifo, ModelError, Ref
from .... import ir
from ....ir.callgraph import NETWORK_READS, fields_written, walk_reachable
from .. import networks
from ..code.collections import normalize_set
from ..code.frame import Effects, SymbolicFrame
from ..code.maps import normalize_map
from ..code.statements import EXPRESSIONS, STATEMENTS
from ..context import EncodingContext
from ..formulas.algebra import any_member, equal
from ..formulas.fresh import VariableFactory
from ..formulas.groups import GroupFields, actor_fields
from ..formulas.logic import Formula, implies, neg
from ..formulas.values import Value, constant
from ..formulas.widening import widen_value
from ..networks.history import arbitrary_history, empty_history
from . import faults
from .symbolic_state import Fields, SymbolicState


def default_state(context: EncodingContext) -> SymbolicState:
    """Return the state before initialisation, in which every field has its default."""
    faults.require_supported(context)
    processes = {ref: _defaults(context, context.class_of(ref).fields) for ref in context.refs}
    groups = {ref.cluster: _uniform(fields) for ref, fields in processes.items() if ref.cluster in context.any_clusters}
    shared = _defaults(context, context.program.shared)
    network, sent = networks.empty(context), empty_history(context)
    return SymbolicState(context, shared, processes, network, faults.initial_states(context), groups, sent)


def _uniform(fields: Fields) -> GroupFields:
    return GroupFields(lambda name, process: fields[name])


def _defaults(context: EncodingContext, fields: tuple[ir.Field, ...]) -> Fields:
    return {field.name: default(context, field) for field in fields}


def default(context: EncodingContext, field: ir.Field) -> Value:
    """Encode the default value of a field."""
    nowhere = SymbolicState(context, {}, {})
    frame = SymbolicFrame(EXPRESSIONS, STATEMENTS, nowhere, None, Effects())
    value = widen_value(frame.value(field.default), field.default.type, field.type)
    return normalize_set(context, field.type, normalize_map(context, field.type, value))


def arbitrary_state(context: EncodingContext, source: VariableFactory, name: str = "") -> SymbolicState:
    """Return an arbitrary state whose fields are within their domains."""
    faults.require_supported(context)
    shared = _arbitrary_fields(source, context.program.shared, name)
    groups = {
        ref.cluster: _arbitrary_group(source, ref, name) for ref in context.refs if ref.cluster in context.any_clusters
    }
    processes = {
        ref: actor_fields(context, ref, groups[ref.cluster])
        if ref.cluster in groups
        else _arbitrary_fields(source, context.class_of(ref).fields, f"{name}{ref!r}.")
        for ref in context.refs
    }
    network = networks.arbitrary(context, source, name)
    broken, sent = faults.arbitrary_states(context, source, name), arbitrary_history(network, source, name)
    state = SymbolicState(context, shared, processes, network, broken, groups, sent)
    for ref, is_faulty in faults.faulty_processes(state.faults).items():
        source.known += [implies(is_faulty, fact) for fact in _idle(state, ref)]
    return state


def arbitrary_state_for(
    context: EncodingContext, source: VariableFactory, code: Sequence[ir.Node], name: str = ""
) -> SymbolicState:
    """Return a state in which only what some code can reach is arbitrary. The rest need not have an encoding."""
    nodes = list(walk_reachable(context.code, *code))
    used = {node.name for node in nodes if isinstance(node, ir.ReadField | ir.ToField)}

    def draw(fields: tuple[ir.Field, ...], prefix: str) -> Fields:
        return _arbitrary_fields(source, tuple(field for field in fields if field.name in used), prefix)

    shared = draw(context.program.shared, name)
    processes = {ref: draw(context.class_of(ref).fields, f"{name}{ref!r}.") for ref in context.refs}
    state = SymbolicState(context, shared, processes, faults=faults.arbitrary_states(context, source, name))
    if not any(isinstance(node, NETWORK_READS) for node in nodes):
        return state
    network = networks.arbitrary(context, source, name)
    return replace(state, network=network, sent=arbitrary_history(network, source, name))


def with_plain_network(program: ir.Program) -> ir.Program:
    """Return a program whose network holds any set of messages, unless its code can see their order."""
    sees_order = any(isinstance(node, ir.UnderWayAfter) for node in ir.walk(*program.functions.values()))
    if isinstance(program.network, Bag | Fifo) and not sees_order:
        return program.replaced(network=Bag(copies=1))
    return program


def _idle(state: SymbolicState, ref: Ref[Any]) -> Iterator[Formula]:
    """Yield what holds for a process that never takes a step: it is up, is unchanged, and has sent nothing."""
    context = state.context
    yield neg(faults.is_down(state.faults, ref))
    program = context.program
    initialised = fields_written(program, *(program.functions[name] for name in program.initial))
    for field in context.class_of(ref).fields:
        if field.name in initialised:
            continue
        with suppress(ModelError):  # assuming less is sound
            yield equal(state.processes[ref][field.name], default(context, field))
    for message in dict.fromkeys(route.message for route in context.routes if route.source == ref):
        messages = (state.sent or state.network).under_way(ir.SentT(message))
        yield neg(any_member(messages, lambda sent: equal(sent.items[0], constant(ref))))


def _arbitrary_group(source: VariableFactory, ref: Ref[Any], prefix: str) -> GroupFields:
    process = z3.FreshConst(z3.DeclareSort(ref.cluster), "process")
    fields = source.context.class_of(ref).fields
    functions = {f.name: source.function(f.type, f"{prefix}{ref.cluster}.{f.name}", (), process) for f in fields}
    return GroupFields(lambda name, process: functions[name](process))


def _arbitrary_fields(source: VariableFactory, fields: tuple[ir.Field, ...], prefix: str) -> Fields:
    return {field.name: source.value(field.type, f"{prefix}{field.name}") for field in fields}
