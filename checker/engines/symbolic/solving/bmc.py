"""Bounded model checking: unroll the transition relation and search for a violation.

Biere, Cimatti, Clarke and Zhu, "Symbolic Model Checking without BDDs", TACAS 1999. All types are bounded, so the
formula is propositional. The depth grows one step at a time, so the first counterexample is a shortest one.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field
from functools import cached_property

import z3

from .....models.language import Protocol
from .... import ir
from ....core import no_initial_state
from ....semantics import State, System
from ..code.frame import Effects
from ..code.properties import encode_property
from ..code.statements import run
from ..context import EncodingContext
from ..formulas.logic import Formula, any_of, as_term, conj, neg
from ..system.decoding import decode_state, evaluator
from ..system.moves import TransitionRelation
from ..system.symbolic_state import SymbolicState
from ..system.unrolling import UnrolledStep, unroll_initial, unroll_step


class SolverUnknown(Exception):
    """The solver returned unknown. The message is its reason."""


@dataclass(frozen=True)
class BmcWitness:
    """The states of a counterexample. `fails` means that a step from the last state fails."""

    states: tuple[State, ...]
    fails: bool


@dataclass(frozen=True)
class ViolationCondition:
    """A condition for a violation at the last step. `fails` means that the step has no successor state."""

    when: Formula
    fails: bool = False


@dataclass
class Unroller:
    """Incremental unrolling of a protocol, checked against the properties in `names`."""

    protocol: Protocol
    program: ir.Program
    names: frozenset[str]
    seed: int = 0
    states: list[SymbolicState] = field(default_factory=list)

    def search(self, depth: int) -> Iterator[BmcWitness | None]:
        """Yield a counterexample or None for each depth from 0. Raises: `SolverUnknown`."""
        for steps in range(depth + 1):
            yield self._check_depth(steps)

    def _check_depth(self, steps: int) -> BmcWitness | None:
        step = self._encode_step(steps)
        self._add(step.facts)
        self.states.append(step.state)
        inside = self._encode_constraints(step.state)
        wrong = ViolationCondition(conj(step.enabled, inside.failed))
        conditions = [
            ViolationCondition(step.failed, fails=True),
            *self._step_violations(step),
            wrong,
            *self._state_violations(step),
        ]
        witness = self._solve(conditions)
        # A state that violates a constraint has no successors.
        self._add([step.enabled, inside.enabled])
        if not steps and witness is None and self._solver.check() == z3.unsat:
            raise no_initial_state(System(self.protocol))
        return witness

    def _solve(self, conditions: Sequence[ViolationCondition]) -> BmcWitness | None:
        disjunction = any_of(condition.when for condition in conditions)
        if disjunction is False:
            return None
        self._solver.push()
        self._solver.add(as_term(disjunction))
        answer = self._solver.check()
        if answer == z3.unknown:
            raise SolverUnknown(self._solver.reason_unknown())
        witness = self._decode(conditions) if answer == z3.sat else None
        self._solver.pop()
        return witness

    def _decode(self, conditions: Sequence[ViolationCondition]) -> BmcWitness:
        system, evaluate = System(self.protocol), evaluator(self._solver.model())
        fails = next(condition.fails for condition in conditions if evaluate(condition.when))
        states = self.states[: -1 if fails else None]
        return BmcWitness(tuple(decode_state(system, state, evaluate) for state in states), fails)

    @cached_property
    def _context(self) -> EncodingContext:
        return EncodingContext(self.program, dict(self.protocol.parameters))

    @cached_property
    def _solver(self) -> z3.Solver:
        solver = z3.SolverFor("QF_FD")
        solver.set("random_seed", self.seed)
        return solver

    @cached_property
    def _properties(self) -> tuple[ir.Property, ...]:
        return tuple(p for p in (*self.program.invariants, *self.program.lemmas) if p.name in self.names)

    @cached_property
    def _step_properties(self) -> tuple[ir.Property, ...]:
        return tuple(p for p in self.program.step_invariants if p.name in self.names)

    @cached_property
    def _moves(self) -> TransitionRelation:
        # Unread history variables are needed too: exceeding their bounds prunes the step.
        return TransitionRelation(self._context, self.program.histories)

    def _encode_step(self, steps: int) -> UnrolledStep:
        """Encode step number `steps`. Step 0 chooses the initial state."""
        if not steps:
            return unroll_initial(self._context)
        return unroll_step(self._moves, self.states[-1], f"{steps}")

    def _encode_constraints(self, state: SymbolicState) -> Effects:
        """Evaluate the constraints: `enabled` if all hold, `failed` if one raises."""
        effects = Effects()
        for name in self.program.constraints:
            effects.enabled = conj(effects.enabled, run(state, name, state, (), effects))
        return effects

    def _add(self, facts: Sequence[Formula]) -> None:
        for fact in facts:
            self._solver.add(as_term(fact))

    def _step_violations(self, step: UnrolledStep) -> Iterator[ViolationCondition]:
        if len(self.states) <= 1:
            return
        for property_ in self._step_properties:
            encoded = encode_property(property_, *self.states[-2:])
            self._add(encoded.facts)
            asked = neg(step.is_exempt_from(property_))
            yield ViolationCondition(conj(step.enabled, asked, neg(encoded.holds)))

    def _state_violations(self, step: UnrolledStep) -> Iterator[ViolationCondition]:
        for property_ in self._properties:
            encoded = encode_property(property_, step.state)
            self._add(encoded.facts)
            yield ViolationCondition(conj(step.enabled, neg(encoded.holds)))
