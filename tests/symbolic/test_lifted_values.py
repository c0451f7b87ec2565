"""Steps encoded once without bounds agree with the reference engine at several other bounds."""

from __future__ import annotations

import textwrap
from functools import cache
from random import Random

import pytest
import z3

from quorate.checker.engines.symbolic.context import EncodingContext
from quorate.checker.engines.symbolic.formulas import values as v
from quorate.checker.engines.symbolic.formulas.algebra import contains, equal, subset
from quorate.checker.engines.symbolic.formulas.lifting import lift
from quorate.checker.engines.symbolic.formulas.logic import all_of, as_term, conj, neg
from quorate.checker.engines.symbolic.solving.induction import Induction
from quorate.checker.frontend import compile_model
from quorate.checker.semantics import Outcome, StepFailed, System
from quorate.models.language import ModelError

from ..support.expression_models import load
from ..tiers import thin
from .successors import solver_of

SOURCE = """
from __future__ import annotations

from typing import Annotated

from quorate.models.language import *

Count = Annotated[int, Range(0, "top")]
Shelf = Annotated[int, Range(0, "shelves - 1")]
Bits = Annotated[tuple[bool, ...], AtMost(2)]


@record
class Page:
    number: Count
    bits: Bits


def above(store: Store) -> frozenset[Count]:
    return frozenset(x for x in store.seen if x > store.n)


def shifted(pair: tuple[Store, int]) -> frozenset[int]:
    return frozenset(x - pair[0].n + pair[1] for x in pair[0].seen if x >= pair[0].n)


def bump_if(store: Store, wanted: bool) -> None:
    if wanted:
        store.bump()


def has(loads: Map[int, Count], key: int) -> bool:
    return key in loads


class Store(Process):
    n: Count = durable(0)
    shelf: Shelf = durable(0)
    flag: bool = durable(False)
    seen: frozenset[Count] = durable(frozenset())
    bits: Bits = durable(())
    log: Annotated[tuple[bool, ...], AtMost("length")] = durable(())
    pages: frozenset[Page] = durable(frozenset())
    loads: Map[Shelf, Count] = durable(every(0))
    marks: Map[Count, Count] = durable(every(0))
    grid: Map[tuple[Shelf, bool], bool] = durable(every(False))
    notes: dict[Shelf, Count] = durable({})
    votes: dict[tuple[Count, bool], Shelf] = durable({})
    spare: dict[Count | None, bool] = durable({})

    def bump(self) -> bool:
        self.n += 1
        return self.flag

    @action
    def fill(self, n: Count, shelf: Shelf, flag: bool) -> None:
        self.seen |= {self.n}
        self.loads |= {shelf: self.n}
        self.marks |= {n: self.n}
        self.grid |= {(self.shelf, flag): True}
        self.notes[self.shelf] = n
        self.votes[n, self.flag] = shelf
        self.spare[n if flag else None] = self.flag
        self.pages |= {Page(n, (flag,))}
        self.bits, self.log = (*self.bits[-1:], flag), (*self.log[-1:], self.flag)
        self.n, self.shelf, self.flag = n, shelf, flag
"""
TESTS = [
    "self.n in self.loads",
    "self.n - 1 not in self.loads",
    "has(self.loads, self.n)",
    "2 in self.loads",
    "self.loads[self.n] > 0",
    "self.loads[1] > 0",
    "self.loads.get(self.n, 1) == 1",
    "self.n + 1 in (self.loads | {self.n + 1: 0})",
    "(self.loads | {self.n: 1})[self.n] == 1",
    "self.n in (self.loads if self.flag else self.marks)",
    "(self.loads if self.flag else Map({5: self.n}))[self.shelf] == 0",
    "max(self.loads) == self.shelf",
    "min(self.loads) == self.shelf",
    "max(self.loads.values()) == self.n",
    "max(k + x for k, x in self.loads.items()) > 2",
    "any(k > self.n for k in self.loads)",
    "any(k == 2 for k in self.loads.keys())",
    "all(x > 0 for x in self.loads.values())",
    "all(k in self.loads for k in self.marks)",
    "frozenset(self.loads) <= self.seen",
    "frozenset(k for k, x in self.loads.items() if x == 0) <= self.seen",
    "(self.n, True) in self.grid",
    "self.grid[self.n, self.flag]",
    "any(k == self.n and b and x for (k, b), x in self.grid.items())",
    "self.n in self.notes",
    "len(self.notes) > 1",
    "self.notes[self.n] > 0",
    "self.notes.get(self.n - 1, 7) == 7",
    "max(self.notes, default=0) == self.shelf",
    "all(self.loads[k] <= x for k, x in self.notes.items())",
    "max(self.notes.values(), default=0) == self.n",
    "(self.n, self.flag) in self.votes",
    "any(k > self.n and b for k, b in self.votes)",
    "self.votes.get((1, True), 0) == self.shelf",
    "None in self.spare",
    "self.spare.get(self.n, False)",
    "Page(self.n, self.bits[self.n : self.n + 1]) in self.pages",
    "Page(self.n, self.bits[: self.shelf]) in self.pages",
    "Page(self.n, self.log[1:]) in self.pages",
]
BODIES = [
    *(f"self.flag = {test}" for test in TESTS),
    "self.loads |= {self.n: 1}",
    "self.n += 1\nself.marks |= {self.n: 0}",
    "self.loads = self.marks",
    "self.marks |= self.loads",
    "self.grid |= {(self.n, False): True}",
    "self.notes[self.n] = 1",
    "self.notes[self.n - 1] = 1",
    "self.notes[self.n + 1] = 1\nself.flag = self.n + 1 in self.notes\ndel self.notes[self.n + 1]",
    "self.notes.pop(self.n, None)",
    "if self.flag:\n    self.notes = {self.n: 0}",
    "self.votes[self.n + 1, False] = self.shelf",
    "counts: dict[int, int] = {}\ncounts[self.n] = 1\ncounts[self.shelf] = 1\nself.flag = len(counts) == 1",
    "kept = above(self)\nself.n = 0\nself.seen = kept",
    "self.seen = above(self)\nself.n = self.shelf",
    "moved = shifted((self, 0))\nself.n = 0\nself.seen = moved",
    "other = self\nkept = frozenset(x for x in self.seen if x != other.n)\nself.n = 0\nself.seen = kept",
    "bump_if(self, self.flag)",
    "require(self.bump())",
    "self.pages |= {Page(self.n, self.bits[self.shelf : self.n])}",
    "self.loads = Map({self.n: 0}) | self.loads",
    "self.flag = (self.loads | self.loads)[self.shelf] == 0",
    "merged = {self.n: 1} | {self.shelf: 0}\nself.flag = merged[self.n] == 1",
    "self.flag = any(k > 1 for k in {self.n: 1, self.shelf: 0})",
    "wide: frozenset[int | None] = self.seen\nself.flag = self.shelf in wide and None not in wide",
    "wide: Map[int, int | None] = self.marks\nself.flag = wide[self.n] == 0",
    "pair = (self.n, self.flag)\nwide: tuple[int | None, bool] = pair\nself.flag = wide == (1, True)",
]
REFUSED = [
    "self.flag = len(self.loads) > self.n",
    "self.flag = sum(self.loads.values()) > self.n",
    "self.flag = self.loads == self.marks",
    "self.flag = (self.loads, 0) == (self.marks, 0)",
    "self.flag = len(self.notes) > self.n",
    "self.notes = {self.shelf: self.n} | self.notes",
    "self.flag = sorted(self.loads)[0] == 0",
    "for k in self.loads:\n    self.seen |= {k}",
    "require(self.bump() or len(self.seen) > self.n)",
]
SIZES = [{"top": 1, "shelves": 3}, {"top": 3, "shelves": 1}, {"top": 3, "shelves": 2}, {"top": 2, "shelves": 3}]


