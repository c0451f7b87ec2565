"""Operations on the symbolic state of crash, partition and Byzantine faults."""

from __future__ import annotations

import itertools
from collections.abc import Iterator, Mapping
from typing import Any, assert_never

from .....models.language import Byzantine, Crash, Partition, Ref
from .....models.language.domains import Bound
from .....models.language.faults import Fault, budget_of
from .... import ir
from ....ir import types as t
from ..code.collections import union
from ..code.frame import SymbolicFrame, unsupported_error
from ..code.scalars import plus
from ..context import EncodingContext
from ..formulas import values as v
from ..formulas.algebra import at_least, int_less
from ..formulas.fresh import VariableFactory
from ..formulas.logic import Formula, any_of, conj, neg
from ..formulas.values import Value
from .symbolic_state import FaultState, SymbolicByzantine, SymbolicCrashes, SymbolicPartitions


def require_supported(context: EncodingContext) -> None:
    """Raise `ModelError` if a fault would have to remember a set of processes in a cluster of any size."""
    for fault in context.program.faults:
        if _is_disabled(context, fault):
            continue
        match fault:
            case Crash() | Byzantine():
                affected = context.members(fault.of)
            case Partition():
                affected = context.refs
            case _:
                assert_never(fault)
        if context.any_clusters.isdisjoint(ref.cluster for ref in affected):
            continue
        if isinstance(fault, Byzantine):
            raise unsupported_error(
                context.program.place,
                "cannot encode Byzantine processes in a cluster of any size",
                because="the proof would know only that majorities intersect, not that they share a correct member",
                instead="omit --any, and prove the property for each size with -p",
            )
        if not isinstance(fault, Crash) or fault.stays_down:
            what = f"cannot encode the fault {fault} in a cluster of any size"
            raise unsupported_error(context.program.place, what, instead="set its budget to 0, or fix the size")


def _is_disabled(context: EncodingContext, fault: Fault) -> bool:
    return context.bound(budget_of(fault)) == 0


def initial_states(context: EncodingContext) -> tuple[FaultState, ...]:
    """Return the initial state of each fault, in which no process is Byzantine yet."""
    return tuple(_initial_state(context, fault) for fault in context.program.faults)


def _initial_state(context: EncodingContext, fault: Fault) -> FaultState:
    nobody = v.SymBitSet({}, v.constant)
    if isinstance(fault, Byzantine):
        return SymbolicByzantine(nobody)
    times = context.bound(fault.times)
    left = None if times is None else v.constant(times)
    if isinstance(fault, Crash):
        return SymbolicCrashes(left, nobody)
    if isinstance(fault, Partition):
        return SymbolicPartitions(left, v.constant(frozenset()))
    assert_never(fault)


def choose_faulty(
    context: EncodingContext, source: VariableFactory, states: tuple[FaultState, ...]
) -> tuple[FaultState, ...]:
    """Return the states with an arbitrary placement of the Byzantine processes."""
    chosen = []
    for fault, kept in zip(context.program.faults, states, strict=True):
        match fault:
            case Byzantine():
                chosen.append(_arbitrary_state(context, fault, source, f"initial {fault}"))
            case Crash() | Partition():
                chosen.append(kept)
            case _:
                assert_never(fault)
    return tuple(chosen)


def arbitrary_states(context: EncodingContext, source: VariableFactory, name: str) -> tuple[FaultState, ...]:
    """Return an arbitrary state of each fault."""
    return tuple(_arbitrary_state(context, fault, source, f"{name}{fault}") for fault in context.program.faults)


def _arbitrary_state(context: EncodingContext, fault: Fault, source: VariableFactory, name: str) -> FaultState:
    if _is_disabled(context, fault):  # a cluster of any size could not represent its other states
        return _initial_state(context, fault)
    if isinstance(fault, Byzantine):
        faulty = {ref: source.value(t.Bool(), f"{name}{ref!r}") for ref in context.members(fault.of)}
        if (most := context.bound(fault.at_most)) is not None:
            source.known.append(neg(at_least(list(faulty.values()), most + 1)))
        return SymbolicByzantine(v.SymBitSet(faulty, v.constant))
    left = _budget(context, fault.times, source, name)
    if isinstance(fault, Crash):
        who = context.members(fault.of) if fault.stays_down else ()
        return SymbolicCrashes(left, v.SymBitSet({r: source.value(t.Bool(), f"{name}{r!r}") for r in who}, v.constant))
    if isinstance(fault, Partition):
        return SymbolicPartitions(left, source.one_of([frozenset(), *bipartitions(context.refs)], name))
    assert_never(fault)


