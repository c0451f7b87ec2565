"""Symbolic state of crash and partition faults."""

from __future__ import annotations

import itertools
from collections.abc import Iterator
from dataclasses import dataclass
from typing import Any

from ....models.language import Crash, Partition, Ref
from ....models.language.domains import Bound
from ... import ir
from ...ir import types as t
from . import values as v
from .algebra import int_less
from .collections import union
from .context import EncodingContext
from .frame import SymbolicFrame, unsupported_error
from .fresh import VariableFactory
from .logic import Formula, any_of, conj, neg
from .scalars import plus
from .values import Value


@dataclass(frozen=True)
class SymbolicCrashes:
    """The remaining crash budget (None if unbounded) and the processes that are down."""

    left: Value
    down: v.SymBitSet


@dataclass(frozen=True)
class SymbolicPartitions:
    """The remaining partition budget (None if unbounded) and one side of the current partition (empty if none)."""

    left: Value
    side: v.Cases


FaultState = SymbolicCrashes | SymbolicPartitions


def require_supported(context: EncodingContext) -> None:
    """Raise `ModelError` if a fault would have to remember a set of processes in a cluster of any size."""
    for fault in context.program.faults:
        affected = context.members(fault.of) if isinstance(fault, Crash) else context.refs
        is_lasting = not isinstance(fault, Crash) or fault.stays_down
        if is_lasting and context.bound(fault.times) != 0 and context.any_clusters & {r.cluster for r in affected}:
            what = f"cannot encode the fault {fault} in a cluster of any size"
            raise unsupported_error(context.program.place, what, instead="set its budget to 0, or fix the size")


def initial_states(context: EncodingContext) -> tuple[FaultState, ...]:
    """Return the initial state of each fault."""
    return tuple(_initial_state(context, fault) for fault in context.program.faults)


def _initial_state(context: EncodingContext, fault: Crash | Partition) -> FaultState:
    times = context.bound(fault.times)
    left = None if times is None else v.constant(times)
    return (
        SymbolicCrashes(left, v.SymBitSet({}, v.constant))
        if isinstance(fault, Crash)
        else SymbolicPartitions(left, v.constant(frozenset()))
    )


def arbitrary_states(context: EncodingContext, source: VariableFactory, name: str) -> tuple[FaultState, ...]:
    """Return an arbitrary state of each fault."""
    return tuple(_arbitrary_state(context, fault, source, f"{name}{fault}") for fault in context.program.faults)


def _arbitrary_state(
    context: EncodingContext, fault: Crash | Partition, source: VariableFactory, name: str
) -> FaultState:
    if context.bound(fault.times) == 0:  # a cluster of any size could not represent its other states
        return _initial_state(context, fault)
    left = _budget(context, fault.times, source, name)
    if isinstance(fault, Crash):
        who = context.members(fault.of) if fault.stays_down else ()
        return SymbolicCrashes(left, v.SymBitSet({r: source.value(t.Bool(), f"{name}{r!r}") for r in who}, v.constant))
    return SymbolicPartitions(left, source.one_of([frozenset(), *bipartitions(context.refs)], name))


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
    return any_of(each.down.of.get(ref, False) for each in fault_state if isinstance(each, SymbolicCrashes))


def encode_is_down(frame: SymbolicFrame, e: ir.IsDown) -> Formula:
    """Encode `is_down(process)`."""
    process = frame.value(e.process)
    if not isinstance(process.ref, v.Cases):
        return False  # see `require_supported`
    return any_of(conj(guard, is_down(process.state.faults, ref)) for ref, guard in process.ref.of.items())


def is_partitioned(fault_state: tuple[FaultState, ...], one: Ref[Any], other: Ref[Any]) -> Formula:
    """Encode that a partition separates two processes."""
    sides = [each.side for each in fault_state if isinstance(each, SymbolicPartitions)]
    return any_of(side.where(lambda side: bool(side) and (one in side) != (other in side)) for side in sides)


def apply_crash(fault_state: SymbolicCrashes, ref: Ref[Any], stays_down: bool) -> SymbolicCrashes:
    """Return the fault state after `ref` crashes."""
    down = union(fault_state.down, v.SymBitSet({ref: True}, v.constant)) if stays_down else fault_state.down
    assert isinstance(down, v.SymBitSet)
    return SymbolicCrashes(spend_budget(fault_state.left), down)


def can_crash(fault_state: tuple[FaultState, ...], number: int, ref: Ref[Any]) -> Formula:
    """Encode that fault `number` can crash `ref`. A process that any fault has left down cannot crash again."""
    return conj(has_budget(fault_state[number].left), neg(is_down(fault_state, ref)))
