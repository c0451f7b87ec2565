"""A huge model is named at once, and a stage that never polls still obeys the time limit."""

from __future__ import annotations

import signal
import sys
import threading
import time
from typing import Annotated

import pytest

from quorate.checker import Limits, Verdict, check
from quorate.checker.cli import progress
from quorate.checker.core import LimitExceeded, Statistics, StopReason, watchdog
from quorate.checker.engines.native.tables.local_tables import LocalTables
from quorate.checker.pipeline.checks import safety_check
from quorate.checker.pipeline.diagnosis.huge_models import describe_huge_model
from quorate.checker.pipeline.execute import run_check
from quorate.checker.pipeline.requests.request import CheckRequest
from quorate.checker.runtime.deadline import Deadline
from quorate.checker.runtime.pulse import finding_trace
from quorate.models.language import (
    AtMost,
    Cluster,
    Map,
    Process,
    Protocol,
    Range,
    action,
    cluster,
    durable,
    every,
    invariant,
    require,
    shared,
)
from quorate.models.raft import Raft

from ..budgets import wait_until
from ..temporal.bounded import Junction

Key = Annotated[int, Range(1, "keys")]


class Flags(Protocol):
    keys: int = 2
    length: int = 2
    flags: Map[Key, bool] = shared(every(False))
    log: Annotated[tuple[bool, ...], AtMost("length")] = shared(())

    @action
    def set_first(self) -> None:
        self.flags |= {1: True}

    @invariant
    def last_is_clear(self) -> bool:
        return not self.flags[self.keys] and not self.log


class Literal(Flags):
    others: Map[Annotated[int, Range(1, 60_000)], bool] = shared(every(False))


class Pool(Protocol):
    keys: int = 2
    taken: frozenset[Key] = shared(frozenset({1}))

    @action
    def give_back(self, key: Key) -> None:
        require(key in self.taken)
        self.taken -= {key}


class Greedy(Pool):
    @action
    def take(self, key: Key) -> None:
        self.taken |= {key}


class Customer(Process):
    is_served: bool = durable(False)

    @action
    def buy(self) -> None:
        self.is_served = True


class Queue(Protocol):
    customers: Cluster[Customer] = cluster(2)


@pytest.mark.parametrize(
    ("protocol", "expected"),
    [
        (Flags(keys=10**7 - 2), "a state has 10,000,000 values, the most in flags: lower keys=9999998 with -p"),
        (Flags(length=10**6), "a state has 1,000,002 values, the most in log: lower length=1000000 with -p"),
        (Literal(), "a state has 60,004 values, the most in others: lower the numbers in its types"),
        (Queue(customers=500), "a state has 500 processes: lower customers=500 with -p"),
        (Greedy(keys=10**6), "a state has 1,000,000 steps to try, the most in take: lower keys=1000000 with -p"),
        (Pool(keys=10**6), ""),
        (Flags(keys=4096), ""),
        (Flags(keys=10**8), ""),
        (Raft(servers=7), ""),
    ],
)
def test_the_advice(protocol, expected):
    assert describe_huge_model(protocol) == expected


def test_only_the_cluster_of_a_huge_raft_is_to_be_lowered():
    assert describe_huge_model(Raft(servers=1000)).endswith(": lower servers=1000 with -p")


def test_a_huge_model_is_still_checked_and_gets_no_warning():
    reports = []
    result = check(
        Flags(keys=50_000),
        engine="reference",
        exactly=True,
        progress=lambda statistics: reports.append(statistics.notice),
    )
    assert (result.verdict, result.warnings) == (Verdict.HOLDS, ())
    assert reports[0].endswith("lower keys=50000 with -p")


def test_the_notice_is_shown_once_if_the_check_lasts(monkeypatch, capsys):
    meter = progress.PlainMeter("model")
    monkeypatch.setattr(progress, "NEW_STAGE_SECONDS", 3600.0)
    meter(Statistics(notice="lower it"))
    assert "lower it" not in capsys.readouterr().err
    monkeypatch.setattr(progress, "NEW_STAGE_SECONDS", 0.0)
    meter.refresh()
    meter(Statistics())
    assert capsys.readouterr().err.count("model  lower it\n") == 1


def hang(*_, **__):
    deadline = Deadline.after(60)
    while not deadline.is_over:
        time.sleep(0.01)
    raise AssertionError("the time limit was ignored")