def _budget(context: EncodingContext, times: Bound, source: VariableFactory, name: str) -> Value:
    most = context.bound(times)
    return None if most is None else source.value(t.Int(0, most), f"{name} left")


def bipartitions(all_members: tuple[Ref[Any], ...]) -> Iterator[frozenset[Ref[Any]]]:
    """Yield every bipartition of the processes, as the side that contains the first process."""
    first, *others = all_members
    for size in range(len(others)):
        for rest in itertools.combinations(others, size):
            yield frozenset((first, *rest))


def has_budget(left: Value) -> Formula:
    """Encode that the budget is not exhausted."""
    return True if left is None else int_less(v.constant(0), left)


def spend_budget(left: Value) -> Value:
    """Return the budget after one occurrence."""
    return None if left is None else plus(left, -1)


def is_down(fault_state: tuple[FaultState, ...], ref: Ref[Any]) -> Formula:
    """Encode that the process has crashed permanently."""
    causes = []
    for fault in fault_state:
        if isinstance(fault, SymbolicCrashes):
            causes.append(fault.down.of.get(ref, False))
        elif not isinstance(fault, SymbolicPartitions | SymbolicByzantine):
            assert_never(fault)
    return any_of(causes)


def suspects(context: EncodingContext) -> list[Ref[Any]]:
    """Return the processes that may be Byzantine."""
    declared = (fault for fault in context.program.faults if isinstance(fault, Byzantine))
    return [ref for fault in declared if not _is_disabled(context, fault) for ref in context.members(fault.of)]


def faulty_processes(fault_state: tuple[FaultState, ...]) -> Mapping[Ref[Any], Formula]:
    """Return the processes that may be Byzantine in a state, each with its condition. Faults do not overlap."""
    sets = (fault.faulty for fault in fault_state if isinstance(fault, SymbolicByzantine))
    return {ref: guard for faulty in sets for ref, guard in faulty.of.items()}


def is_faulty(fault_state: tuple[FaultState, ...], ref: Ref[Any]) -> Formula:
    """Encode that the process is Byzantine."""
    return faulty_processes(fault_state).get(ref, False)


def takes_steps(fault_state: tuple[FaultState, ...], ref: Ref[Any]) -> Formula:
    """Encode that the process is neither down nor Byzantine."""
    return conj(neg(is_down(fault_state, ref)), neg(is_faulty(fault_state, ref)))


def encode_status(frame: SymbolicFrame, e: ir.IsDown | ir.IsFaulty) -> Formula:
    """Encode `is_down(process)` or `is_faulty(process)`."""
    process, holds = frame.value(e.process), is_down if isinstance(e, ir.IsDown) else is_faulty
    if not isinstance(process.ref, v.Cases):
        return False  # see `require_supported`
    return any_of(conj(guard, holds(process.state.faults, ref)) for ref, guard in process.ref.of.items())


def can_deliver(fault_state: tuple[FaultState, ...], source: Ref[Any], target: Ref[Any]) -> Formula:
    """Encode that no fault keeps a message from its receiver."""
    return conj(takes_steps(fault_state, target), neg(_is_partitioned(fault_state, source, target)))


def _is_partitioned(fault_state: tuple[FaultState, ...], one: Ref[Any], other: Ref[Any]) -> Formula:
    """Encode that a partition separates two processes."""
    sides = []
    for fault in fault_state:
        if isinstance(fault, SymbolicPartitions):
            sides.append(fault.side)
        elif not isinstance(fault, SymbolicCrashes | SymbolicByzantine):
            assert_never(fault)
    return any_of(side.where(lambda side: bool(side) and (one in side) != (other in side)) for side in sides)


def apply_crash(fault_state: SymbolicCrashes, ref: Ref[Any], stays_down: bool) -> SymbolicCrashes:
    """Return the fault state after `ref` crashes."""
    down = union(fault_state.down, v.SymBitSet({ref: True}, v.constant)) if stays_down else fault_state.down
    assert isinstance(down, v.SymBitSet)
    return SymbolicCrashes(spend_budget(fault_state.left), down)


def can_crash(fault_state: tuple[FaultState, ...], number: int, ref: Ref[Any]) -> Formula:
    """Encode that fault `number` can crash `ref`. A process that is down or Byzantine cannot crash."""
    kept = fault_state[number]
    assert isinstance(kept, SymbolicCrashes)
    return conj(has_budget(kept.left), takes_steps(fault_state, ref))
