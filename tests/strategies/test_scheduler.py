"""The scheduler runs plans on prepared outcomes, and logs them in an order that no timing affects."""

import os
import signal
import time
from types import SimpleNamespace

import pytest

from quorate.checker.core import StopReason
from quorate.checker.core.runs import Outcome, Run, Search, Walks
from quorate.checker.runtime.deadline import Deadline
from quorate.checker.strategies import scheduler
from quorate.checker.strategies.scheduler import Scheduler, Work, alone

VIOLATED = SimpleNamespace(violations=[SimpleNamespace(name="safe")], stop_reason=StopReason.VIOLATION)


def named(*names):
    for name in names:
        yield Run({}, name)


def purposes(log):
    return [each.run.purpose for each in log.outcomes]


def finish(schedule, perform, workers=2, **options):
    with Scheduler(workers) as own:
        return own.finish(Work(schedule, lambda run, end: [perform(run)], **options))


@pytest.mark.parametrize("workers", [0, 1, 3])
def test_log_has_the_order_of_the_schedule(workers):
    def schedule():
        outcomes = yield [named("slow", "after slow"), named("fast")]
        yield Run({}, f"after {len(outcomes)}")

    def perform(run):
        time.sleep(0.1 * (run.purpose == "slow"))
        return Outcome(run)

    log = finish(schedule(), perform, workers)
    assert (purposes(log), log.shortfall) == (["slow", "after slow", "fast", "after 3"], "")


def test_a_violation_ends_the_plan_and_leaves_the_rest_unfinished():
    def schedule():
        yield [named("endless"), named("violated", "never")]

    log = finish(schedule(), lambda run: Outcome(run, VIOLATED) if run.purpose == "violated" else signal.pause())
    assert (purposes(log), log.shortfall.reason) == (["endless", "violated"], "violation")


def test_a_violation_waits_for_the_initial_search(tmp_path):
    def perform(run):
        if isinstance(run, Search):
            while not (tmp_path / "found").exists():
                time.sleep(0.01)
            time.sleep(0.2)
        (tmp_path / "found").touch()
        return Outcome(run, VIOLATED)

    def schedule():
        yield [alone(Search({}, "initial", is_initial=True)), alone(Walks({}, "walks"))]

    assert [each.result is not None for each in finish(schedule(), perform).outcomes] == [True, True]


@pytest.mark.parametrize(("deaths", "reason"), [(1, "completed"), (2, "worker_lost")])
def test_a_lost_run_is_repeated_once(tmp_path, deaths, reason):
    def perform(run):
        if len(list(tmp_path.iterdir())) < deaths:
            (tmp_path / str(os.getpid())).touch()
            os._exit(1)
        return Outcome(run)

    assert finish(named("only"), perform).shortfall.reason == reason


def test_required_runs_that_the_budget_leaves_out_are_logged():
    log = finish(named("first", "second"), Outcome, budget=Deadline.after(-1.0))
    assert (purposes(log), log.shortfall.reason, log.is_timed) == (["first"], "time", True)


def test_a_run_that_ignores_its_end_is_stopped(monkeypatch):
    monkeypatch.setattr(scheduler, "GRACE_SECONDS", 0.0)
    monkeypatch.setattr(scheduler, "RUN_SECONDS", 0.1)
    log = finish(named("endless", "never"), lambda run: signal.pause())
    assert (purposes(log), log.shortfall.reason) == (["endless"], "time")


def test_another_plan_uses_an_idle_worker_and_keeps_its_error_until_it_is_awaited(tmp_path):
    def fail(run, end):
        (tmp_path / "started").touch()
        raise ValueError("later")

    def wait(run, end):
        while not (tmp_path / "started").exists():
            time.sleep(0.01)
        yield Outcome(run)

    with Scheduler(2) as own:
        later = own.add(Work(named("later"), fail))
        assert purposes(own.finish(Work(named("first"), wait))) == ["first"]
        with pytest.raises(ValueError, match="later"):
            own.finish(later)