@pytest.fixture(scope="module")
def model(tmp_path_factory):
    text = SOURCE
    for i, body in enumerate([*BODIES, *REFUSED]):
        text += f"\n    @action\n    def step{i}(self) -> None:\n{textwrap.indent(body, ' ' * 8)}\n"
    text += "\n\nclass Depot(Protocol):\n    stores: Cluster[Store] = cluster(1)\n"
    return load(
        tmp_path_factory.mktemp("lifted"), text + "    top: int = 1\n    shelves: int = 2\n    length: int = 2\n"
    ).Depot


@cache
def induction_of(model):
    free = frozenset({"top", "shelves", "length"})
    return Induction(EncodingContext(compile_model(model()), dict(model().parameters), free, failures=True), ())


def encode(model, body):
    title = f"stores.step{[*BODIES, *REFUSED].index(body)}"
    induction = induction_of(model)
    return title, next(move for move in induction.kinds if move.title == title).take(
        induction.hypothesis().states[0], ""
    )


@cache
def samples(model):
    """Return states after a few random `fill` steps, at each size."""
    rng, found = Random(0), []
    for size in SIZES:
        system = System(model(**size))
        ((_, first),) = system.attempts(None)
        state = first.state
        fills = [step for step, _ in system.moves.actions(0, state.processes[0]) if step.name == "fill"]
        for _ in range(2):
            for step in rng.choices(fills, k=2):
                state = system.take(state, step).state
            found.append((system, state))
    return found


