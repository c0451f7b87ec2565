"""Cheap proofs that an index or key is in range, from the comparisons on the path to it.

An index that may be negative becomes an if-then-else, which Z3 cannot use as a quantifier trigger, and each range check
that may fail adds a quantifier to the property. Most are settled by the enclosing `range` or condition.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from dataclasses import dataclass, field
from functools import cached_property

import z3

from .logic import Formula, conjuncts, neg, operator_of

_EFFORT = 20_000
_COMPARISONS = frozenset({z3.Z3_OP_LT, z3.Z3_OP_LE, z3.Z3_OP_GT, z3.Z3_OP_GE})


@dataclass
class RangeFacts:
    """The lower bounds of uninterpreted integer symbols. Every query that uses a symbol asserts its bound."""

    _lower_bounds: dict[int, tuple[z3.FuncDeclRef, int]] = field(default_factory=dict)
    _comparisons: dict[int, tuple[Formula, list[z3.BoolRef]]] = field(default_factory=dict)
    _literals: dict[int, tuple[Formula, list[z3.BoolRef] | None]] = field(default_factory=dict)
    _terms: dict[int, tuple[z3.ExprRef, list[z3.BoolRef]]] = field(default_factory=dict)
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
        if formula.ast.value not in self._comparisons:
            comparisons, bounds = [], []
            for part in conjuncts(formula):
                if (own := self._bounds_in(part)) is not None:
                    comparisons.append(part)
                    bounds += own
            # The entry keeps the formula alive, so that its address is not reused.
            self._comparisons[formula.ast.value] = formula, comparisons + bounds
        return self._comparisons[formula.ast.value][1]

    def _bounds_in(self, literal: z3.BoolRef) -> list[z3.BoolRef] | None:
        """Return the bounds of the symbols in a comparison, or None for any other formula."""
        if literal.ast.value not in self._literals:
            atom = literal.arg(0) if operator_of(literal) == z3.Z3_OP_NOT else literal
            bounds = None
            if _is_comparison(atom):
                bounds = [bound for side in atom.children() for bound in self._bounds(side)]
            self._literals[literal.ast.value] = literal, bounds
        return self._literals[literal.ast.value][1]

    def _bounds(self, term: z3.ExprRef) -> list[z3.BoolRef]:
        if term.ast.value not in self._terms:
            self._terms[term.ast.value] = term, list(self._find_bounds(term))
        return self._terms[term.ast.value][1]

    def _find_bounds(self, term: z3.ExprRef) -> Iterator[z3.BoolRef]:
        pending, seen = [term], set[int]()
        while pending:
            if (part := pending.pop()).ast.value in seen or not isinstance(part, z3.ArithRef):
                continue
            seen.add(part.ast.value)
            if operator_of(part) != z3.Z3_OP_UNINTERPRETED:
                pending += part.children()
            elif known := self._lower_bounds.get(part.decl().get_id()):
                yield part >= known[1]


def _is_comparison(atom: z3.BoolRef) -> bool:
    operator = operator_of(atom)
    return operator in _COMPARISONS or (operator == z3.Z3_OP_EQ and isinstance(atom.arg(0), z3.ArithRef))
