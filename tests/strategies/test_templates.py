"""Every model is walked at each bound template, as far as its steps stay cheap, and the summary says how far."""

from __future__ import annotations

import math
import re
import shlex
from dataclasses import replace
from typing import Annotated

import pytest

from quorate.checker import check_for
from quorate.checker.core.focus import WalkStyle
from quorate.checker.core.results.claims import build_coverage
from quorate.checker.core.run_kinds import SearchKind
from quorate.checker.core.runs import Log, Search, Walks
from quorate.checker.reporting import brief, coverage_text, result_json, text
from quorate.checker.strategies.auto_bounds.driver import AutomaticCheck
from quorate.checker.strategies.auto_bounds.templates import is_costly
from quorate.checker.strategies.bounds.frontier import build_scope
from quorate.checker.strategies.traces import shrinking
from quorate.models.language import (
    AtMost,
    Cluster,
    Crash,
    MessageSet,
    Process,
    Protocol,
    Range,
    Symbol,
    action,
    cluster,
    durable,
    fits,
    invariant,
    message,
    receive,
)

from ..tiers import thin
from .models import Climb, Endless
from .plans import bounds_of, ended, keep_only, plan, query_of

Serial = Annotated[int, Range(0, "serials")]


class Colour(Symbol, size="colours"):
    pass


@message
class Order:
    colour: Colour


class Buyer(Process):
    @action
    def order(self, colour: Colour) -> None:
        self.broadcast(Order(colour), to=Maker)


class Maker(Process):
    serial: Serial = durable(0)
    shifts: Annotated[int, Range(0, "shifts")] = durable(0)

    @receive
    def on_order(self, m: Order) -> None:
        self.serial += 1

    @action
    def rest(self) -> None:
        self.shifts += 1


class Factory(Protocol):
    """A model without a majority, a round number or a sequence."""

    buyers: Cluster[Buyer] = cluster(2)
    makers: Cluster[Maker] = cluster(2)
    serials: int = 1
    shifts: int = 1
    colours: int = 1
    crashes: int = 0
    unused: int = 7
    network = MessageSet()
    faults = (Crash("crashes"),)

    @invariant
    def is_counted(self) -> bool:
        return all(maker.serial >= 0 for maker in self.makers)


@pytest.mark.parametrize(
    "template",
    [
        {"buyers": 4, "makers": 4},
        {"buyers": 5, "makers": 5, "crashes": 3, "colours": 5},
        {"buyers": 2, "serials": 15, "shifts": 15, "crashes": 3, "colours": 5},
        {"serials": 15, "shifts": 1},
        {"serials": 1, "shifts": 15},
        {"crashes": 15},
    ],
)
def test_a_model_in_which_nothing_is_recognised_gets_every_template(template):
    assert any(template.items() <= run.parameters.items() for run in plan(Factory()).walks)


def test_it_gets_every_style_of_walk_but_no_smaller_cluster():
    walks = plan(Factory()).walks
    assert {run.purpose for run in walks} == {"wider bounds", "high bounds", "new values", "long walks", "by rounds"}
    assert min(run.parameters["makers"] for run in walks) == 2


def test_rows_that_come_to_the_same_bounds_keep_the_most_walks():
    at_fifteen = [run for run in plan(Climb()).walks if run.parameters["height"] == 15]
    [high] = (run for run in at_fifteen if run.focus.style < WalkStyle.BY_VALUES)
    assert high.count == 32_768


class Limited(Factory):
    @fits
    def is_supported(self) -> bool:
        return self.serials <= 9 and len(self.buyers) == len(self.makers)


def test_a_template_goes_as_far_as_the_constraints_allow():
    walks = plan(Limited()).walks
    assert (max(run.parameters["serials"] for run in walks), max(run.parameters["makers"] for run in walks)) == (9, 5)


class Recaller(Maker):
    @action
    def recall(self, serials: frozenset[Serial], again: Annotated[tuple[Serial, ...], AtMost("serials")]) -> None:
        self.serial = min(len(serials), len(again))


RECALLS = Factory.with_process(Recaller)


