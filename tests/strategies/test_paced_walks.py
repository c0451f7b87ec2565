"""Walks go on beside an extended search, and the same ones count however fast either is."""

from __future__ import annotations

import math
import time
from dataclasses import replace
from itertools import count

import pytest

from quorate.checker import check_for
from quorate.checker.cli.progress import format_progress
from quorate.checker.core import Statistics
from quorate.checker.core.run_kinds import SearchKind
from quorate.checker.core.runs import Outcome, Search, Walks
from quorate.checker.runtime.meter import Cost
from quorate.checker.strategies.auto_bounds import driver, extended_budget, initial
from quorate.checker.strategies.auto_bounds.activity import Activity
from quorate.checker.strategies.auto_bounds.budget import total_cost, usual_allowance
from quorate.checker.strategies.auto_bounds.paced_walks import InitialProgress
from quorate.checker.strategies.scheduler import Scheduler
from quorate.checker.strategies.schedules import Work, perform_run
from quorate.models.language import invariant

from ..budgets import nothing
from ..support.grid import Grid

LIMIT = 4000
SEARCH = Search({}, "overtime", kind=SearchKind.EXTENDED, limit=LIMIT)
WALKS = Walks({}, "long walks", count=100_000)


class Found:
    """The result of a search that found nothing."""

    violations, stop_reason = (), None

    def __init__(self, generated):
        self.generated_states = generated


def run_beside(generated, workers, search_seconds, walk_seconds):
    progress = InitialProgress()

    def perform(run, end):
        if isinstance(run, Walks):
            time.sleep(walk_seconds)
            yield Outcome(run, cost=Cost(5.0))
            return
        for tenth in range(1, 11):
            time.sleep(search_seconds / 10)
            progress.report(run, Statistics(generated=generated * tenth // 10))
        yield Outcome(run, Found(generated))

    schedule = progress.accompany(perform_run(SEARCH), (replace(WALKS, seed=seed) for seed in count()))
    with Scheduler(workers) as scheduler:
        return scheduler.finish(Work(schedule, perform, is_due=progress.is_due)).outcomes


@pytest.mark.parametrize("generated", [0, LIMIT // 4, 2 * LIMIT])
@pytest.mark.parametrize("machine", [(0, 0, 0), (2, 0.3, 0), (2, 0, 0.01)], ids=["serial", "slow search", "slow walks"])
def test_the_work_of_the_search_alone_decides_which_walks_run(generated, machine):
    outcomes = run_beside(generated, *machine)
    seconds = extended_budget.EXTENDED_SECONDS * min(1, generated / LIMIT)
    # The first run starts at once, and the last is the first that the search did not get to.
    runs = math.floor(seconds / usual_allowance(WALKS)) + 2
    assert [outcome.run.seed for outcome in outcomes[1:]] == list(range(runs))
    assert total_cost(outcomes) == 0


class FarGrid(Grid):
    @invariant
    def stays_low(self) -> bool:
        return self.a < 9


def test_they_find_a_bug_beyond_the_declared_bounds(monkeypatch):
    monkeypatch.setattr(driver.AutomaticCheck, "_walks", nothing)
    monkeypatch.setattr(driver, "search_higher_bounds", nothing)
    monkeypatch.setattr(driver.LongWalks, "pursue", nothing)
    monkeypatch.setattr(driver.LeanRuns, "_plan_walks", lambda *_: ())
    for module in (initial, extended_budget):
        monkeypatch.setattr(module, "INITIAL_SECONDS", 0.03)
    monkeypatch.setattr(extended_budget, "EXTENDED_SECONDS", 0.6)
    result = check_for(FarGrid())
    assert (result.violation.name, result.parameters["top"] >= 9) == ("stays_low", True)


def test_the_progress_line_counts_the_states_of_the_running_search():
    progress, activity = InitialProgress(), Activity({}, 0.0, states=5)
    progress.report(SEARCH, Statistics(distinct=1000))
    assert "1,005 states" in format_progress("model", activity.statistics([SEARCH], progress.states))
    assert " 5 states" in activity.statistics([WALKS], progress.states).within
