"""An incremental SAT solver that finds counterexamples to induction (CTIs) in a bounded instance."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from contextlib import suppress
from dataclasses import replace
from typing import Any

import z3

from .. import ir
from ..engines.symbolic import networks
from ..engines.symbolic.code.properties import Footprint, encode_property
from ..engines.symbolic.deadline import Cost, check_deadline
from ..engines.symbolic.formulas.algebra import choose
from ..engines.symbolic.formulas.fresh import VariableFactory
from ..engines.symbolic.formulas.logic import Formula, any_of, as_term, conj, implies, neg
from ..engines.symbolic.formulas.values import Value
from ..engines.symbolic.networks.unordered import UnorderedEncoding
from ..engines.symbolic.solving.instances import SmallInstance
from ..engines.symbolic.solving.metering import counting_units, restrict
from ..engines.symbolic.solving.minimize import preferences
from ..engines.symbolic.system.decoding import decode_state, evaluator
from ..engines.symbolic.system.symbolic_state import Fields, SymbolicState
from ..engines.symbolic.system.transitions import Transition
from ..engines.symbolic.system.unrolling import merge_states
from ..semantics import State, System
from .unbounded import UnboundedSolver

CONFLICTS = 1_000
"""The budget of a query. One that needs more is usually unsatisfiable."""

PREFERENCE_CONFLICTS = 200
"""The budget for showing that one more field of a hard CTI can be simple."""

GROWTH = 4
"""The factor by which the budget grows after each turn of the unbounded solver."""

SIMPLIFY_CONFLICTS = 10_000
"""The conflicts before the solver simplifies its clauses, which takes longer than most queries."""

NO_LIMIT = 2**32 - 1

Goal = ir.Property | None
"""A property that every step must preserve, or None for the claim that no step fails."""


class OverBudget(Exception):
    """A query was not decided within its budget."""


class StepSolver:
    """One arbitrary step. Each property is encoded once before it and once after it, behind assumption literals."""

    def __init__(self, instance: SmallInstance, system: System, unbounded: UnboundedSolver, seed: int) -> None:
        self.protocol = instance.protocol
        self._system = system
        self._unbounded = unbounded
        self._induction = induction = instance.induction
        self._solver = z3.SolverFor("QF_FD")
        self._solver.set("random_seed", seed)
        self._solver.set("simplify.delay", SIMPLIFY_CONFLICTS)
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
        titles = dict.fromkeys(move.title for _, move, _ in self._moves)
        self._steps = {
            title: self._literal(any_of(chosen for chosen, move, _ in self._moves if move.title == title))
            for title in titles
        }
        self._step: list[int] = []
        """The literal of the step to which the latest query was restricted, if any."""
        self._step_cores: dict[str, dict[str, list[frozenset[str]]]] = {}
        """For each hard goal and each step, the sets of lemmas that are known to suffice."""
        self._conflicts = NO_LIMIT
        self._simple = {
            self._literal(preference): preference
            for preference in preferences(before)
            if not isinstance(preference, bool)
        }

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
        name = _name(goal)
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
            moves = [option for option in self._moves if not option[1].is_exempt_from(self._induction.context, goal)]
            encoded = encode_property(goal, self._before, self._after)
        else:
            reads = Footprint.of(program, goal)
            moves = [option for option in self._moves if not reads.is_same(self._before, option[2].state)]
            encoded = encode_property(goal, self._after)
        stepped = any_of(conj(chosen, taken.enabled) for chosen, _, taken in moves)
        return conj(stepped, neg(encoded.holds), *encoded.facts)

    def _core(self, assumed: Sequence[int], conflicts: int) -> set[int] | None:
        """Return an unsatisfiable subset of the literals, or None if they are satisfiable. Raises: `OverBudget`."""
        if conflicts != self._conflicts:
            self._conflicts = conflicts
            self._solver.set("max_conflicts", min(conflicts, NO_LIMIT))
            restrict(self._solver, Cost.SAT_UNIT)
        context, solver = self._solver.ctx.ref(), self._solver.solver
        # The C API avoids wrapping each of several hundred literals in every call.
        terms: Any = (z3.Ast * len(assumed))(*[self._literals[number].ast for number in assumed])
        with counting_units(Cost.SAT_UNIT):
            answer = z3.Z3_solver_check_assumptions(context, solver, len(assumed), terms)
        check_deadline()
        if answer == z3.Z3_L_UNDEF:
            raise OverBudget
        if answer == z3.Z3_L_TRUE:
            return None
        core = self._solver.unsat_core()
        ids = {z3.Z3_ast_vector_get(context, core.vector, i).value for i in range(len(core))}
        return {number for number in assumed if self._literals[number].ast.value in ids}

    def support(self, goal: Goal, lemmas: Sequence[ir.Property], insists: bool) -> list[ir.Property] | None:
        """Return some of the lemmas under which no step violates the goal, or None if there is a CTI.

        Unless the caller `insists` on an answer, a query that exceeds its budget gives None too.
        """
        self._step = []
        name = _name(goal)
        if name not in self._step_cores and not self._unbounded.has_decided(name):
            with suppress(OverBudget):
                return self._bounded_support(goal, lemmas, CONFLICTS)
        needed = set[str]()
        for title, step in self._steps.items():  # usually only one step is hard
            self._step = [step]
            known = self._step_cores.setdefault(name, {}).setdefault(title, self._unbounded.cores(name, title))
            core = next((earlier for earlier in known if earlier <= {lemma.name for lemma in lemmas}), None)
            if core is None:
                core = self._support_step(goal, title, lemmas, insists)
                if core is None:
                    return None
                known.append(core)
            needed |= core
        return [offered for offered in lemmas if offered.name in needed]

    def _bounded_support(self, goal: Goal, lemmas: Sequence[ir.Property], conflicts: int) -> list[ir.Property] | None:
        core = self._core([self._violation(goal), *self._step, *map(self.assume, lemmas)], conflicts)
        return None if core is None else [lemma for lemma in lemmas if self.assume(lemma) in core]

    def _support_step(
        self, goal: Goal, title: str, lemmas: Sequence[ir.Property], insists: bool
    ) -> frozenset[str] | None:
        """Decide one step, with the two solvers in turn."""
        turn = 0
        while True:
            with suppress(OverBudget):
                core = self._bounded_support(goal, lemmas, CONFLICTS * GROWTH**turn)
                return None if core is None else frozenset(lemma.name for lemma in core)
            if not insists:
                return None
            needed = None if goal is None else self._unbounded.core(goal, title, lemmas, turn)
            if needed is not None:
                return needed
            turn += 1

    def counterexample(self, goal: Goal, lemmas: Sequence[ir.Property]) -> tuple[State, z3.ModelRef]:
        """Return the first state of the CTI that `support` has just found, and its model.

        Most fields get their simplest value, so that a clause that excludes the state is likely to matter to the goal.
        """
        kept = [self._violation(goal), *self._step, *map(self.assume, lemmas)]
        simple = list(self._simple)
        try:
            while core := self._core([*kept, *simple], CONFLICTS):
                simple.remove(max(core.intersection(simple)))
            model = self._solver.model()
        except OverBudget:
            model = self._simplify_in_order(kept)
        return self._decode(self._before, model), model

    def _simplify_in_order(self, required: Sequence[int]) -> z3.ModelRef:
        """Add one preference at a time. That takes more queries, but a hard one costs only its own preference."""
        kept = list(required)
        self._core(kept, NO_LIMIT)
        model = self._solver.model()
        for literal, preference in self._simple.items():
            if z3.is_true(model.eval(preference, model_completion=True)):
                kept.append(literal)
                continue
            with suppress(OverBudget):
                if self._core([*kept, literal], PREFERENCE_CONFLICTS) is None:
                    kept.append(literal)
                    model = self._solver.model()
        return model

    def successor(self, model: z3.ModelRef) -> State:
        """Return the second state of a CTI."""
        return self._decode(self._after, model)

    def _decode(self, state: SymbolicState, model: z3.ModelRef) -> State:
        # The encoding may have removed limits that the reference engine expects.
        context = state.context
        declared = replace(context, program=context.program.replaced(network=context.program.cls.network))
        state = replace(state, network=replace(state.network, context=declared))
        return decode_state(self._system, state, evaluator(model))


def _name(goal: Goal) -> str:
    return goal.name if goal else ""


def _merge_changes(
    merged: SymbolicState, chosen: Formula, before: SymbolicState, after: SymbolicState
) -> SymbolicState:
    """Return `after` if `chosen` holds, and otherwise `merged`, which equals `before` in that case.

    Merging only what the move assigns keeps the formulas, and the lists of messages, several times smaller.
    """

    def changed[K](old: Mapping[K, Value], new: Mapping[K, Value]) -> dict[K, Value]:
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
            ref: fields(own, before.processes[ref], after.processes[ref]) for ref, own in merged.processes.items()
        },
        network=messages(merged.network, before.network, after.network),
        sent=messages(merged.sent, before.sent, after.sent),
    )
