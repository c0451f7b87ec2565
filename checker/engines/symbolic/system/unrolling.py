"""Unroll the transition relation: each step is a nondeterministic choice among all moves."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import assert_never

from .... import ir
from ..context import EncodingContext
from ..formulas.algebra import choose
from ..formulas.fresh import VariableFactory
from ..formulas.logic import Formula, any_of, conj, implies
from ..formulas.values import Value
from . import faults
from .moves import TransitionRelation
from .states import default_state
from .symbolic_state import SymbolicState
from .transitions import Move, Transition


@dataclass(frozen=True)
class UnrolledStep:
    """A choice among moves, with the merged successor. `taken` holds (selector, move, transition) triples.

    The choice of an initial state has no move.
    """

    state: SymbolicState
    enabled: Formula
    taken: tuple[tuple[Formula, Move | None, Transition], ...]
    facts: list[Formula] = field(default_factory=list)

    def is_exempt_from(self, property_: ir.Property) -> Formula:
        """Encode that a property is a step invariant that does not apply to the step."""
        context = self.state.context
        return any_of(guard for guard, move, _ in self.taken if move and move.is_exempt_from(context, property_))

    @property
    def failed(self) -> Formula:
        """The condition that the step raises or fails an assertion."""
        return any_of(conj(guard, taken.failed) for guard, _, taken in self.taken)


def unroll_step(moves: TransitionRelation, state: SymbolicState, name: str) -> UnrolledStep:
    """Encode an arbitrary step. `name` prefixes its variables and must be unique to the step."""
    transitions = ((move, move.take(state, f"{name} {i} ")) for i, move in enumerate(moves.all()))
    return _choose_transition(state, [(move, taken) for move, taken in transitions if taken], name)


def unroll_initial(context: EncodingContext) -> UnrolledStep:
    """Encode an arbitrary choice of initial state."""
    return _choose_transition(
        default_state(context), [(None, taken) for taken in initial_transitions(context)], "first"
    )


def _choose_transition(
    state: SymbolicState, found: Sequence[tuple[Move | None, Transition]], name: str
) -> UnrolledStep:
    possible = [(move, taken) for move, taken in found if not _is_impossible(taken)]
    which = VariableFactory(state.context).one_of(range(len(possible)), f"{name} which")
    guarded = [(which.of[i], move, taken) for i, (move, taken) in enumerate(possible)]
    enabled = any_of(conj(guard, taken.enabled) for guard, _, taken in guarded)
    facts = [implies(guard, fact) for guard, _, taken in guarded for fact in taken.facts]
    after = merge_states([(taken.state, guard) for guard, _, taken in guarded]) if guarded else state
    return UnrolledStep(after, enabled, tuple(guarded), facts)


def _is_impossible(taken: Transition) -> bool:
    return taken.enabled is False and taken.failed is False


def merge_states(pairs: Sequence[tuple[SymbolicState, Formula]]) -> SymbolicState:
    """Return the last state whose guard holds, or the first state if none does."""
    (result, _), *others = pairs
    for state, guard in others:
        result = _choose_state(guard, state, result)
    return result


def _choose_state(test: Formula, one: SymbolicState, other: SymbolicState) -> SymbolicState:
    return replace(
        other,
        shared=_merge(test, one.shared, other.shared),
        processes={ref: _merge(test, one.processes[ref], other.processes[ref]) for ref in other.processes},
        network=one.network.merge(test, other.network),
        sent=other.sent if one.sent is other.sent else one.sent.merge(test, other.sent),
        faults=tuple(_fault(test, a, b) for a, b in zip(one.faults, other.faults, strict=True)),
    )


def _merge(test: Formula, one: Mapping[str, Value], other: Mapping[str, Value]) -> dict[str, Value]:
    if one is other:
        return dict(other)
    return {name: choose(test, one[name], other[name]) for name in other}


def _fault(test: Formula, one: faults.FaultState, other: faults.FaultState) -> faults.FaultState:
    if one is other:
        return other
    match one:
        case faults.SymbolicByzantine():
            assert isinstance(other, faults.SymbolicByzantine)
            return faults.SymbolicByzantine(choose(test, one.faulty, other.faulty))
        case faults.SymbolicCrashes():
            assert isinstance(other, faults.SymbolicCrashes)
            return faults.SymbolicCrashes(choose(test, one.left, other.left), choose(test, one.down, other.down))
        case faults.SymbolicPartitions():
            assert isinstance(other, faults.SymbolicPartitions)
            return faults.SymbolicPartitions(choose(test, one.left, other.left), choose(test, one.side, other.side))
        case _:
            assert_never(one)


def initial_transitions(context: EncodingContext) -> Iterator[Transition]:
    """Return the transitions that choose an initial state."""
    return TransitionRelation(context, ()).initial(default_state(context))
