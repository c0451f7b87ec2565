"""An incremental SAT solver that finds counterexamples to induction (CTIs) in a bounded instance."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import replace
from typing import Any, TypeVar

import z3

from .....models.semantics import State, System
from .... import ir
from .. import networks
from ..algebra import choose
from ..decoding import decode_state, evaluator
from ..fresh import VariableFactory
from ..instances import SmallInstance
from ..logic import Formula, any_of, as_term, conj, implies, neg
from ..minimize import preferences
from ..networks.unordered import UnorderedEncoding
from ..properties import Footprint, encode_property
from ..symbolic_state import Fields, SymbolicState
from ..transitions import Transition
from ..unrolling import merge_states
from ..values import Value

K = TypeVar("K")

Goal = ir.Property | None
"""A property that every step must preserve, or None for the claim that no step fails."""


class StepSolver:
    """One arbitrary step. Each property is encoded once before it and once after it, behind assumption literals."""

    def __init__(self, instance: SmallInstance, system: System, seed: int) -> None:
        self._system = system
        self._induction = induction = instance.induction
        self._solver = z3.SolverFor("QF_FD")
        self._solver.set("random_seed", seed)
        self._literals: list[z3.BoolRef] = []
        self._holds: dict[str, int] = {}
        self._breaks: dict[str, int] = {}
        start = induction.hypothesis()
        self._before = before = start.states[0]
        transitions = [(move, taken) for i, move in enumerate(induction.kinds) if (taken := move.take(before, f"{i} "))]
        which = VariableFactory(induction.context).one_of(range(len(transitions) + 1), "move").of
        self._moves = [(which[i], move, taken) for i, (move, taken) in enumerate(transitions)]
        self._after = before
        for chosen, _, taken in self._moves:
            self._after = _merge_changes(self._after, chosen, before, taken.state)
        self._add(*start.facts, *(implies(chosen, fact) for chosen, _, taken in self._moves for fact in taken.facts))
        self._simple = [self._literal(each) for each in preferences(before) if not isinstance(each, bool)]

    def _add(self, *formulas: Formula) -> None:
        for formula in formulas:
            self._solver.add(as_term(formula))

    def _literal(self, formula: Formula) -> int:
        """Return the number of a new literal that implies a formula."""
        self._literals.append(z3.Bool(f"assume {len(self._literals)}"))
        self._add(implies(self._literals[-1], formula))
        return len(self._literals) - 1

    def assume(self, lemma: ir.Property) -> int:
        """Return the literal for a property before the step. Raises: `ModelError` if it cannot be encoded."""
        if lemma.name not in self._holds:
            encoded = encode_property(lemma, self._before)
            self._holds[lemma.name] = self._literal(conj(encoded.holds, *encoded.facts))
        return self._holds[lemma.name]

    def _violation(self, goal: Goal) -> int:
        name = goal.name if goal else ""
        if name not in self._breaks:
            self._breaks[name] = self._literal(self._encode_violation(goal))
        return self._breaks[name]

    def _encode_violation(self, goal: Goal) -> Formula:
        program = self._induction.context.program
        if goal is None:
            failed = any_of(conj(chosen, taken.failed) for chosen, _, taken in self._moves)
            query = self._induction.failure(Transition(self._after, False, failed))
            return conj(*query.facts, query.negated_goal)
        if goal in program.step_invariants:
            moves = [each for each in self._moves if not each[1].is_exempt_from(self._induction.context, goal)]
            encoded = encode_property(goal, self._before, self._after)
        else:
            reads = Footprint.of(program, goal)
            moves = [each for each in self._moves if not reads.is_same(self._before, each[2].state)]
            encoded = encode_property(goal, self._after)
        stepped = any_of(conj(chosen, taken.enabled) for chosen, _, taken in moves)
        return conj(stepped, neg(encoded.holds), *encoded.facts)

    def _core(self, assumed: Sequence[int]) -> set[int] | None:
        """Return an unsatisfiable subset of the literals, or None if they are satisfiable."""
        context, solver = self._solver.ctx.ref(), self._solver.solver
        # The C API avoids wrapping each of several hundred literals in every call.
        terms: Any = (z3.Ast * len(assumed))(*[self._literals[number].ast for number in assumed])
        if z3.Z3_solver_check_assumptions(context, solver, len(assumed), terms) != z3.Z3_L_FALSE:
            return None
        core = self._solver.unsat_core()
        ids = {z3.Z3_ast_vector_get(context, core.vector, i).value for i in range(len(core))}
        return {number for number in assumed if self._literals[number].ast.value in ids}

    def support(self, goal: Goal, lemmas: Sequence[ir.Property]) -> list[ir.Property] | None:
        """Return some of the lemmas under which no step violates the goal, or None if there is a CTI."""
        core = self._core([self._violation(goal), *map(self.assume, lemmas)])
        return None if core is None else [each for each in lemmas if self.assume(each) in core]

    def counterexample(self, goal: Goal, lemmas: Sequence[ir.Property]) -> tuple[State, z3.ModelRef]:
        """Return the first state of a CTI, which must exist, and its model.

        Most fields get their simplest value, so that a clause that excludes the state is likely to matter to the goal.
        """
        kept = [self._violation(goal), *map(self.assume, lemmas)]
        simple = list(self._simple)
        while core := self._core([*kept, *simple]):
            simple.remove(max(core.intersection(simple)))
        model = self._solver.model()
        return self._decode(self._before, model), model

    def successor(self, model: z3.ModelRef) -> State:
        """Return the second state of a CTI."""
        return self._decode(self._after, model)

    def _decode(self, state: SymbolicState, model: z3.ModelRef) -> State:
        # The encoding may have removed limits that the reference engine expects.
        context = state.context
        declared = replace(context, program=context.program.replaced(network=context.program.cls.network))
        state = replace(state, network=replace(state.network, context=declared))
        return decode_state(self._system, state, evaluator(model))


def _merge_changes(
    merged: SymbolicState, chosen: Formula, before: SymbolicState, after: SymbolicState
) -> SymbolicState:
    """Return `after` if `chosen` holds, and otherwise `merged`, which equals `before` in that case.

    Merging only what the move assigns keeps the formulas, and the lists of messages, several times smaller.
    """

    def changed(old: Mapping[K, Value], new: Mapping[K, Value]) -> dict[K, Value]:
        return {key: value for key, value in new.items() if value is not old.get(key)}

    def fields(known: Fields, old: Fields, new: Fields) -> Fields:
        return {**known, **{name: choose(chosen, value, known[name]) for name, value in changed(old, new).items()}}

    def messages(known: Any, old: Any, new: Any) -> Any:
        if not isinstance(known, UnorderedEncoding):
            return known if new is old else new.merge(chosen, known)
        routes = changed(old.held, new.held)
        same = {route: known.held[route] for route in routes if route in known.held}
        part = replace(new, held=routes).merge(chosen, replace(known, held=same))
        return replace(part, held={**known.held, **part.held})

    blank = replace(merged, shared={}, processes={}, network=networks.empty(merged.context))
    return replace(
        merge_states([(blank, True), (replace(blank, faults=after.faults), chosen)]),
        shared=fields(merged.shared, before.shared, after.shared),
        processes={
            ref: fields(each, before.processes[ref], after.processes[ref]) for ref, each in merged.processes.items()
        },
        network=messages(merged.network, before.network, after.network),
        sent=messages(merged.sent, before.sent, after.sent),
    )
