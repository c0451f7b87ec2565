"""Decode a symbolic state into a state of the reference engine, given a solver model."""

from __future__ import annotations

from collections.abc import Callable
from functools import partial
from typing import Any, assert_never

import z3

from .....models.language import Map, Sent
from .... import ir
from ....ir import types as t
from ....semantics import State, System
from .. import networks
from ..context import EncodingContext
from ..formulas import values as v
from ..formulas.logic import Formula, is_true_in
from ..formulas.values import Value
from ..networks.network import ModelDecoder
from . import faults
from .symbolic_state import Fields, SymbolicState

Evaluate = Callable[[Formula], bool]
"""Evaluator of formulas in a solver model."""


def evaluator(model: z3.ModelRef) -> Evaluate:
    """Return an evaluator for `model`. Unassigned variables are false."""
    return partial(is_true_in, model)


def decode_state(system: System, state: SymbolicState, evaluate: Evaluate) -> State:
    """Return the concrete state. All types must be bounded."""
    context = state.context
    decoder = ModelDecoder(evaluate, lambda type_, value: decode_value(context, type_, value, evaluate))
    return State(
        _locals(context, context.program.shared, system.shape.fields, state.shared, evaluate),
        tuple(
            _locals(
                context,
                context.class_of(ref).fields,
                system.shape.shapes[ref.cluster].fields,
                state.processes[ref],
                evaluate,
            )
            for ref in system.refs
        ),
        networks.decode_network(system, state.network, evaluate, decode_value),
        tuple(_fault(context, kept, evaluate) for kept in state.faults),
        frozenset(state.sent.envelopes(decoder) if state.sent else ()),
    )


def _locals(
    context: EncodingContext, declared: tuple[ir.Field, ...], order: Any, fields: Fields, evaluate: Evaluate
) -> tuple[Any, ...]:
    types = {field.name: field.type for field in declared}
    return tuple(decode_value(context, types[f.name], fields[f.name], evaluate) for f in order)


def decode_value(context: EncodingContext, type_: t.Type, value: Value, evaluate: Evaluate) -> Any:
    """Return the concrete value in the solver model."""

    def inner(item_type: t.Type, item: Value) -> Any:
        return decode_value(context, item_type, item, evaluate)

    match type_:
        case t.Bool():
            return evaluate(value)
        case t.OptionalT(item=item):
            return inner(item, value.item) if evaluate(value.present) else None
        case t.TupleT(items=items):
            return tuple(map(inner, items, value.items, strict=False))
        case t.RecordT(cls=cls, items=items):
            return cls(*map(inner, items, value.items, strict=False))
        case t.UnionT(items=records):
            pairs = zip(records, value.items, strict=True)
            return next(inner(record, variant.item) for record, variant in pairs if evaluate(variant.present))
        case t.SentT(message=message):
            source, target, content = value.items
            return Sent(_case(source, evaluate), _case(target, evaluate), inner(message, content))
        case t.SeqT(item=item):
            return tuple(inner(item, member) for member in value.items[: _case(value.length, evaluate)])
        case t.SetT(item=item) if isinstance(value, v.SymListSet):
            return frozenset(inner(item, member) for guard, member in value.items if evaluate(guard))
        case t.SetT():
            return frozenset(concrete for concrete, guard in value.of.items() if evaluate(guard))
        case t.MapT(value=item):
            return Map({key: inner(item, member) for key, member in value.of.items()})
    return _case(value, evaluate)


def _case(value: v.Cases, evaluate: Evaluate) -> Any:
    return next(concrete for concrete, guard in value.of.items() if evaluate(guard))


def _fault(context: EncodingContext, kept: faults.FaultState, evaluate: Evaluate) -> Any:
    if isinstance(kept, faults.SymbolicByzantine):
        return (0, frozenset(ref for ref, guard in kept.faulty.of.items() if evaluate(guard)))
    left = _case(kept.left, evaluate)
    if isinstance(kept, faults.SymbolicCrashes):
        return (left, frozenset(ref for ref, guard in kept.down.of.items() if evaluate(guard)))
    if isinstance(kept, faults.SymbolicPartitions):
        side = _case(kept.side, evaluate)
        return (left, frozenset((side, frozenset(context.refs) - side)) if side else frozenset())
    assert_never(kept)
