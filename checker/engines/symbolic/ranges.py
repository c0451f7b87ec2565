"""Cheap proofs that an index or key is in range, from the comparisons on the path to it.

An index that may be negative becomes an if-then-else, which Z3 cannot use as a quantifier trigger, and each range check
that may fail adds a quantifier to the property. Most are settled by the enclosing `range` or condition.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from dataclasses import dataclass, field
from functools import cached_property

import z3

from .logic import Formula, conjuncts, neg

_EFFORT = 20_000
_COMPARISONS = frozenset({z3.Z3_OP_LT, z3.Z3_OP_LE, z3.Z3_OP_GT, z3.Z3_OP_GE})


@dataclass
class RangeFacts:
    """The lower bounds of uninterpreted integer symbols. Every query that uses a symbol asserts its bound."""

    _lower_bounds: dict[int, tuple[z3.FuncDeclRef, int]] = field(default_factory=dict)
    _comparisons: dict[int, tuple[Formula, list[z3.BoolRef]]] = field(default_factory=dict)
    _answers: dict[frozenset[int], bool] = field(default_factory=dict)

    @cached_property
    def _solver(self) -> z3.Solver:
        solver = z3.SimpleSolver()
        solver.set(rlimit=_EFFORT)
        return solver

    def record(self, term: z3.ExprRef, lowest: int) -> None:
        """Record the lower bound of a term's symbol, for all arguments."""
        self._lower_bounds[term.decl().get_id()] = term.decl(), lowest

    def entails(self, path: Iterable[Formula], condition: Formula) -> bool:
        """Return True only if the path condition implies a comparison."""
        if isinstance(condition, bool):
            return condition
        known = {fact.ast.value: fact for formula in (*path, neg(condition)) for fact in self._facts(formula)}
        if condition.ast.value in known:
            return True
        if (key := frozenset(known)) not in self._answers:
            solver = self._solver
            solver.push()
            for fact in known.values():
                z3.Z3_solver_assert(solver.ctx.ref(), solver.solver, fact.ast)
            self._answers[key] = solver.check() == z3.unsat
            solver.pop()
        return self._answers[key]

    def _facts(self, formula: Formula) -> list[z3.BoolRef]:
        """Return the comparisons among the conjuncts of a formula, and the bounds of the symbols that they compare."""
        if isinstance(formula, bool):
            return []
        if formula.get_id() not in self._comparisons:
            comparisons = [part for part in conjuncts(formula) if _is_comparison(_atom(part))]
            bounds = [bound for part in comparisons for side in _atom(part).children() for bound in self._bounds(side)]
            # The entry keeps the formula alive, so that its number is not reused.
            self._comparisons[formula.get_id()] = formula, comparisons + bounds
        return self._comparisons[formula.get_id()][1]

    def _bounds(self, term: z3.ExprRef) -> Iterator[z3.BoolRef]:
        pending, seen = [term], set[int]()
        while pending:
            if (part := pending.pop()).get_id() in seen or not z3.is_int(part):
                continue
            seen.add(part.get_id())
            if part.decl().kind() != z3.Z3_OP_UNINTERPRETED:
                pending += part.children()
            elif known := self._lower_bounds.get(part.decl().get_id()):
                yield part >= known[1]


def _atom(literal: z3.BoolRef) -> z3.BoolRef:
    atom: z3.BoolRef = literal.arg(0) if z3.is_not(literal) else literal
    return atom


def _is_comparison(atom: z3.BoolRef) -> bool:
    return bool(z3.is_app(atom) and (atom.decl().kind() in _COMPARISONS or (z3.is_eq(atom) and z3.is_int(atom.arg(0)))))
