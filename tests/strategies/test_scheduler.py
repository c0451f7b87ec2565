"""The scheduler runs plans on prepared outcomes, and logs them in an order that no timing affects."""

import os
import signal
import time
from multiprocessing import RawValue
from types import SimpleNamespace

import pytest

from quorate.checker.core import Limits, Stop, StopReason
from quorate.checker.core.run_kinds import SearchKind
from quorate.checker.core.runs import Outcome, Run, Search, Walks
from quorate.checker.runtime import pulse
from quorate.checker.runtime.deadline import NEVER, Deadline
from quorate.checker.strategies import scheduler
from quorate.checker.strategies.scheduler import Scheduler
from quorate.checker.strategies.schedules import Work, perform_run

from ..budgets import wait_until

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
def test_log_has_the_order_of_the_schedule(workers, tmp_path):
    def fast():
        yield Run({}, "fast")
        (tmp_path / "logged").touch()

    def schedule():
        outcomes = yield [named("slow", "after slow"), fast()]
        yield Run({}, f"after {len(outcomes)}")

    def perform(run):
        if run.purpose == "slow" and workers > 1:
            wait_until((tmp_path / "logged").exists)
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
            wait_until((tmp_path / "ended").exists)
        return Outcome(run, VIOLATED)

    def schedule():
        yield [perform_run(Search({}, "initial", kind=SearchKind.INITIAL)), perform_run(Walks({}, "walks"))]

    def heartbeat(running):
        if work.is_ended:
            (tmp_path / "ended").touch()

    work = Work(schedule(), lambda run, end: [perform(run)])
    with Scheduler(2) as own:
        log = own.finish(work, heartbeat)
    assert [each.result is not None for each in log.outcomes] == [True, True]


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
    assert (purposes(log), log.shortfall.reason) == (["first"], "time")


@pytest.mark.parametrize("workers", [0, 2])
def test_only_required_runs_go_on_in_overtime(workers):
    def optional():
        yield Run({}, "optional", is_required=False)

    def schedule():
        yield [optional(), named("first", "second")]

    log = finish(schedule(), Outcome, workers, budget=Deadline.after(-1.0), overtime=NEVER)
    assert (purposes(log), log.shortfall) == (["first", "second"], "")
    log = finish(schedule(), Outcome, workers, budget=Deadline.after(-2.0), overtime=Deadline.after(-1.0))
    assert (purposes(log), log.shortfall.reason) == (["first"], "time")


def test_there_is_no_overtime_without_the_initial_search():
    def initial():
        yield Search({}, "initial", kind=SearchKind.INITIAL)

    def schedule():
        yield [initial(), named("first", "second")]

    log = finish(schedule(), Outcome, budget=Deadline.after(1.0, time.monotonic() - 100), overtime=NEVER)
    assert [(each.run.purpose, each.stop.reason) for each in log.outcomes] == [("initial", "time"), ("first", "time")]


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
        wait_until((tmp_path / "started").exists)
        yield Outcome(run)

    with Scheduler(2) as own:
        later = own.add(Work(named("later"), fail))
        assert purposes(own.finish(Work(named("first"), wait))) == ["first"]
        with pytest.raises(ValueError, match="later"):
            own.finish(later)


def workers_of(schedule, perform=lambda run: None, **options):
    """Return the process of each run, and check that none is left."""

    def report(run):
        perform(run)
        return Outcome(run, detail=os.getpid())

    processes = [each.detail for each in finish(schedule, report, **options).outcomes]
    for process in processes:
        with pytest.raises(ProcessLookupError):
            os.kill(process, 0)
    return processes


def test_a_run_has_its_own_worker_unless_the_schedule_reuses_them():
    assert len(set(workers_of(named("a", "b", "c")))) == 3
    assert len(set(workers_of(named("a", "b", "c"), is_reusable=lambda: True))) == 1


def test_a_worker_that_has_grown_is_replaced():
    done = []
    first, second, third = workers_of(named("a", "b", "c"), done.append, is_reusable=lambda: len(done) < 2)
    assert first == second != third


def test_a_worker_that_ran_out_of_memory_is_replaced():
    def perform(run):
        return Outcome(run, stop=Stop("memory ran out", StopReason.MEMORY), detail=os.getpid())

    first, second = finish(named("a", "b"), perform, is_reusable=lambda: True).outcomes
    assert first.detail != second.detail


def test_a_run_is_repeated_if_its_worker_died_while_idle():
    def schedule():
        first = yield Run({}, "first")
        os.kill(first.detail, signal.SIGKILL)
        yield Run({}, "second")

    first, second = workers_of(schedule(), is_reusable=lambda: True)
    assert first != second


def test_an_idle_worker_gives_way_to_another_schedule():
    def schedule():
        first = yield Run({}, "first")
        other = own.finish(Work(named("other"), lambda run, end: [Outcome(run)]))
        assert purposes(other) == ["other"]
        with pytest.raises(ProcessLookupError):
            os.kill(first.detail, 0)

    with Scheduler(1) as own:
        own.finish(Work(schedule(), lambda run, end: [Outcome(run, detail=os.getpid())], is_reusable=lambda: True))


def test_a_reused_worker_reports_a_violation_and_an_error():
    def perform(run):
        if run.purpose == "fails":
            raise ValueError("in the second run")
        return Outcome(run, VIOLATED if run.purpose == "violated" else None)

    log = finish(named("first", "violated", "never"), perform, is_reusable=lambda: True)
    assert (purposes(log), len(log.results)) == (["first", "violated"], 1)
    with pytest.raises(ValueError, match="second run"):
        finish(named("first", "fails"), perform, is_reusable=lambda: True)


def test_a_slow_run_goes_on_while_it_makes_progress(monkeypatch):
    # The worker moves the clock by a second for each state, and waits until the scheduler has read it.
    now, seen = RawValue("i"), RawValue("i")

    def read_clock():
        seen.value = now.value
        return seen.value

    def perform(run):
        for generated in range(1, 7):
            Limits().check_counts(generated)
            now.value += 1
            wait_until(lambda: seen.value == now.value)
        return Outcome(run)

    monkeypatch.setattr(pulse, "time", SimpleNamespace(monotonic=read_clock))
    monkeypatch.setattr(scheduler, "GRACE_SECONDS", 0.0)
    monkeypatch.setattr(scheduler, "RUN_SECONDS", 2.0)
    assert finish(named("slow"), perform).shortfall == ""


def test_polls_without_progress_do_not_keep_a_run_alive(monkeypatch):
    def perform(run):
        while True:
            time.sleep(0.01)
            Limits().check_counts(7)

    monkeypatch.setattr(scheduler, "RUN_SECONDS", 0.2)
    assert finish(named("stuck"), perform).shortfall == "a run made no progress for 0.2 s"


def test_a_pause_of_the_machine_is_no_lack_of_progress(monkeypatch):
    now = [0.0]
    monkeypatch.setattr(pulse.time, "monotonic", lambda: now[0])
    watched = pulse.Pulse()
    now[0] = 3600.0
    assert watched.still_seconds() == pulse.LONGEST_LOOK
