"""Cheap proofs that an index or key is in range, from the comparisons on the path to it.

An index that may be negative becomes an if-then-else, which Z3 cannot use as a quantifier trigger, and each range check
that may fail adds a quantifier to the property. Most are settled by the enclosing `range` or condition.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from dataclasses import dataclass, field
from functools import cached_property

import z3

from . import terms
from .logic import Formula, flatten, neg
from .terms import Address, operands_at, operator_at

_EFFORT = 20_000
_COMPARISONS = frozenset({z3.Z3_OP_LT, z3.Z3_OP_LE, z3.Z3_OP_GT, z3.Z3_OP_GE})


@dataclass
class RangeFacts:
    """The lower bounds of uninterpreted integer symbols. Every query that uses a symbol asserts its bound."""

    _lower_bounds: dict[Address, tuple[z3.ExprRef, z3.ArithRef]] = field(default_factory=dict)
    """By symbol: a term that keeps it alive, and its bound."""
    _formulas: dict[Address, tuple[Formula, dict[Address, None]]] = field(default_factory=dict)
    """Each formula seen, with its facts. It keeps the terms alive whose addresses are in the other tables."""
    _literals: dict[Address, list[z3.BoolRef] | None] = field(default_factory=dict)
    _terms: dict[Address, list[z3.BoolRef]] = field(default_factory=dict)
    _answers: dict[frozenset[Address], bool] = field(default_factory=dict)

    @cached_property
    def _solver(self) -> z3.Solver:
        solver = z3.SimpleSolver()
        solver.set(rlimit=_EFFORT)
        return solver

    def record(self, term: z3.ExprRef, lowest: int) -> None:
        """Record the lower bound of a term's symbol, for all arguments."""
        self._lower_bounds[terms.symbol_at(term.ast.value)] = term, z3.IntVal(lowest)

    def entails(self, path: Iterable[Formula], condition: Formula) -> bool:
        """Return True only if the path condition implies a comparison."""
        if isinstance(condition, bool):
            return condition
        known: dict[Address, None] = {}
        for formula in (*path, neg(condition)):
            if not isinstance(formula, bool):
                known |= self._facts(formula)
        if condition.ast.value in known:
            return True
        if (key := frozenset(known)) not in self._answers:
            solver = self._solver
            solver.push()
            for fact in known:
                terms.add_assertion(solver, fact)
            self._answers[key] = solver.check() == z3.unsat
            solver.pop()
        return self._answers[key]

    def _facts(self, formula: z3.BoolRef) -> dict[Address, None]:
        """Return the comparisons among the conjuncts of a formula, and the bounds of the symbols that they compare."""
        address = formula.ast.value
        if address not in self._formulas:
            comparisons, bounds = [], []
            facts: dict[Address, None] = {}
            self._formulas[address] = formula, facts
            for part in flatten(address, z3.Z3_OP_AND):
                if (own := self._bounds_in(part)) is not None:
                    comparisons.append(part)
                    bounds += [bound.ast.value for bound in own]
            facts.update(dict.fromkeys(comparisons + bounds))
        return self._formulas[address][1]

    def _bounds_in(self, literal: Address) -> list[z3.BoolRef] | None:
        """Return the bounds of the symbols in a comparison, or None for any other formula."""
        if literal not in self._literals:
            atom = operands_at(literal)[0] if operator_at(literal) == z3.Z3_OP_NOT else literal
            bounds = None
            if _is_comparison(atom):
                bounds = [bound for side in operands_at(atom) for bound in self._bounds(side)]
            self._literals[literal] = bounds
        return self._literals[literal]

    def _bounds(self, term: Address) -> list[z3.BoolRef]:
        if term not in self._terms:
            self._terms[term] = list(self._find_bounds(term))
        return self._terms[term]

    def _find_bounds(self, term: Address) -> Iterator[z3.BoolRef]:
        pending, seen = [term], set[Address]()
        while pending:
            part = pending.pop()
            if part in seen or not terms.is_number_at(part):
                continue
            seen.add(part)
            operator = operator_at(part)
            if operator == z3.Z3_OP_UNINTERPRETED:
                if known := self._lower_bounds.get(terms.symbol_at(part)):
                    yield terms.make_relation(terms.AT_LEAST, terms.term_at(part), known[1])
            elif operator is not None:
                pending += operands_at(part)


def _is_comparison(atom: Address) -> bool:
    operator = operator_at(atom)
    return operator in _COMPARISONS or (operator == z3.Z3_OP_EQ and terms.is_number_at(operands_at(atom)[0]))
