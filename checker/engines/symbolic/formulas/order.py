"""Order abstraction: replace unbounded integers with an uninterpreted, totally ordered sort.

Proofs for any number of participants only compare ballots. Without arithmetic, their formulas are close to the
decidable EPR fragment: Padon, Losa, Sagiv and Shoham, "Paxos made EPR", OOPSLA 2017, section 3. The abstraction is
sound because the integers are a total order.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from itertools import pairwise

import z3

from .logic import Formula, conj, disj, forall, implies, neg, same_term
from .terms import has_sort, make_application

SORT = z3.DeclareSort("ordered number")
_LESS = z3.Function("<", SORT, SORT, z3.BoolSort())
_PREFIX = "number "


def is_ordered(term: object) -> bool:
    """Return whether the term has the ordered sort."""
    return isinstance(term, z3.ExprRef) and has_sort(term, SORT)


def literal(number: int) -> z3.ExprRef:
    """Return the constant that represents an integer literal."""
    return z3.Const(f"{_PREFIX}{number}", SORT)


def less(one: z3.ExprRef, other: z3.ExprRef) -> z3.BoolRef:
    """Encode `one < other`."""
    return make_application(_LESS, (one, other))


def axioms(formulas: Iterable[Formula]) -> list[Formula]:
    """Return the total-order axioms, and the order and adjacency of the literals in `formulas`."""
    numbers = sorted(_literals(formulas))
    a, b, c = z3.Consts("a b c", SORT)
    return [
        forall([a], neg(less(a, a))),
        forall([a, b, c], implies(conj(less(a, b), less(b, c)), less(a, c))),
        forall([a, b], disj(less(a, b), less(b, a), same_term(a, b))),
        *(less(literal(one), literal(other)) for one, other in pairwise(numbers)),
        *(_nothing_between(one, other) for one, other in pairwise(numbers) if other == one + 1),
    ]


def _nothing_between(one: int, other: int) -> Formula:
    a = z3.Const("a", SORT)
    return forall([a], neg(conj(less(literal(one), a), less(a, literal(other)))))


def _literals(formulas: Iterable[Formula]) -> set[int]:
    names = (str(term.decl()) for term in _terms(formulas) if z3.is_const(term) and term.sort() == SORT)
    return {int(name.removeprefix(_PREFIX)) for name in names if name.startswith(_PREFIX)}


def _terms(formulas: Iterable[Formula]) -> Iterator[z3.ExprRef]:
    """Yield each distinct subterm."""
    waiting: list[z3.ExprRef] = [formula for formula in formulas if not isinstance(formula, bool)]
    seen: set[int] = set()
    while waiting:
        term = waiting.pop()
        if term.get_id() in seen:
            continue
        seen.add(term.get_id())
        if z3.is_quantifier(term):
            waiting.append(term.body())
        elif z3.is_app(term):
            yield term
            waiting += term.children()
