"""Print the encoding of a model's steps and invariants, for those who work on it."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import fields, is_dataclass

import z3

from .code.properties import encode_property
from .context import EncodingContext
from .formulas.fresh import VariableFactory
from .formulas.values import Cases, SymOptional, Value
from .system.moves import TransitionRelation
from .system.states import arbitrary_state
from .system.symbolic_state import SymbolicState


def show_formulas(context: EncodingContext) -> Iterator[str]:
    """Yield the lines that describe one step of each kind from an arbitrary state, and the invariants in that state.

    The effects on the network and on faults are left out. Raises: `ModelError` if something has no encoding.
    """
    before = arbitrary_state(context, VariableFactory(context))
    for move in TransitionRelation(context, context.program.histories).all(representative=True):
        taken = move.take(before, "argument.")
        if taken is None:
            continue
        yield f"step {move.title}"
        yield from _describe("enabled", taken.enabled)
        yield from _describe("failed", taken.failed)
        old_fields = _fields_by_name(before)
        for name, value in _fields_by_name(taken.state).items():
            if value is not old_fields[name]:
                yield from _describe(f"new {name}", value)
    for invariant in context.program.invariants:
        yield f"invariant {invariant.name}"
        yield from _describe("holds", encode_property(invariant, before).holds)


def _fields_by_name(state: SymbolicState) -> dict[str, Value]:
    named = dict(state.shared)
    for ref, own in state.processes.items():
        named |= {f"{ref!r}.{name}": value for name, value in own.items()}
    return named


def _describe(label: str, value: Value) -> Iterator[str]:
    """Yield a line for each formula in a value."""
    if isinstance(value, Cases):
        for concrete, guard in value.of.items():
            yield from _describe(f"{label} is {concrete!r}", guard)
    elif isinstance(value, SymOptional):
        yield from _describe(f"{label} is not None", value.present)
        yield from _describe(label, value.item)
    elif isinstance(value, z3.ExprRef):
        yield f"  {label}: {' '.join(value.sexpr().split())}"
    elif isinstance(value, bool):
        yield f"  {label}: {str(value).lower()}"
    elif isinstance(value, Mapping):
        for key, item in value.items():
            yield from _describe(f"{label}[{key!r}]", item)
    elif isinstance(value, tuple):
        for index, item in enumerate(value):
            yield from _describe(f"{label}[{index}]", item)
    elif is_dataclass(value):
        for part in fields(value):
            yield from _describe(f"{label}.{part.name}", getattr(value, part.name))
