"""A time budget buys search: the trace of a known violation may come after it. A time limit is hard."""

import time

import pytest

from quorate.checker import Limits, Verdict, check_for
from quorate.checker.core import LimitExceeded, watchdog
from quorate.checker.core.runs import Outcome, Search
from quorate.checker.engines.native.packed.levels import Order
from quorate.checker.engines.native.packed.search import BreadthFirstSearch
from quorate.checker.runtime.deadline import Deadline
from quorate.checker.runtime.pulse import current_tracing, finding_trace
from quorate.checker.strategies import scheduler
from quorate.checker.strategies.scheduler import Scheduler
from quorate.checker.strategies.schedules import Work, perform_run

from ..budgets import wait_until
from .models import Climb


@pytest.mark.parametrize("awaits_traces", [True, False])
def test_the_scheduler_waits_for_a_trace_after_a_budget(monkeypatch, tmp_path, awaits_traces):
    monkeypatch.setattr(scheduler, "GRACE_SECONDS", 0.0)
    now, expired = [0.0], tmp_path / "expired"

    def perform(run, end):
        with finding_trace("found it"):
            wait_until(expired.exists)
        yield Outcome(run, detail="trace")

    def heartbeat(running):
        if now[0] > 10_000:
            expired.touch()
        elif current_tracing() == "found it":
            now[0] += 3600

    monkeypatch.setattr(scheduler, "time", type("Clock", (), {"monotonic": lambda: now[0]}))
    work = Work(perform_run(Search({}, "")), perform, budget=Deadline(60, 0, lambda: now[0]))
    work.awaits_traces = awaits_traces
    with Scheduler(1) as workers:
        [outcome] = workers.finish(work, heartbeat).outcomes
    assert (outcome.detail, current_tracing()) == ("trace" if awaits_traces else None, None)


@pytest.mark.usefixtures("given_bounds", "no_walks")
def test_progress_names_the_violation_while_its_trace_is_missing(monkeypatch, tmp_path):
    announced, create = tmp_path / "announced", BreadthFirstSearch.__init__

    def create_late(search, model, options, *given, order):
        if order is Order.REQUIRED:
            assert options.limits.seconds is None
            wait_until(announced.exists)
        create(search, model, options, *given, order=order if order is Order.REQUIRED else Order.ANY)

    def watch(statistics):
        if statistics.news == "found a violation of low; finding its trace":
            announced.touch()

    monkeypatch.setattr(BreadthFirstSearch, "__init__", create_late)
    result = check_for(Climb(height=6), 30, progress=watch)
    assert (result.verdict, result.violation.length, announced.exists()) == (Verdict.VIOLATED, 6, True)


@pytest.mark.usefixtures("no_earlier_stops")
@pytest.mark.parametrize("is_budget", [True, False])
def test_the_watchdog_waits_for_a_trace_only_after_a_budget(monkeypatch, is_budget):
    monkeypatch.setattr(watchdog, "STARTUP_SECONDS", 0.0)
    monkeypatch.setattr(watchdog, "GRACE_SECONDS", 0.0)
    guard = watchdog.Watchdog(Limits(seconds=1, since=time.monotonic() - 2, is_budget=is_budget))
    monkeypatch.setattr(guard, "start_timer", lambda: None)
    if is_budget:
        with finding_trace():
            guard.poll(0, None)
        guard.poll(0, None)
        monkeypatch.setattr(watchdog, "AFTER_TRACE_SECONDS", 0.0)
        with pytest.raises(LimitExceeded):
            guard.poll(0, None)
    else:
        with finding_trace(), pytest.raises(LimitExceeded):
            guard.poll(0, None)
