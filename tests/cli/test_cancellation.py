"""Limits and interrupts during trace reconstruction, and the watchdog."""

from __future__ import annotations

import json
import signal
import time
from contextlib import suppress
from dataclasses import replace
from pathlib import Path
from typing import Any
from unittest.mock import patch

import pytest

from quorate.checker import Limits
from quorate.checker.cli import check
from quorate.checker.core import LimitExceeded, watchdog
from quorate.checker.core.results import report
from quorate.checker.engines.distributed.tracing import TraceBuilder
from quorate.checker.engines.native.packed.levels import Order
from quorate.checker.engines.native.packed.search import BreadthFirstSearch
from quorate.checker.runtime.pulse import note_progress
from quorate.checker.runtime.stop import Stop

from ..support.command_line import Quorate, mentions

STOPS = [LimitExceeded(Stop.at_memory(80 << 20)), KeyboardInterrupt()]
REASONS = ["80 MiB", "interrupted"]
START = BreadthFirstSearch.__init__


@pytest.fixture(params=STOPS, ids=["limit", "interrupt"])
def aborted_reconstruction(request: pytest.FixtureRequest, monkeypatch: pytest.MonkeyPatch) -> str:
    """Abort the search that reconstructs the trace, and return the expected stop reason."""

    def start_without_order(*given: Any, order: Order) -> None:
        if order is Order.REQUIRED:
            raise request.param
        START(*given, order=Order.ANY)

    monkeypatch.setattr(BreadthFirstSearch, "__init__", start_without_order)
    return REASONS[STOPS.index(request.param)]


def test_violation_counts_even_without_a_trace(quorate: Quorate, aborted_reconstruction: str) -> None:
    result = quorate(
        "check", "counter.py", "-p", "limit=6", "--allow-inconclusive", "--trace", "it.json", "--progress", "off", "-v"
    )
    assert (result.exit_code, result.stderr) == (1, "")
    assert result.stdout.startswith("VIOLATED      counter.py  limit=6\n  VIOLATED      small\n")
    assert mentions(
        result.stdout, "counterexample to small", "rerun", "quorate check counter.py", "covered", aborted_reconstruction
    )
    assert not Path("it.json").exists()


@pytest.mark.usefixtures("aborted_reconstruction")
def test_the_command_for_a_missing_trace_has_no_limits(quorate: Quorate) -> None:
    result = quorate("check", "counter.py", "-p", "limit=6", "--time-limit", "10m", "--memory-limit", "64G")
    [command] = [line.split()[2:] for line in result.stdout.splitlines() if line.startswith("rerun")]
    assert command == ["check", "counter.py", "-p", "limit=6", "--property", "small"]


@pytest.mark.usefixtures("aborted_reconstruction")
def test_the_command_for_a_missing_trace_gets_it(quorate: Quorate) -> None:
    result = quorate("check", "counter.py", "-p", "limit=6", "--time-limit", "10m")
    assert "stopped before the trace" in result.stdout
    [command] = [line.split()[2:] for line in result.stdout.splitlines() if line.startswith("rerun")]
    with patch.object(BreadthFirstSearch, "__init__", START):
        again = json.loads(quorate(*command, "--format", "json").stdout)
    assert again["violation"]["trace"] is not None


def test_the_command_for_a_missing_trace_resumes_the_checkpoint(quorate: Quorate) -> None:
    with patch.object(TraceBuilder, "explain", side_effect=LimitExceeded(Stop.at_time(600))):
        result = quorate("check", "counter.py", "-p", "limit=6", "--time-limit", "10m", "--checkpoint", "saved")
    [command] = [line.split()[2:] for line in result.stdout.splitlines() if line.startswith("rerun")]
    assert command == ["check", "counter.py", "-p", "limit=6", "--checkpoint", "saved", "--resume"]
    again = json.loads(quorate(*command, "--format", "json").stdout)
    assert again["violation"]["trace"] is not None


@pytest.mark.usefixtures("aborted_reconstruction")
def test_json_of_a_violation_without_a_trace(quorate: Quorate) -> None:
    found = json.loads(quorate("check", "counter.py", "-p", "limit=6", "--format", "json").stdout)
    assert (found["verdict"], found["properties"]["small"]) == ("violated", "violated")
    assert found["violation"] == {
        "property": "small",
        "kind": "invariant",
        "length": None,
        "shortest": False,
        "requires": [],
        "explanation": None,
        "trace": None,
    }


