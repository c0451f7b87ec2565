"""A default check searches one step above each declared bound first, and nothing above a search that was too large."""

from dataclasses import replace
from typing import Annotated

import pytest

from quorate.checker import check_for
from quorate.checker.core.run_kinds import SearchKind, SearchNetwork
from quorate.checker.core.runs import SLOW_ANALYSIS, Outcome, Search
from quorate.checker.runtime.meter import Cost
from quorate.checker.strategies.auto_bounds.budget import within
from quorate.checker.strategies.auto_bounds.series import Known, search
from quorate.models.language import (
    Bag,
    Cluster,
    Process,
    Protocol,
    Range,
    action,
    cluster,
    durable,
    invariant,
    message,
    receive,
    require,
    shared,
)

from .plans import ended, intercept, keep_only, plan, runs_of


class Ledger(Protocol):
    pages: int = 6
    stamps: int = 6
    page: Annotated[int, Range(0, "pages")] = shared(0)
    stamp: Annotated[int, Range(0, "stamps")] = shared(0)

    @action
    def turn(self) -> None:
        self.page += 1

    @action
    def press(self, is_firm: bool) -> None:
        self.stamp += 1

    @invariant
    def is_tidy(self) -> bool:
        return self.page + self.stamp != 99


class Overfull(Ledger):
    def is_tidy(self) -> bool:
        return self.page < 7 or self.stamp < 6


class Guarded(Overfull):
    def turn(self) -> None:
        require(self.page < self.pages)
        self.page += 1


@message
class Campaign:
    term: Annotated[int, Range(0, "terms")]


class Voter(Process):
    term: Annotated[int, Range(0, "terms")] = durable(0)

    @action
    def time_out(self) -> None:
        self.term += 1
        self.broadcast(Campaign(self.term))

    @receive
    def on_campaign(self, m: Campaign) -> None:
        require(m.term > self.term)
        self.term = m.term


class Terms(Protocol):
    nodes: Cluster[Voter] = cluster(2)
    terms: int = 1
    network = Bag(capacity=2)

    @invariant
    def is_bounded(self) -> bool:
        return 2 * sum(node.term > 99 for node in self.nodes) <= len(self.nodes)


def is_nearest(run):
    return isinstance(run, Search) and run.kind is SearchKind.NEAREST


@pytest.mark.parametrize("model", [Overfull, Guarded])
def test_a_bug_one_step_away_needs_no_other_run(model, monkeypatch):
    keep_only(monkeypatch, is_nearest)
    result = check_for(model())
    assert (result.verdict, result.parameters) == ("violated", {"pages": 7, "stamps": 6})


@pytest.mark.usefixtures("no_walks")
def test_the_bound_that_prunes_most_goes_first_and_several_rise_later():
    searches = [run.parameters for run in check_for(Ledger()).coverage.runs if run.kind == "search"]
    assert [(each["pages"], each["stamps"]) for each in searches[:3]] == [(6, 6), (6, 7), (7, 6)]
    assert {"pages": 7, "stamps": 7} in searches[3:]


@pytest.mark.usefixtures("no_walks")
def test_an_abandoned_search_is_named_and_none_above_it_starts(monkeypatch):
    def abandon_more_pages(run, do):
        if not isinstance(run, Search) or run.parameters["pages"] <= 6:
            return do()
        outcome = do()
        partial = replace(outcome.result, exhaustive=False, stop_reason=ended(run, exhaustive=False).result.stop_reason)
        return replace(outcome, result=replace(partial, generated_states=run.limit))

    intercept(monkeypatch, abandon_more_pages)
    coverage = check_for(Ledger()).coverage
    above = [run.parameters for run in coverage.runs if run.kind == "search" and run.parameters["pages"] > 6]
    assert [each for each in above if each["stamps"] >= 6] == [{"pages": 7, "stamps": 6}]
    assert "exhaustive searches at pages=7 (too large for this check)" in coverage.left_out


def at(pages, stamps, limit=1000, **options):
    return Search({"pages": pages, "stamps": stamps}, "", limit=limit, bounded_limit=limit, **options)


@pytest.mark.parametrize(
    ("later", "pruning", "starts"),
    [
        (at(3, 3), ("pages", "stamps"), False),
        (at(3, 1), ("pages", "stamps"), True),
        (at(3, 3), ("pages",), True),
        (at(3, 3, limit=5000), ("pages", "stamps"), True),
        (at(3, 3, limit=0), ("pages", "stamps"), True),
        (at(3, 3, network=SearchNetwork.UNBOUNDED), ("pages", "stamps"), True),
    ],
    ids=["above", "one bound lower", "another design", "more work", "no limit", "another network"],
)
def test_only_a_search_with_all_its_states_and_no_more_work_is_left_out(later, pruning, starts):
    known = Known([ended(at(3, 2), 1000, exhaustive=False)], pruning)
    assert bool(runs_of(search(later, known), ended)) is starts


def test_after_a_slow_analysis_a_higher_search_begins_on_the_declared_network():
    slow = Outcome(at(3, 2, network=SearchNetwork.UNBOUNDED), fallback=SLOW_ANALYSIS, cost=Cost(20))
    later = at(3, 3, network=SearchNetwork.UNBOUNDED)
    assert runs_of(search(later, Known([slow], ("pages", "stamps"))), ended) == [at(3, 3)]


@pytest.mark.parametrize(("left", "starts"), [(2.0, False), (4.0, True)])
def test_a_higher_limit_is_no_reason_to_start_with_less_work_than_the_abandoned_search(left, starts):
    abandoned = replace(ended(at(3, 2), 1000, exhaustive=False), cost=Cost(3.0))
    series = search(at(3, 3, limit=5_000_000), Known([abandoned], ("pages", "stamps")))
    assert (next(within(left, series), None) is not None) is starts


@pytest.mark.usefixtures("no_walks")
def test_rows_that_come_to_the_same_bounds_do_not_abandon_them_twice(monkeypatch):
    def abandon_all_but_the_first(run, do):
        if not isinstance(run, Search) or run.is_initial:
            return do()
        outcome = do()
        partial = replace(outcome.result, exhaustive=False, stop_reason=ended(run, exhaustive=False).result.stop_reason)
        return replace(outcome, result=partial, cost=Cost(run.allowance))

    assert plan(Terms()).repeats_leader_change
    intercept(monkeypatch, abandon_all_but_the_first)
    searches = [run.parameters for run in check_for(Terms()).coverage.runs if run.kind == "search"]
    assert searches.count({"nodes": 3, "terms": 2}) == 1
