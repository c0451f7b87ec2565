"""Minimise the first state of a counterexample."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from typing import Any, assert_never

import z3

from ..deadline import Cost, Work, is_over, limited
from ..formulas import values as v
from ..formulas.algebra import has_index
from ..formulas.logic import Formula, any_of, as_term, neg
from ..formulas.values import Value
from ..system.faults import SymbolicByzantine, SymbolicCrashes, SymbolicPartitions, faulty_processes
from ..system.symbolic_state import SymbolicState
from .metering import check_within_limit

MINIMIZE_WORK = Work(2.0)
"""The limit for minimising one state."""


def minimize_model(formulas: Sequence[Formula], state: SymbolicState, model: z3.ModelRef) -> z3.ModelRef:
    """Return a model that prefers small values, small collections and absent optionals.

    The preferences are soft constraints, satisfied greedily in order.
    """
    solver = z3.Solver()
    for formula in formulas:
        solver.add(as_term(formula))
    with limited(MINIMIZE_WORK):
        for preference in map(as_term, preferences(state)):
            if not z3.is_true(model.eval(preference, model_completion=True)):
                if is_over() or check_within_limit(solver, Cost.SMT_UNIT, preference) != z3.sat:
                    continue
                model = solver.model()
            solver.add(preference)
    return model


def preferences(state: SymbolicState) -> Iterator[Formula]:
    """Yield the soft constraints. The network comes first, because fewer messages help readability most."""
    yield from _prefer_simple(getattr(state.network, "held", {}))
    yield from _prefer_simple(getattr(state.sent, "held", {}))
    yield from _prefer_all_simple(faulty_processes(state.faults).values())
    for fields in (*state.processes.values(), state.shared):
        for value in fields.values():
            yield from _prefer_simple(value)
    # A report names every fault in the state, so it should have none that the counterexample can do without.
    for fault in state.faults:
        if isinstance(fault, SymbolicCrashes):
            yield from _prefer_simple(fault.down)
        elif isinstance(fault, SymbolicPartitions):
            yield fault.side.where(lambda side: not side)
        elif not isinstance(fault, SymbolicByzantine):
            assert_never(fault)


def _prefer_simple(value: Value) -> Iterator[Formula]:
    match value:
        case bool() | None:
            return
        case z3.BoolRef():
            yield neg(value)
        case v.Cases(of=of):
            yield from _prefer_low(of)
        case v.SymOptional(present, item):
            if not isinstance(present, bool):
                yield neg(present)
            yield from _prefer_simple(item)
        case v.SymTuple(items):
            yield from _prefer_all_simple(items)
        case v.SymSequence(items=items):
            # Each needless item misleads the reader, so every length is tried.
            yield from (neg(has_index(value, index)) for index in range(len(items)))
            yield from _prefer_all_simple(items)
        case v.SymBitSet(of):
            yield from (neg(guard) for guard in of.values() if not isinstance(guard, bool))
        case v.SymListSet(items):
            yield from _prefer_all_simple(part for pair in items for part in pair)
        case v.SymTable(of):
            yield from _prefer_all_simple(of.values())
        case dict():
            yield from _prefer_all_simple(value.values())


def _prefer_all_simple(values: Any) -> Iterator[Formula]:
    for value in values:
        yield from _prefer_simple(value)


def _prefer_low(of: Any) -> Iterator[Formula]:
    """Prefer the lower half of the values, then the lowest quarter, and so on."""
    guards = [guard for guard in of.values() if not isinstance(guard, bool)]
    half = len(guards) // 2
    while half:
        yield any_of(guards[:half])
        half //= 2
