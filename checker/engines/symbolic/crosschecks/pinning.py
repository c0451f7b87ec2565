"""Ask whether formulas can be true in one state of the reference engine, which is far easier than in any state."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

import z3

from ..formulas import order
from ..formulas.logic import Formula, all_of, as_term
from ..solving.queries import Sat, SolverResult, solve_once
from .matching import StateMatcher

RLIMIT = 400_000
"""The resource limit of one query."""


class PinnedState:
    """Formulas that fix a symbolic state, and the solver's `result` for them alone."""

    def __init__(self, matcher: StateMatcher, pins: Sequence[Formula]) -> None:
        self._matcher, self._pins = matcher, [*matcher.universe, *pins]
        self.result = self._solve(self._pins)

    def admits(self, formulas: Sequence[Formula]) -> Sat:
        """Return whether the formulas can be true in this state."""
        if self.result.sat is Sat.UNSAT:
            return Sat.UNSAT
        # With abstract quorums, the whole query tends to be the easier one.
        is_whole_first = bool(self._matcher.context.sizes)
        if not is_whole_first and self._holds_in_model(formulas):
            return Sat.SAT
        answer = self._solve([*self._pins, *formulas]).sat
        if is_whole_first and answer is Sat.UNKNOWN and self._holds_in_model(formulas):
            return Sat.SAT
        return answer

    def _holds_in_model(self, formulas: Sequence[Formula]) -> bool:
        """Try the formulas with the state's functions replaced by their values, which leaves little but arithmetic.

        False refutes nothing: the model also fixes what the state leaves open, such as items past a sequence's end.
        """
        if (model := self.result.model) is None:
            return False
        pinned = set(map(id, self._pins))
        new = [
            formula
            for formula in (*formulas, *self._matcher.parameters())
            if formula is False or id(formula) not in pinned
        ]
        rest = [model.eval(as_term(all_of([*new, *self._order_axioms(new)]))), *_universes(model)]
        return solve_once(rest, RLIMIT).sat is Sat.SAT

    def _solve(self, formulas: Sequence[Formula]) -> SolverResult:
        fixed = [*formulas, *self._matcher.parameters()]
        return solve_once([*fixed, *self._order_axioms(fixed)], RLIMIT)

    def _order_axioms(self, formulas: Sequence[Formula]) -> list[Formula]:
        if self._matcher.context.numbers != order.SORT:
            return []
        highest = max(value for value in self._matcher.system.protocol.parameters.values() if type(value) is int)
        return order.axioms([*formulas, *map(order.literal, range(-1, highest + 2))])


def _universes(model: z3.ModelRef) -> Iterator[Formula]:
    """Yield the facts that each uninterpreted sort has exactly the members that it has in a model."""
    for sort in model.sorts():
        members, other = list(model.get_universe(sort)), z3.FreshConst(sort)
        number = z3.FreshFunction(sort, z3.IntSort())
        yield from (number(member) == i for i, member in enumerate(members))
        yield z3.ForAll([other], z3.Or([other == member for member in members]))
