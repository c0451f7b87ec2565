"""Cross-check the encoding of a bounded instance against the reference engine, in both directions.

The encoding must contain a transition of a short search for each kind of step and each arm of an `if` that the search
reached. Conversely, for each kind of step and branch that the encoding allows, Z3 supplies a transition from a state
that satisfies the hypothesis, and the reference engine must reproduce it. That direction does not depend on depth.

Forged deliveries and each sync point count as kinds of step. What is too large to encode or solve is skipped.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from functools import partial

import z3

from .....models.language import Ref
from ....core import SelfCheckFailed
from ....ir.routes import Route
from ....semantics import Outcome, PropertyEvaluator, PropertyFailed, State, Step, StepFailed, System
from ..formulas.algebra import equal
from ..formulas.logic import Formula, all_of, any_of, as_term, iff, neg
from ..solving.instances import SmallInstance
from ..solving.queries import BASE_RLIMIT
from ..system.decoding import Evaluate, decode_state, evaluator
from ..system.encoding import encode_state
from ..system.symbolic_state import SymbolicState
from ..system.transitions import Move, Transition
from ..system.unrolling import initial_transitions


class CrossCheck:
    """Compares transitions and counts them. Both methods raise `SelfCheckFailed` at a difference."""

    def __init__(self, instance: SmallInstance) -> None:
        self._instance = instance
        self._induction = instance.induction
        self._system = System(instance.protocol)
        self._evaluator = PropertyEvaluator(self._system, [p.name for p in instance.induction.assumed])
        self.count = 0
        self.repeated: list[tuple[State, Step, State]] = []
        """The solver's transitions that the reference engine confirmed."""

    def check_reference(self, before: State | None, step: Step, after: State) -> None:
        """Require that the encoding has a transition of the reference engine."""
        context, system = self._induction.context, self._system
        candidates: Iterator[Transition | None] = initial_transitions(context)
        if before is not None:
            state, moves = encode_state(context, system, before), self._induction.moves.all()
            candidates = (move.take(state, "") for move in moves if move.title == step.title)
        target = encode_state(context, system, after)
        for taken in candidates:
            if taken is not None and taken.enabled is not False:
                solver = _solver([taken.enabled, *taken.facts, _same_fields(taken.state, target)])
                if self._as_encoded(after) in enumerate_models(solver, partial(decode_state, system, taken.state)):
                    self.count += 1
                    return
        raise SelfCheckFailed(f"the encoding lacks the step {step.title} from {before} to {after}")

    def check_encoding(self) -> None:
        """Have the solver find a transition for every step and branch, and repeat each on the reference engine.

        They start in any state that satisfies the hypothesis, so it does not matter how deep a step lies.
        """
        hypothesis = self._induction.hypothesis()
        solver, covered = _solver(hypothesis.formulas), set[object]()
        solver.set("rlimit", 10 * BASE_RLIMIT)
        for move in self._induction.kinds:
            if (taken := self._instance.encode_move(move)) is None:
                continue
            # Real and forged deliveries share a title, as do the sync points of a step.
            kind = move.title, *(subject for subject in move.about if not isinstance(subject, Ref | Route))
            goals = [(kind, True), *taken.branches]
            while goals := [(key, reached) for key, reached in goals if key not in covered]:
                wanted = z3.FreshBool()
                goal = all_of([taken.enabled, *taken.facts, any_of(reached for _, reached in goals)])
                solver.add(z3.Implies(wanted, as_term(goal)))
                if solver.check(wanted) != z3.sat:
                    break
                evaluate = evaluator(solver.model())
                covered.update(key for key, reached in goals if evaluate(reached))
                self._repeat(
                    move, *(decode_state(self._system, w, evaluate) for w in (hypothesis.states[0], taken.state))
                )

    def _as_encoded(self, state: State) -> State:
        return state if self._induction.context.keeps_sent else state._replace(sent=frozenset())

    def _repeat(self, move: Move, before: State, after: State) -> None:
        ends = [(step, tried) for step, tried in self._system.attempts(before) if step.title == move.title]
        same = (step for step, end in ends if isinstance(end, Outcome) and self._as_encoded(end.state) == after)
        # In a state that may be unreachable, whether something raises can depend on the order of a set.
        if (step := next(same, None)) is not None:
            self.count += 1
            self.repeated.append((before, step, after))
        elif not any(isinstance(end, StepFailed) for _, end in ends):
            raise SelfCheckFailed(f"only the encoding has the step {move.title} from {before} to {after}")
        try:
            for broken in self._evaluator.broken(before):
                raise SelfCheckFailed(f"{broken.name} is true only in the encoding of the state {before}")
        except PropertyFailed:
            return


def enumerate_models[T](solver: z3.Solver, read: Callable[[Evaluate], T]) -> Iterator[T]:
    """Yield what `read` returns for each model of a solver, once for all models that it cannot tell apart."""

    def evaluate(formula: Formula) -> bool:
        answer = in_model(formula)
        seen.append(iff(formula, answer))
        return answer

    while solver.check() == z3.sat:
        in_model, seen = evaluator(solver.model()), list[Formula]()
        yield read(evaluate)
        solver.add(as_term(neg(all_of(seen))))


def _solver(formulas: Sequence[Formula]) -> z3.Solver:
    solver = z3.SimpleSolver()  # QF_FD is slow at giving one model after another
    solver.add(as_term(all_of(formulas)))
    return solver


def _same_fields(one: SymbolicState, other: SymbolicState) -> Formula:
    pairs = [(one.shared, other.shared), *((fields, other.processes[ref]) for ref, fields in one.processes.items())]
    return all_of(equal(a[name], b[name]) for a, b in pairs for name in a)
