"""Reproducible Z3 queries with restarts.

Solving time varies a hundredfold with the seed, so a hard query is restarted with new seeds and growing limits. The
limits are in Z3's resource units (`rlimit`), so the result of an attempt does not depend on the machine.
"""

from __future__ import annotations

import itertools
import math
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from enum import Enum
from typing import Any

import z3

from ..deadline import Cost, Work, is_over, limited
from ..formulas.logic import Formula, as_term
from ..formulas.terms import add_assertion
from .metering import check_within_limit

BASE_RLIMIT = 3_000_000
"""Resource limit of the first restarts, a few seconds at most."""

QUICK_RLIMITS = (300_000, 1_200_000, 1_200_000)
"""Resource limits of the rounds before the restarts. They decide nearly all queries."""

_FLATTENED = {"smt.pull_nested_quantifiers": True}
"""Merges nested quantifiers, so that one trigger must match all their variables and far fewer instances arise."""

CONFIGURATIONS: tuple[Mapping[str, Any], ...] = (_FLATTENED, {}, {"smt.mbqi.force_template": 0})
"""Quantifier instantiation settings. The quick rounds use the first, and the restarts each in turn."""

_NESTED_TRIGGERS = {"smt.mbqi": False}
"""Instantiates by triggers only, without merging quantifiers. Merged triggers fail on lemmas about two messages."""

_ALL_TERMS = {"smt.mbqi": False, "smt.relevancy": 0, "auto_config": False}
"""Matches triggers against every term. Z3 otherwise ignores one under a guard that is not yet known to hold."""

ALL_TERMS_ROUND = 1
"""The round from which all terms are tried on the hypotheses of a hint. The one before is cheaper."""

NESTED_ROUND, NESTED_RLIMIT = 2, 150_000
"""The round that first tries nested triggers, and their resource limit. An earlier round slows the proof of Raft."""

CORE_WORK = Work(5.0)
"""The limit of one unsat core query."""


class Sat(Enum):
    """The result of a satisfiability check."""

    UNSAT = "unsat"
    SAT = "sat"
    UNKNOWN = "unknown"


@dataclass(frozen=True)
class SolverResult:
    """A solver result, with the number of attempts and a model if it is satisfiable."""

    sat: Sat
    attempts: int
    reason: str = ""
    model: z3.ModelRef | None = None
    variant: int = 0
    """The position of the variant that was decided."""


@dataclass(frozen=True)
class SolverBudget:
    """A seed, the range of rounds to run, and whether to merge quantifiers."""

    seed: int = 0
    first: int = 0
    last: int | None = None
    flatten: bool = True
    is_hinted: bool = False
    """Whether the first variant has only the few hypotheses that a hint names."""


class Shortcut:
    """A solver that keeps the induction hypothesis between queries and instantiates quantifiers only by triggers.

    It refutes most queries in a fraction of the time that a new solver needs to read the hypothesis.
    """

    def __init__(self, shared: Sequence[Formula], seed: int) -> None:
        self._shared = {formula.get_id(): formula for formula in shared if not isinstance(formula, bool)}
        self._solver = _configured({**_FLATTENED, "smt.mbqi": False}, seed)
        _add(self._solver, shared)

    def refutes(self, formulas: Sequence[Formula]) -> bool:
        """Return True only if the formulas contradict the shared ones."""
        self._solver.push()
        _add(
            self._solver,
            [formula for formula in formulas if isinstance(formula, bool) or formula.get_id() not in self._shared],
        )
        answer = check_within_limit(self._solver, Cost.SMT_UNIT, units=QUICK_RLIMITS[0])
        self._solver.pop()
        return bool(answer == z3.unsat)


def solve(variants: Sequence[Sequence[Formula]], budget: SolverBudget) -> SolverResult:
    """Check the satisfiability of the last variant.

    The other variants are subsets of it, so only their unsat results are conclusive.
    """
    reason, attempts, hopeless = "", 0, set[int]()
    for number, configuration, seed, units in _schedule(len(variants), budget):
        if number in hopeless:
            continue
        attempts += 1
        reply = _attempt(variants[number], configuration, seed, units)
        if reply.sat is Sat.UNSAT or (reply.sat is Sat.SAT and number == len(variants) - 1):
            return SolverResult(reply.sat, attempts, "", reply.model, number)
        if reply.sat is Sat.SAT:
            hopeless.add(number)
        reason = reply.reason or reason
        if is_over():
            break
    return SolverResult(Sat.UNKNOWN, attempts, reason or "timeout")


def solve_once(formulas: Sequence[Formula], units: int, settings: Mapping[str, Any] | None = None) -> SolverResult:
    """Check satisfiability in a single attempt, within a resource limit."""
    return _attempt(formulas, settings or {}, 0, units)


