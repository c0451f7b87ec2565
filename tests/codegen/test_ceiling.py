"""Code that reads its bounds at run time behaves like the reference engine, and is compiled once."""

from __future__ import annotations

from functools import partial
from typing import Annotated

import pytest

from quorate.checker.codegen import tiering
from quorate.checker.core import Options, WalkOptions
from quorate.checker.core.ceiling import Ceiling
from quorate.checker.engines.native.walks.linking import WALK_KERNELS
from quorate.checker.engines.native.walks.simulation import NativeWalker
from quorate.checker.engines.reference import Walker
from quorate.checker.runtime.pool import run_forked
from quorate.checker.strategies.exhaustive import explore, run_on_engine
from quorate.checker.strategies.problem import build_problem
from quorate.models.language import (
    AtMost,
    Bag,
    Cluster,
    Crash,
    Fifo,
    Map,
    Process,
    Protocol,
    Range,
    action,
    cluster,
    every,
    fits,
    invariant,
    message,
    parameter,
    receive,
    require,
    shared,
    volatile,
)

from ..native import overflowing
from ..programs import compile_once
from .ceilings import ceiling_of, neighbours, search
from .lower.harness import RoomyHarness

Term = Annotated[int, Range(0, "terms")]


@message
class Ping:
    term: Term


class Node(Process):
    terms: int = parameter("terms")
    log: Annotated[tuple[Term, ...], AtMost("entries + 1")] = volatile(())

    @action
    def ping(self, terms: frozenset[Term]) -> None:
        require(len(terms) == 1 and not self.log)
        self.log = (max(terms),)
        self.broadcast(Ping(self.terms - min(terms)))
        self.broadcast(Ping(self.terms - min(terms)))

    @receive
    def on_ping(self, m: Ping) -> None:
        self.log += (m.term + 1,)


class Everything(Protocol):
    """A bound of each kind that can be a run-time value."""

    nodes: Cluster[Node] = cluster(2)
    terms: int = 1
    entries: int = 1
    messages: int = 2
    copies: int = 1
    duplicates: int = 1
    crashes: int = 1
    network = Bag(capacity="messages", duplicates="duplicates", copies="copies")
    faults = (Crash("crashes"),)
    top: Term = shared(0)

    @action
    def raise_top(self, term: Term) -> None:
        require(term == max(self.domain(Term)))
        self.top = term

    @invariant
    def is_short(self) -> bool:
        return all(sum(node.log) < 2 * self.terms + self.entries for node in self.nodes)


class Queued(Everything):
    network = Fifo(capacity="messages")


class Structural(Protocol):
    keys: int = 1
    least: int = 0
    stride: int = 1
    terms: int = 2
    votes: Map[Annotated[int, Range(0, "keys")], bool] = shared(every(False))
    level: Annotated[int, Range("least", "terms")] = shared(2)

    @action
    def count(self) -> None:
        self.level = len(range(0, 3, self.stride))

    @invariant
    def is_low(self) -> bool:
        return self.level <= 3


class Falling(Protocol):
    terms: int = 1
    left: Annotated[int, Range(0, "4 - terms")] = shared(0)

    @action
    def add(self) -> None:
        self.left += 1

    @invariant
    def is_low(self) -> bool:
        return self.left < 3


class Exact(overflowing.Counting):
    """The guard discards other arguments at the ceiling than below it."""

    @action
    def jump(self, term: Term) -> None:
        require(term == self.terms)
        self.term = term


class Fitting(overflowing.SetMember):
    @fits
    def is_thin(self) -> bool:
        return self.terms + self.entries <= 4


@pytest.fixture
def compilations(monkeypatch):
    calls, compile_baseline = [], tiering.compile_baseline
    monkeypatch.setattr(tiering, "compile_baseline", lambda *given: calls.append(given) or compile_baseline(*given))
    return calls


