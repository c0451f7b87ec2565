"""The front end's symmetry analysis of loops, checked against the actual state space."""

from __future__ import annotations

from dataclasses import replace
from pathlib import Path

import pytest

from ..support.iteration_orders import classify
from .orders import KINDS, OF_SETS, Drawing

MORE = """
    pairs: frozenset[tuple[ITEM, ITEM]] = shared(frozenset())
    links: Map[tuple[ITEM, ITEM], bool] = shared(every(False))
    rows: Map[ITEM, Map[ITEM, bool]] = shared(every(every(False)))

    def put(self, i: ITEM, n: int) -> None:
        self.m |= {i: n}

    def pass_on(self, i: ITEM, n: int) -> None:
        self.put(i, n)

    def put_next(self, i: ITEM, total: int) -> None:
        self.m |= {i: total + 1}

    def some(self, i: ITEM, n: int) -> ITEM:
        return i

    def link(self, pair: tuple[ITEM, ITEM], up: bool) -> None:
        self.links |= {pair: up}
"""
VALUES = replace(KINDS[2], text=OF_SETS + MORE)
EACH = "for b in self.domain(Value): "

HARMLESS = {
    "own entry": ["self.m |= {a: self.m[a] + 1}"],
    "in or out": ["if a in self.u: self.s |= {a}", "else: self.s -= {a}"],
    "toggled": ["if a in self.s: self.s -= {a}", "else: self.s |= {a}"],
    "two helpers deep": ["self.pass_on(a, int(a in self.s))"],
    "pairs as keys": [EACH + "self.links |= {(a, b): a in self.s and not self.links[a, b]}"],
    "pairs as members": [EACH, "  if (a, b) not in self.pairs and a in self.s: self.pairs |= {(a, b)}"],
    "map of maps": [EACH + "self.rows |= {a: self.rows[a] | {b: b in self.s}}"],
    "long sum": ["self.n = self.n + int(a in self.s) - int(a in self.u)"],
    "long union": ["self.s = self.s | {a} | self.u"],
    "greatest so far": ["x = int(a in self.s) + int(a in self.u)", "if x > self.n: self.n = x"],
    "least so far": ["x = -int(a in self.s)", "if a in self.u and self.n >= x: self.n = x"],
}
HARMFUL = {
    "out for others": ["if a in self.u: self.s |= {a}", "else: self.s -= self.u"],
    "another's entry, two helpers deep": [EACH + "self.pass_on(b, int(a in self.s))"],
    "both ways": [EACH + "self.links |= {(a, b): True, (b, a): False}"],
    "both ways by a helper": [EACH + "self.link((a, b), True); self.link((b, a), False)"],
    "both ways as members": [EACH + "self.pairs |= {(a, b)}; self.pairs -= {(b, a)}"],
    "reads the way back": [EACH + "self.links |= {(a, b): not self.links[b, a]}"],
    "key from the set": ["if (a, self.some(a, len(self.pairs))) not in self.pairs: self.pairs |= {(a, a)}"],
    "row and column": [
        "self.rows |= {a: Map({c: True for c in self.domain(Value)})}",
        EACH + "self.rows |= {b: self.rows[b] | {a: False}}",
    ],
    "another's row": [EACH + "self.rows |= {a: self.rows[b] | {b: True}}"],
    "sum and product": ["self.n = self.n * 2 + int(a in self.s)"],
    "taken from": ["self.n = int(a in self.s) - self.n + 1"],
    "union and difference": ["self.s = (self.s - self.u) | {a}"],
    "argmax": ["x = int(a in self.s)", "if x > self.n: self.n = x; self.k |= {a}"],
    "not what is compared": ["x = int(a in self.s)", "if x > self.n: self.n = x + int(a in self.u)"],
    "greatest and least": ["x = int(a in self.s)", "if x > self.n: self.n = x", "if x < self.n: self.n = x"],
    "greatest at first": ["x = 1 + int(a in self.s)", "if self.n == 0 and x > self.n: self.n = x"],
    "larger set": ["x = frozenset({a})", "if x > self.k: self.k = x"],
    "greatest of other things": ["self.n = max(x + 1 for x in (self.n, 2 * int(a in self.s)))"],
    "greatest of neither": ["y = int(a in self.s)", "self.n = max(y for x in (self.n, 0))"],
    "local shadowed by a helper": ["total += 1", "self.put_next(a, 0)", EACH + "self.m |= {b: self.m[b] + 1}"],
}


def classify_loop(body: list[str], folder: Path) -> str:
    lines = ("total = 0", "for a in self.domain(Value):", *(f"    {line}" for line in body), "return len(self.m) == 0")
    return classify(Drawing(VALUES, lines), str(folder))


@pytest.mark.parametrize("body", HARMLESS.values(), ids=HARMLESS)
def test_order_independent_loop_keeps_symmetry(body: list[str], tmp_path: Path) -> None:
    assert classify_loop(body, tmp_path) == "free"


@pytest.mark.parametrize("body", HARMFUL.values(), ids=HARMFUL)
def test_order_dependent_loop_disables_symmetry(body: list[str], tmp_path: Path) -> None:
    assert classify_loop(body, tmp_path) == "asymmetric"