def _schedule(variants: int, budget: SolverBudget) -> Iterator[tuple[int, Mapping[str, Any], int, int]]:
    """Yield the variant, configuration, seed and resource limit of each attempt."""
    turns = itertools.count(budget.first) if budget.last is None else range(budget.first, budget.last)
    for turn in turns:
        restart = turn - len(QUICK_RLIMITS)
        units = QUICK_RLIMITS[turn] if restart < 0 else BASE_RLIMIT * 2 ** (restart // 2)
        if turn >= ALL_TERMS_ROUND and budget.flatten and budget.is_hinted:
            yield 0, _ALL_TERMS, budget.seed + turn, max(units, BASE_RLIMIT)
            yield 0, _FLATTENED | _ALL_TERMS, budget.seed + turn, units
        if turn == NESTED_ROUND and budget.flatten:
            yield from ((number, _NESTED_TRIGGERS, budget.seed, NESTED_RLIMIT) for number in range(variants))
        others = () if restart < 0 else (CONFIGURATIONS[1 + restart % (len(CONFIGURATIONS) - 1)],)
        configurations = (CONFIGURATIONS[0], *others) if budget.flatten else CONFIGURATIONS[1:]
        for configuration in configurations:
            yield from ((number, configuration, budget.seed + turn, units) for number in range(variants))


def _attempt(formulas: Sequence[Formula], configuration: Mapping[str, Any], seed: int, units: int) -> SolverResult:
    solver = _configured(configuration, seed)
    _add(solver, formulas)
    return _to_result(solver, check_within_limit(solver, Cost.SMT_UNIT, units=units))


def _configured(configuration: Mapping[str, Any], seed: int) -> z3.Solver:
    # The default solver can exhaust its limit simplifying a large step, so only the last configuration uses it.
    solver = z3.Solver() if configuration is CONFIGURATIONS[-1] else z3.SimpleSolver()
    for name, value in {"smt.random_seed": seed, **configuration}.items():
        solver.set(name, value)
    return solver


def _add(solver: z3.Solver, formulas: Sequence[Formula]) -> None:
    for formula in formulas:
        if formula is not True:
            term = as_term(formula)
            add_assertion(solver, term.ast.value)


def solve_bounded(formulas: Sequence[Formula], budget: SolverBudget) -> SolverResult:
    """Check the satisfiability of propositional formulas."""
    solver = _propositional(budget)
    for formula in formulas:
        solver.add(as_term(formula))
    return _to_result(solver, check_within_limit(solver, Cost.SAT_UNIT))


def _propositional(budget: SolverBudget) -> z3.Solver:
    solver = z3.SolverFor("QF_FD")
    solver.set("random_seed", budget.seed)
    return solver


def _to_result(solver: z3.Solver, answer: z3.CheckSatResult) -> SolverResult:
    if answer == z3.sat:
        return SolverResult(Sat.SAT, 1, "", solver.model())
    if answer == z3.unsat:
        return SolverResult(Sat.UNSAT, 1)
    return SolverResult(Sat.UNKNOWN, 1, solver.reason_unknown())


def minimal_core(
    hypotheses: Mapping[str, Sequence[Formula]], rest: Sequence[Formula], budget: SolverBudget
) -> frozenset[str] | None:
    """Return the names of a minimal set of hypotheses that is unsatisfiable with `rest`.

    Return None if the whole query is satisfiable or unknown. The formulas must be quantifier-free.
    """
    needed = _unsat_core(hypotheses, rest, budget)
    for name in sorted(needed or ()):
        if needed is not None and name in needed:
            fewer = _unsat_core({n: hypotheses[n] for n in needed if n != name}, rest, budget)
            if fewer is not None:
                needed = fewer
    return needed


def _unsat_core(
    hypotheses: Mapping[str, Sequence[Formula]], rest: Sequence[Formula], budget: SolverBudget
) -> frozenset[str] | None:
    with limited(CORE_WORK):
        return _core_of(_propositional(budget), hypotheses, rest, Cost.SAT_UNIT)


def quantified_core(
    variants: Sequence[Mapping[str, Sequence[Formula]]], rest: Sequence[Formula], budget: SolverBudget
) -> frozenset[str] | None:
    """Return the names of some hypotheses of one variant that are unsatisfiable with `rest`, if a round shows that."""
    for number, configuration, seed, units in _schedule(len(variants), budget):
        core = _core_of(_configured(configuration, seed), variants[number], rest, Cost.SMT_UNIT, units)
        if core is not None:
            return core
    return None


def _core_of(
    solver: z3.Solver,
    hypotheses: Mapping[str, Sequence[Formula]],
    rest: Sequence[Formula],
    unit_cost: float,
    units: float = math.inf,
) -> frozenset[str] | None:
    _add(solver, rest)
    literals = {name: z3.Bool(f"needs {name}") for name in hypotheses}
    for name, formulas in hypotheses.items():
        _add(solver, [z3.Implies(literals[name], as_term(formula)) for formula in formulas])
    if check_within_limit(solver, unit_cost, *literals.values(), units=units) != z3.unsat:
        return None
    core = {literal.get_id() for literal in solver.unsat_core()}
    return frozenset(name for name, literal in literals.items() if literal.get_id() in core)