@pytest.fixture
def prompt_watchdog(monkeypatch, no_earlier_stops):
    """Remove the watchdog's delays, and free its signal."""
    monkeypatch.setattr(watchdog, "STARTUP_SECONDS", 0.0)
    monkeypatch.setattr(watchdog, "GRACE_SECONDS", 0.3)
    earlier = signal.signal(signal.SIGALRM, signal.SIG_DFL)
    yield
    assert (signal.getsignal(signal.SIGALRM), signal.getitimer(signal.ITIMER_REAL)) == (signal.SIG_DFL, (0.0, 0.0))
    signal.signal(signal.SIGALRM, earlier)


@pytest.mark.usefixtures("prompt_watchdog")
def test_a_limit_ends_the_construction_of_the_system(monkeypatch):
    monkeypatch.setattr(safety_check, "compile_problem", hang)
    result = check(Flags(keys=10**6), limits=Limits(seconds=0.1), exactly=True)
    assert (result.verdict, result.stop_reason) == (Verdict.INCONCLUSIVE, StopReason.TIME)
    assert result.reason.startswith("the time limit of 0.1 s was reached; a state has 1,000,002 values")


@pytest.mark.usefixtures("prompt_watchdog")
def test_a_limit_ends_the_planning_of_automatic_bounds(monkeypatch):
    monkeypatch.setattr("quorate.checker.strategies.auto_bounds.driver.AutomaticCheck.__init__", hang)
    result = run_check(Flags(), CheckRequest(time_limit=0.5))
    assert (result.verdict, result.stop_reason) == (Verdict.INCONCLUSIVE, StopReason.TIME)


@pytest.mark.usefixtures("prompt_watchdog")
@pytest.mark.parametrize("stage", ["Bounds.of", "build_problem"])
def test_a_limit_ends_a_temporal_check_with_automatic_bounds(monkeypatch, stage):
    monkeypatch.setattr(f"quorate.checker.pipeline.checks.temporal.{stage}", hang)
    result = run_check(Junction(), CheckRequest(time_limit=0.3))
    assert (result.verdict, result.stop_reason) == (Verdict.INCONCLUSIVE, StopReason.TIME)


@pytest.mark.usefixtures("prompt_watchdog")
def test_a_translation_that_a_limit_has_ended_does_not_start_again(monkeypatch):
    monkeypatch.setattr("quorate.checker.frontend.caching.translations._translate", hang)
    result = run_check(Junction(), CheckRequest(time_limit=0.3))
    assert (result.verdict, result.stop_reason) == (Verdict.INCONCLUSIVE, StopReason.TIME)


@pytest.mark.usefixtures("no_earlier_stops")
def test_a_limit_ends_the_preparation_of_tables(monkeypatch):
    """That runs in another thread, which no signal reaches."""
    decoded, decode = [], LocalTables.decode

    def decode_slowly(tables, code):
        if sys._getframe(1).f_code.co_qualname.startswith("LocalTables.letters"):
            decoded.append(code)
            monkeypatch.setattr("time.monotonic", lambda: 10.0**9)
            wait_until(lambda: threading.current_thread().cancellation)
        return decode(tables, code)

    monkeypatch.setattr(LocalTables, "decode", decode_slowly)
    result = check(Raft(servers=2, terms=1), any_messages=True, limits=Limits(seconds=3600), exactly=True)
    assert (result.verdict, result.stop_reason, len(decoded)) == (Verdict.INCONCLUSIVE, StopReason.TIME, 1)


@pytest.mark.usefixtures("prompt_watchdog")
def test_an_inner_limit_leaves_the_outer_one_running():
    with pytest.raises(LimitExceeded, match=r"0\.6 s"), watchdog.enforce_limits(Limits(seconds=0.6).begun()):  # noqa: PT012 (both limits)
        with pytest.raises(LimitExceeded), watchdog.enforce_time_limit(Limits(seconds=0.05)):
            hang()
        hang()


@pytest.mark.usefixtures("prompt_watchdog")
def test_a_stage_that_has_found_a_violation_is_not_interrupted():
    with watchdog.enforce_time_limit(Limits(seconds=0.1)):
        with finding_trace():
            pass
        time.sleep(0.6)
        assert signal.getitimer(signal.ITIMER_REAL)[1] == pytest.approx(watchdog.POLL_SECONDS)


@pytest.mark.usefixtures("prompt_watchdog")
def test_a_program_keeps_its_own_alarm_and_threads_get_none():
    def observe():
        with watchdog.enforce_time_limit(Limits(seconds=0)):
            handlers.append(signal.getsignal(signal.SIGALRM))

    handlers = []
    thread = threading.Thread(target=observe)
    thread.start()
    thread.join()
    signal.signal(signal.SIGALRM, print)
    observe()
    signal.signal(signal.SIGALRM, signal.SIG_DFL)
    assert handlers == [signal.SIG_DFL, print]
