"""Large formulas neither outlast the time limit nor exhaust the stack."""

from __future__ import annotations

import z3

from quorate.checker import Answer, prove
from quorate.checker.engines.symbolic import deadline
from quorate.checker.engines.symbolic.formulas.logic import conj, disj, exists, neg
from quorate.checker.engines.symbolic.prove import ENCODING_TIMEOUT

from .proof_toys import Stuck


class Clock:
    """A clock on which every reading takes an hour."""

    now = 0.0

    def monotonic(self):
        self.now += 3600
        return self.now


def test_time_limit_covers_encoding(monkeypatch):
    monkeypatch.setattr(deadline, "time", Clock())
    found = prove(Stuck(), ["below_five"], ["small"], jobs=1)
    assert (found.answer, {each.reason for each in found.outcomes}) == (Answer.UNKNOWN, {ENCODING_TIMEOUT})


def test_formulas_may_be_deeper_than_the_recursion_limit():
    x, y = z3.Ints("x y")
    formula, term = x > 0, y
    for i in range(1500):
        formula, term = disj(formula, z3.Bool(f"b{i}")), term + 1
    assert neg(formula).num_args() == 1501
    assert not z3.is_quantifier(exists([x], conj(x == term, formula)))