@pytest.mark.usefixtures("aborted_reconstruction")
def test_model_error_is_reported_without_a_trace(quorate: Quorate) -> None:
    result = quorate("check", "failing.py", "--exactly", "--trace", "it.json")
    assert (result.exit_code, result.stdout) == (2, "")
    assert "look raised IndexError: tuple index out of range" in result.stderr
    assert "reconstructed" in result.stderr.splitlines()[-1]


@pytest.mark.parametrize("engine", ["native", "reference"])
def test_interrupt_during_replay_keeps_the_violation(
    quorate: Quorate, monkeypatch: pytest.MonkeyPatch, engine: str
) -> None:
    def interrupted(*given: object) -> None:
        raise KeyboardInterrupt

    monkeypatch.setattr(report, "reconstruct_trace", interrupted)
    result = quorate("check", "counter.py", "-p", "limit=6", "-q", "--engine", engine)
    assert result.exit_code == 1
    assert mentions(result.stdout, "VIOLATED", "small", "reconstructed")


@pytest.mark.parametrize("options", [(), ("-v",), ("-q",)])
def test_interrupted_pass_is_not_headed_holds(
    quorate: Quorate, monkeypatch: pytest.MonkeyPatch, options: tuple[str, ...]
) -> None:
    run_check = check.run_check
    monkeypatch.setattr(check, "run_check", lambda *given: replace(run_check(*given), interrupted=True))
    result = quorate("check", "counter.py", "--exactly", "--engine", "reference", *options)
    verdict = result.stdout.splitlines()[0 if options else -1]
    assert (result.exit_code, verdict.split()[0]) == (130, "INTERRUPTED")


@pytest.fixture
def no_delays(monkeypatch: pytest.MonkeyPatch) -> None:
    """Remove the watchdog's delays, and let only the test trigger its polls."""
    monkeypatch.setattr(watchdog, "STARTUP_SECONDS", 0.0)
    monkeypatch.setattr(watchdog, "GRACE_SECONDS", 0.0)
    monkeypatch.setattr(watchdog, "POLL_SECONDS", 3600.0)


def suppress_first_interrupt(limits: Limits, first: signal.Signals) -> None:
    """Suppress the first interrupt, then trigger a poll."""
    with watchdog.enforce_limits(limits):
        with suppress(LimitExceeded, KeyboardInterrupt):
            signal.raise_signal(first)
        assert signal.getitimer(signal.ITIMER_REAL)[1] == watchdog.POLL_SECONDS
        signal.raise_signal(signal.SIGALRM)


@pytest.mark.usefixtures("no_delays")
def test_suppressed_interrupt_is_raised_again() -> None:
    with pytest.raises(LimitExceeded, match="time limit"):
        suppress_first_interrupt(Limits(seconds=0).begun(), signal.SIGALRM)
    with pytest.raises(KeyboardInterrupt):
        suppress_first_interrupt(Limits(), signal.SIGTERM)


@pytest.mark.usefixtures("no_delays")
def test_watchdog_does_not_interrupt_during_grace_period(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(watchdog, "GRACE_SECONDS", 3600.0)
    with watchdog.enforce_limits(Limits(seconds=0).begun()):
        LimitExceeded(Stop.at_time(0))
        signal.raise_signal(signal.SIGALRM)


@pytest.mark.usefixtures("no_delays")
def test_watchdog_ends_a_command_only_if_it_makes_no_progress(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(watchdog.Watchdog, "start_timer", lambda _: None)
    now = [1e9]
    monkeypatch.setattr(time, "monotonic", lambda: now[0])

    def wait(seconds: int, *, is_working: bool) -> None:
        for second in range(seconds):
            now[0] += 1
            if is_working:
                note_progress(second)
            signal.raise_signal(signal.SIGALRM)

    monkeypatch.setattr(LimitExceeded, "latest", 0.0)
    with watchdog.enforce_limits(Limits(stillness=10)):
        wait(3000, is_working=True)
        with pytest.raises(LimitExceeded, match="no progress for 10 s"):
            wait(12, is_working=False)
