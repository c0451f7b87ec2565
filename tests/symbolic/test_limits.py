"""Large formulas neither outlast the time limit nor exhaust the stack."""

from __future__ import annotations

from itertools import combinations

import z3

from quorate.benchmarks.cases.unproved.vote_once import VoteOnce
from quorate.checker import Answer, prove
from quorate.checker.engines.symbolic import deadline
from quorate.checker.engines.symbolic.formulas.logic import conj, disj, exists, neg
from quorate.checker.engines.symbolic.prove import ENCODING_TIMEOUT
from quorate.checker.engines.symbolic.solving.queries import Sat, SolverBudget, solve_bounded
from quorate.checker.pipeline.proving import driver

from .proof_toys import Stuck


class Clock:
    """A clock on which every reading takes an hour."""

    now = 0.0

    def monotonic(self):
        self.now += 3600
        return self.now


def test_time_limit_covers_encoding(monkeypatch):
    monkeypatch.setattr(deadline, "time", Clock())
    found = prove(Stuck(), ["below_five"], ["small"], jobs=1, time_limit=60)
    assert (found.answer, {each.reason for each in found.outcomes}) == (Answer.UNKNOWN, {ENCODING_TIMEOUT})


def test_without_a_time_limit_the_clock_changes_no_verdict(monkeypatch):
    monkeypatch.setattr(deadline, "time", Clock())
    assert prove(Stuck(), ["below_five"], ["small"], jobs=1)
    assert prove(VoteOnce(), jobs=1).inferred


def test_counted_work_limits_the_encoding(monkeypatch):
    monkeypatch.setattr(driver, "OBLIGATION_WORK", deadline.Work(1e-6))
    found = prove(Stuck(), ["below_five"], ["small"], jobs=1)
    assert (found.answer, {each.reason for each in found.outcomes}) == (Answer.UNKNOWN, {ENCODING_TIMEOUT})


def test_counted_work_limits_the_solver():
    holes = [[z3.Bool(f"pigeon {pigeon} in {hole}") for hole in range(12)] for pigeon in range(13)]
    apart = [neg(conj(a, b)) for one, other in combinations(holes, 2) for a, b in zip(one, other, strict=True)]
    with deadline.limited(deadline.Work(0.02)):
        assert solve_bounded([*(disj(*pigeon) for pigeon in holes), *apart], SolverBudget()).sat is Sat.UNKNOWN
        assert deadline.is_over()


def test_formulas_may_be_deeper_than_the_recursion_limit():
    x, y = z3.Ints("x y")
    formula, term = x > 0, y
    for i in range(1500):
        formula, term = disj(formula, z3.Bool(f"b{i}")), term + 1
    assert neg(formula).num_args() == 1501
    assert not z3.is_quantifier(exists([x], conj(x == term, formula)))