def test_only_the_bound_that_makes_a_step_costly_is_lowered():
    walks, bounds = plan(RECALLS()).walks, bounds_of(RECALLS())
    assert not any(is_costly(bounds, run.parameters) for run in walks)
    assert max(run.parameters["serials"] for run in walks) == 3
    assert any((run.parameters["shifts"], "serials" in run.left_out) == (15, True) for run in walks)


class Brancher(Maker):
    @action
    def branch(self, serial: Serial, ancestors: frozenset[Annotated[int, Range(1, "serials")]]) -> None:
        self.serial = min(serial, len(ancestors))


@thin(sample=1)
@pytest.mark.parametrize(("declared", "walked", "is_lowered"), [(2, 9, False), (5, 9, False), (6, 9, True)])
def test_gradual_walks_reach_nine_with_a_set_of_rounds_and_say_if_they_stay_lower(declared, walked, is_lowered):
    protocol = Factory.with_process(Brancher)(serials=declared)
    check = AutomaticCheck(query_of(protocol), bounds_of(protocol), 0)
    run = next(each for each in check.endless_walks(0) if each.purpose == "gradual rounds")
    assert (run.parameters["serials"], "serials" in run.left_out) == (walked, is_lowered)


def test_a_search_with_costly_steps_does_not_start():
    check = AutomaticCheck(query_of(RECALLS()), bounds_of(RECALLS()), 0)
    [outcome] = check.perform(Search(RECALLS(serials=15).parameters, "", limit=10), math.inf)
    assert (outcome.is_skipped, "too many choices" in outcome.run.left_out) == (True, True)


@pytest.mark.slow
def test_the_summary_has_the_highest_bounds_of_the_walks_and_the_reason_for_each_fixed_one(monkeypatch):
    keep_only(monkeypatch, lambda run: run.parameters["makers"] == 3 and isinstance(run, Search), walks_far=True)
    result = check_for(Factory(), recovery=False)
    assert re.search(r"\nsimulated +2,3,5 +2,3,5 +15 +15 +5 +15 ", brief.report(result, str))
    monkeypatch.setenv("COLUMNS", "40")  # too narrow for the table
    rows = [line.partition("  ") for line in brief.report(result, str).splitlines()]
    lines = {label: content.strip() for label, _, content in rows}
    assert "up to buyers=2,3,5 makers=2,3,5 serials=15 shifts=15 colours=5 crashes=15 (" in lines["simulated"]
    assert lines["not raised"] == "unused (a constant)"
    assert "fixed     unused (a constant)" in text.report(result).splitlines()
    assert all(f"{name}=" in lines["also"] for name in Factory().parameters)
    assert result_json.as_data(result)["coverage"]["reasons"] == {"unused": "a constant"}


def test_walks_within_an_exhaustive_search_do_not_count_as_beyond_it(monkeypatch):
    keep_only(monkeypatch, lambda run: True)
    result = check_for(Endless())
    low, high = (Walks({**result.parameters, "width": width}, "") for width in (1, 99))
    searched = replace(ended(Search(result.parameters, "", kind=SearchKind.INITIAL)), result=result)
    walked = [replace(ended(run), result=replace(result, generated_states=10)) for run in (low, high)]
    coverage = build_coverage(Log([searched, *walked]), build_scope(bounds_of(Endless())))
    assert (coverage.walked, coverage.walked_beyond) == (20, 10)
    inside = build_coverage(Log([searched, walked[0]]), build_scope(bounds_of(Endless())))
    assert coverage_text.describe_walks(inside).startswith("10 steps within the exhaustive bounds, up to height=")


@pytest.mark.parametrize(("is_confirmed", "rerun"), [(False, "--seed 3"), (True, "-p height=6 --property low")])
def test_rerun_repeats_the_walks_unless_a_search_has_found_their_bug_too(is_confirmed, rerun, monkeypatch):
    keep_only(monkeypatch, lambda run: False, walks_far=True)
    if not is_confirmed:
        for search in ("_search_lower", "_search_shorter"):
            monkeypatch.setattr(shrinking._Shrinker, search, lambda self: False)
    assert shlex.join(check_for(Climb(), seed=3).follow_up) == rerun