def same_value(context, type_, value, concrete):
    known = lift(context, type_, concrete)
    if not isinstance(value, v.SymTotalMap):
        return equal(value, known)
    entries = [(known.lift(key), item) for key, item in known.of.items()]
    same = (conj(contains(value.keys, key), equal(value.at(key), item)) for key, item in entries)
    return conj(*same, subset(value.keys, v.SymListSet(tuple((True, key) for key, _ in entries))))


def same_state(symbolic, system, state):
    context, (ref,) = symbolic.context, system.refs
    concrete = dict(zip((f.name for f in system.shape.shapes["stores"].fields), state.processes[0], strict=True))
    fields = context.class_of(ref).fields
    return all_of(same_value(context, f.type, symbolic.processes[ref][f.name], concrete[f.name]) for f in fields)


@cache
def pinned(model, number):
    """Return a solver in which the arbitrary state and the symbolic parameters are those of a sample."""
    (system, state), start = samples(model)[number], induction_of(model).hypothesis()
    context = start.states[0].context
    sizes = (context.symbolic_bound(name) == system.protocol.parameters[name] for name in context.symbolic)
    solver = solver_of(*start.facts, *sizes, same_state(start.states[0], system, state))
    solver.set(rlimit=20_000_000)
    assert solver.check() == z3.sat
    return solver


@thin(sample=8)
@pytest.mark.parametrize("body", BODIES)
def test_a_step_has_exactly_the_outcome_of_the_reference_engine(model, body):
    title, taken = encode(model, body)
    assert not taken.weakened
    for number, (system, state) in enumerate(samples(model)):
        outcome = next((tried for step, tried in system.attempts(state) if step.title == title), None)
        if isinstance(outcome, Outcome):
            expected = conj(taken.enabled, same_state(taken.state, system, outcome.state))
        else:
            expected = taken.failed if isinstance(outcome, StepFailed) else conj(neg(taken.enabled), neg(taken.failed))
        solver = pinned(model, number)
        solver.push()
        solver.add(*map(as_term, taken.facts))
        answers = [solver.check(as_term(each)) for each in (neg(expected), expected)]
        solver.pop()
        assert answers == [z3.unsat, z3.sat], (system.protocol.parameters, state, outcome)


@pytest.mark.parametrize("body", REFUSED)
def test_a_step_without_an_exact_encoding_is_refused_at_its_line(model, body):
    with pytest.raises(ModelError) as raised:
        encode(model, body)
    assert raised.value.code == "no-symbolic-meaning"
    assert raised.value.place.source().strip() in body