@pytest.mark.parametrize("model", [Everything, Queued, Exact, overflowing.TwoBoundsInOneSet, overflowing.SequenceInSet])
def test_one_text_takes_the_steps_of_every_instance(model):
    protocols = neighbours(model)
    ceiling, texts = ceiling_of(protocols), set()
    for protocol in protocols[1 :: 1 + len(protocols) // 3]:
        harness = RoomyHarness(protocol, ceiling)
        texts.add(harness.code.text)
        for state in harness.reached(6):
            harness.check(state)
        assert not harness.asked
    assert len(texts) == 1


class Grid(Protocol):
    terms: int = 6
    total: Annotated[int, Range(0, "terms + 9")] = shared(0)

    @action
    def add(self, low: Term, high: Term) -> None:
        require(self.total >= low or high == 1)
        self.total += high - low if high > low else 0

    @invariant
    def is_low(self) -> bool:
        return self.total <= 15


def test_many_instances_of_an_action_share_a_kernel_and_take_the_same_steps(monkeypatch):
    monkeypatch.setattr("quorate.checker.codegen.lower.steps.step.specialise_action", pytest.fail)
    native = search(Grid(), "native", ceiling_of([Grid(), Grid(terms=7)]))
    assert native == search(Grid(), "reference")


def test_only_bounds_that_leave_the_layout_alone_are_flexible():
    assert ceiling_of([Structural()]).rules.flexible == {"terms"}


def test_spans_cover_the_planned_bounds_of_the_same_size():
    ceiling = ceiling_of([Everything(terms=3), Everything(entries=2), Everything(nodes=3, terms=9, crashes=0)])
    assert ceiling.spans(Everything().parameters) == {"entries": (0, 2), "terms": (0, 3)}
    assert ceiling.spans(Everything(terms=4).parameters) == ceiling.spans(Everything(terms=5).parameters)
    assert ceiling.spans(Everything(nodes=4).parameters) == {}


def test_an_unplanned_size_may_borrow_the_spans_of_the_others():
    planned = [Everything(terms=3).parameters, Everything(entries=2).parameters]
    ceiling = Ceiling(compile_once(Everything()), planned, borrows=True)
    larger = Everything(nodes=3)
    assert ceiling.spans(larger.parameters) == ceiling.spans(Everything().parameters) != {}
    harness = RoomyHarness(larger, ceiling)
    for state in harness.reached(10):
        harness.check(state)
    assert harness.compared


@pytest.mark.parametrize("model", [Falling, Structural])
def test_instance_that_the_ceiling_does_not_contain_gets_its_own_code(model):
    protocols = neighbours(model)
    ceiling = ceiling_of([*protocols, model(terms=3)])
    for protocol in (*protocols, *([model(keys=2, least=1, stride=2)] if model is Structural else [])):
        harness = RoomyHarness(protocol, ceiling)
        for state in harness.reached(10):
            harness.check(state)
        assert harness.compared


def test_highest_bounds_need_not_fit_together():
    protocols = [Fitting(terms=3, entries=1), Fitting(terms=1, entries=3)]
    assert [RoomyHarness(each, ceiling_of(protocols)).code.tables["BOUNDS"] for each in protocols] == [(1, 3), (3, 1)]


def test_code_of_another_model_is_not_reused():
    ceiling = ceiling_of(neighbours(overflowing.Length))
    harnesses = [RoomyHarness(model(), ceiling) for model in (overflowing.Length, overflowing.LengthOfLocal)]
    assert ["BOUNDS" in each.code.tables for each in harnesses] == [True, False]


def test_searches_at_all_bounds_share_one_compilation(compilations):
    protocols = neighbours(Everything)[1:-2:2]
    ceiling = ceiling_of(protocols)
    results = [search(each, "native", ceiling, cached=False) for each in protocols]
    assert results == [search(each, "reference") for each in protocols]
    assert len({result["distinct"] for result in results}) > 3
    assert len(compilations) == 1


def test_forked_workers_share_their_code(compilations):
    protocols = [Everything(terms=1), Everything(terms=2)]
    ceiling = ceiling_of(protocols)

    def work(protocol):
        return [(search(protocol, "native", ceiling, cached=False)["distinct"], len(compilations))]

    results = [next(run_forked(partial(work, each))) for each in protocols]
    assert results == [
        (search(each, "reference")["distinct"], count) for each, count in zip(protocols, (1, 0), strict=True)
    ]


def test_walks_stay_within_their_own_bounds(compilations):
    protocols = [Everything(crashes=0, duplicates=0), Everything(entries=0), Everything(terms=4)]
    ceiling, walks = ceiling_of(protocols), WalkOptions(300, 30)
    runners = partial(Walker, walks=walks), partial(NativeWalker, walks=walks)
    for protocol in protocols[:2]:
        compiled = build_problem(compile_once(Everything), protocol, (), deadlock=True)
        result = run_on_engine(
            "native", compiled, Options(ceiling=ceiling, cached=False), *runners, kernels=WALK_KERNELS
        ).result()
        whole = explore("reference", compiled, Options())
        assert {name for name, times in result.actions.items() if times} == {n for n, t in whole.actions.items() if t}
        assert result.distinct_states <= whole.distinct_states
    assert len(compilations) == 1
