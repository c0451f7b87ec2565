"""A default check has one budget of counted work, and still answers if the declared bounds are too large."""

from __future__ import annotations

import math
from dataclasses import replace
from itertools import islice
from typing import Annotated

import pytest

from quorate.checker import check, check_for
from quorate.checker.core import Options
from quorate.checker.core.focus import WalkStyle
from quorate.checker.core.run_kinds import SearchKind, SearchNetwork
from quorate.checker.core.runs import Outcome, Search, Walks
from quorate.checker.engines.native.base import cancellation
from quorate.checker.reporting import brief, result_json
from quorate.checker.runtime.meter import Cost
from quorate.checker.strategies import perform as performing
from quorate.checker.strategies.auto_bounds import budget, driver, extended_budget, initial, lean
from quorate.checker.strategies.auto_bounds.budget import Part, usual_allowance, within
from quorate.checker.strategies.perform import perform
from quorate.checker.strategies.scheduler import Scheduler
from quorate.checker.strategies.schedules import Work, perform_run
from quorate.models.language import (
    AtMost,
    Cluster,
    Process,
    Protocol,
    Range,
    action,
    cluster,
    durable,
    invariant,
    rank,
    shared,
)
from quorate.models.paxos import Paxos
from quorate.models.raft import Raft

from ..support.grid import Grid
from ..support.roll_call import RollCall
from .plans import bounds_of, keep_only, query_of


class LargeGrid(Grid):
    top: int = 60


class FarCorner(Grid):
    @invariant
    def is_natural(self) -> bool:
        return self.a + self.b + self.c + self.d + self.e + self.f < 6 * self.top


class Words(Protocol):
    """Levels that double until the last, which no estimate can foresee."""

    length: int = 17
    word: Annotated[list[bool], AtMost("length")] = shared([])

    @action
    def write(self, letter: bool) -> None:
        self.word.append(letter)

    @invariant
    def fits(self) -> bool:
        return len(self.word) >= 0


def run_once(protocol, run):
    query = query_of(protocol)
    return perform(replace(query, options=Options(threads=1)), run, math.inf)


RUNS = {
    "states": (Grid(top=9), Search({"top": 9}, "", limit=200_000, allowance=100)),
    "work": (Grid(top=9), Search({"top": 9}, "", allowance=0.1)),
    "tables": (
        Paxos(ballots=3),
        Search(Paxos(ballots=3).parameters, "", network=SearchNetwork.UNBOUNDED, allowance=0.2),
    ),
    "walks": (Grid(top=9), Walks({"top": 9}, "", count=10**6, allowance=0.1)),
}


@pytest.mark.parametrize("name", RUNS)
def test_a_run_stops_at_the_same_count_however_often_it_is_polled(name, monkeypatch):
    ends = []
    for seconds in (1e-4, 60):  # The second run also finds its code in the cache.
        monkeypatch.setattr(cancellation, "_POLL_SECONDS", seconds)
        outcome = run_once(*RUNS[name])
        assert not outcome.is_exhaustive
        ends.append((outcome.result.generated_states, outcome.share, outcome.cost))
    assert ends[0] == ends[1]
    assert ends[0][0] > 0
    assert ends[0][2].builds


def test_the_reference_engine_pays_for_its_steps(monkeypatch):
    on_engine = performing.run_on_engine
    monkeypatch.setattr(performing, "run_on_engine", lambda _, *given, **named: on_engine("reference", *given, **named))
    outcome = run_once(Grid(), Walks({"top": 5}, "", count=1000, allowance=0.1))
    assert outcome.result.engine == "reference"
    assert 0 < outcome.share < 0.02


def test_a_violation_within_the_allowance_keeps_its_trace():
    run = Search({"top": 5}, "", allowance=100)
    passing = run_once(Grid(), run).cost.seconds
    outcome = run_once(FarCorner(), replace(run, allowance=1.3 * passing))
    assert outcome.result.violation.length == 30


def allowances(schedule, seconds, cost):
    log = Scheduler(0).finish(Work(within(seconds, schedule), lambda run, end: [Outcome(run, cost=cost(run))]))
    return [each.run.allowance for each in log.outcomes]


LARGE = Search({}, "", limit=10**9)


def test_series_get_fixed_shares_and_pass_on_what_they_leave():
    def twice():
        yield LARGE
        yield LARGE

    def schedule():
        yield [Part(1, twice()), Part(3, perform_run(LARGE))]
        yield LARGE

    assert allowances(schedule(), 12, lambda run: Cost(2)) == [3, 1, 9, 6]


