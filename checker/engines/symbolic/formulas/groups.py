"""Clusters of any size.

Their identities are an uninterpreted sort and their fields are functions of it. A step changes one process, the
*actor*: an arbitrary constant of that sort. The state keeps the actor's fields under the cluster's first `Ref`, as it
keeps those of an ordinary process, and the fields of all others are those of the state before the step.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterator
from dataclasses import dataclass, field, replace
from typing import Any

import z3

from .....models.language import Ref
from ....ir import types as t
from ....ir.routes import Route
from ..context import EncodingContext
from ..system.symbolic_state import Fields, SymbolicState
from . import values as v
from .algebra import choose, occurs_in
from .logic import Formula, neg, same_term
from .values import Value


@dataclass(frozen=True)
class GroupFields:
    """The fields of a cluster's processes before the step. `make` maps a field name and an identity to a value."""

    make: Callable[[str, z3.ExprRef], Value]
    _made: dict[tuple[str, int], tuple[z3.ExprRef, Value]] = field(default_factory=dict)

    def read(self, name: str, identity: z3.ExprRef) -> Value:
        """Return a field. The same question gets the same object, by which unchanged fields are recognised."""
        key = name, identity.get_id()
        if key not in self._made:
            self._made[key] = identity, self.make(name, identity)
        return self._made[key][1]


def cluster_of(process: v.SymProcess) -> str:
    """Return the name of a process's cluster."""
    name: str = next(iter(process.ref.of)).cluster if isinstance(process.ref, v.Cases) else process.ref.sort().name()
    return name


def slot_of(process: v.SymProcess) -> Ref[Any] | None:
    """Return the key of a process's fields in its state, or None if it may be one of several processes."""
    if isinstance(process.ref, v.Cases):
        return process.ref.constant
    first: Ref[Any] = Ref(cluster_of(process), 0)
    return first if process.ref.eq(identity(process.state.context, first)) else None


def identity(context: EncodingContext, ref: Ref[Any]) -> Value:
    """Return the identity of the process whose fields a state keeps under `ref`."""
    if ref.cluster in context.any_clusters:
        return z3.Const(f"actor of {ref.cluster}", z3.DeclareSort(ref.cluster))
    return v.constant(ref)


def is_in(ref: Value, clusters: Collection[str]) -> Formula:
    """Encode that an identity is in one of these clusters."""
    if isinstance(ref, v.Cases):
        return ref.where(lambda candidate: candidate.cluster in clusters)
    return ref.sort().name() in clusters


def peers(own: z3.ExprRef) -> v.SymPredicateSet:
    """Return the identities of the other processes in a cluster of any size."""

    def elements() -> Iterator[v.GuardedItem]:
        other = z3.FreshConst(own.sort(), "peer")
        yield v.GuardedItem(neg(same_term(other, own)), other, (other,))

    return v.SymPredicateSet(lambda ref: occurs_in(elements(), ref), elements)


def read_field(process: v.SymProcess, name: str) -> Value:
    """Return a field of an ordinary process, or of any process of a cluster of any size."""
    state = process.state
    if (slot := slot_of(process)) is not None:
        return state.processes[slot][name]
    first: Ref[Any] = Ref(cluster_of(process), 0)
    actor, group, own = identity(state.context, first), state.groups[first.cluster], state.processes[first][name]
    other = group.read(name, process.ref)
    if own is group.read(name, actor):
        return other
    return choose(same_term(process.ref, actor), own, other)


def actor_fields(context: EncodingContext, ref: Ref[Any], group: GroupFields) -> Fields:
    """Return the fields of a cluster's actor before the step."""
    return {field.name: group.read(field.name, identity(context, ref)) for field in context.class_of(ref).fields}


def processes(group: v.SymGroup, apart: bool) -> Iterator[v.GuardedItem]:
    """Yield the processes of some clusters. With `apart`, the actor is separate from the unchanged others."""
    context = group.states[0].context

    def item(states: tuple[SymbolicState, ...], ref: Value) -> Value:
        processes = tuple(v.SymProcess(state, ref) for state in states)
        return v.SymTuple(processes) if group.zipped else processes[0]

    for ref in (ref for cluster in group.clusters for ref in context.cluster(cluster)):
        own = identity(context, ref)
        if apart or ref.cluster not in context.any_clusters:
            yield v.GuardedItem(True, item(group.states, own))
        if ref.cluster in context.any_clusters:
            other = z3.FreshConst(own.sort(), "process")
            states = tuple(_without_step(state, ref) for state in group.states) if apart else group.states
            yield v.GuardedItem(neg(same_term(other, own)) if apart else True, item(states, other), (other,))


def _without_step(state: SymbolicState, ref: Ref[Any]) -> SymbolicState:
    before = actor_fields(state.context, ref, state.groups[ref.cluster])
    return replace(state, processes={**state.processes, ref: before})


def payload_type(context: EncodingContext, route: Route) -> t.Type:
    """Return the type of what a route holds: the message, after those ends that are in a cluster of any size."""
    ends = [t.RefT(context.class_of(end).type.classes[0]) for end in route.ends if end.cluster in context.any_clusters]
    return t.TupleT((*ends, route.message)) if ends else route.message


def pack(context: EncodingContext, route: Route, source: Value, target: Value, message: Value) -> Value:
    """Return a value of the route's payload type."""
    pairs = zip(route.ends, (source, target), strict=True)
    ends = [value for end, value in pairs if end.cluster in context.any_clusters]
    return v.SymTuple((*ends, message)) if ends else message


def unpack(context: EncodingContext, route: Route, payload: Value) -> tuple[Value, Value, Value]:
    """Return the sender, receiver and message of a payload."""
    is_packed = any(end.cluster in context.any_clusters for end in route.ends)
    parts = iter(payload.items if is_packed else (payload,))
    source, target = (next(parts) if end.cluster in context.any_clusters else v.constant(end) for end in route.ends)
    return source, target, next(parts)