def test_a_build_is_paid_for_once():
    def schedule():
        for _ in range(3):
            yield LARGE

    assert allowances(schedule(), 10, lambda run: Cost(1, {"shared": 4})) == [10, 5, 4]


def test_an_empty_budget_skips_searches_but_not_walks_or_a_decisive_search():
    walks = Walks({}, "", count=1000)

    def schedule():
        yield LARGE
        yield walks
        yield replace(LARGE, kind=SearchKind.INITIAL, allowance=7)

    assert allowances(schedule(), 0, lambda run: Cost()) == [0, budget.LEAST_WALKS_SHARE * usual_allowance(walks), 7]
    assert run_once(Grid(), replace(LARGE, allowance=0)).is_skipped


@pytest.fixture
def small_budget(monkeypatch):
    keep_only(monkeypatch, lambda run: isinstance(run, Walks) and run.purpose == "wider bounds")
    monkeypatch.setattr(driver, "LOWEST_TURNS", range(1, 2))
    monkeypatch.setattr(lean, "LOWER_SECONDS", 1.0)
    for module in (initial, extended_budget):
        monkeypatch.setattr(module, "INITIAL_SECONDS", 0.03)
    monkeypatch.setattr(extended_budget, "EXTENDED_SECONDS", 0.6)


@pytest.mark.usefixtures("small_budget")
@pytest.mark.parametrize(("model", "states"), [(Grid, 6**6), (Words, 2**18 - 1)])
def test_an_initial_search_that_can_finish_exceeds_the_budget(model, states):
    result = check_for(model())
    assert (result.verdict, result.distinct_states) == ("holds", states)
    searches = [(each.purpose, each.outcome) for each in result.coverage.runs if each.kind == "search"]
    assert searches[:2] == [("initial bounds", "too many states"), ("overtime", f"all {states:,} states")]
    assert "overtime: the declared bounds alone exceed" in str(result)


@pytest.mark.usefixtures("small_budget")
def test_overtime_finds_a_violation():
    assert check_for(FarCorner()).violation.name == "is_natural"


@pytest.mark.slow
@pytest.mark.usefixtures("small_budget")
def test_too_large_names_the_bounds_that_pass_and_the_way_on():
    result = check_for(LargeGrid())
    top = result.coverage.passes_with["top"]
    assert (result.verdict, result.exhaustive, result.coverage.seen) == ("inconclusive", False, None)
    assert f"too large to finish with top=60; exhaustive with top={top}; " in result.reason
    assert result.reason.endswith("random steps, up to top=62")
    assert (result.passing, result.follow_up) == (("-p", f"top={top}"), ("--time", "900"))
    assert f"quorate check LargeGrid -p top={top}" in brief.report(result, str)
    assert check(LargeGrid(top=top), exactly=True)
    assert result_json.as_data(result)["coverage"]["passes_with"] == {"top": top}


class Dial(Process):
    position: Annotated[int, Range(0, 15)] = durable(0)

    @action
    def turn(self) -> None:
        self.position = (self.position + 1 + 2 * rank(self.id)) % 16


class Dials(Protocol):
    dials: Cluster[Dial] = cluster(7)

    @invariant
    def is_natural(self) -> bool:
        return all(dial.position >= 0 for dial in self.dials)


@pytest.mark.usefixtures("small_budget")
def test_too_large_names_a_smaller_cluster_if_no_bound_can_be_lower():
    result = check_for(Dials())
    size = result.coverage.passes_with["dials"]
    assert (result.verdict, result.passing, size < 7) == ("inconclusive", ("-p", f"dials={size}"), True)


@pytest.mark.slow
def test_spare_time_repeats_every_kind_of_long_walk_with_new_seeds():
    automatic = driver.AutomaticCheck(query_of(Raft()), bounds_of(Raft()), 0)
    runs = list(islice(automatic.endless_walks(7), 48))
    long = {"long walks", "new values", "by rounds", "gradual rounds", "high bounds"}
    assert {run.purpose for run in runs} == {"random bounds", *long}
    assert len({(run.purpose, run.seed) for run in runs}) == len(runs)
    assert not any(run.is_required for run in runs)


def test_a_model_that_declares_many_rounds_gets_walks_with_more():
    automatic = driver.AutomaticCheck(query_of(RollCall()), bounds_of(RollCall()), 0)
    [run, *_] = (each for each in islice(automatic.endless_walks(0), 20) if each.purpose == "gradual rounds")
    assert (run.parameters["calls"], run.focus.style) == (11, WalkStyle.GRADUAL)
