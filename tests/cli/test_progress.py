"""Timing and content of progress lines, and terminal detection."""

from __future__ import annotations

import io
import time
from types import SimpleNamespace
from typing import Any, cast

import pytest

from quorate.checker.cli.progress import LiveMeter, PlainMeter, ProgressMeter, format_progress, show_progress, sparkline
from quorate.checker.core import Limits, Statistics
from quorate.checker.core.watchdog import enforce_limits
from quorate.checker.reporting.console import is_interactive, wants_colour

from ..budgets import wait_until
from ..support.command_line import mentions


class Terminal(io.StringIO):
    def isatty(self) -> bool:
        return True


def test_plain_lines_back_off(monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]) -> None:
    now = [100.0]
    monkeypatch.setattr(time, "monotonic", lambda: now[0])
    meter, statistics = PlainMeter("it"), Statistics()
    times = []
    for tenth in range(3000):
        now[0] = 100.0 + tenth / 10
        meter(statistics)
        if capsys.readouterr().err:
            times.append(tenth / 10)
    assert times == [1, 2, 5, 10, 30, 60, 120, 180, 240]


def test_missed_lines_are_skipped(monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]) -> None:
    now = [0.0]
    monkeypatch.setattr(time, "monotonic", lambda: now[0])
    meter, statistics = PlainMeter("it"), Statistics()
    now[0] = 45.0
    meter(statistics)
    meter(statistics)
    assert len(capsys.readouterr().err.splitlines()) == 1


def test_progress_line_format(monkeypatch: pytest.MonkeyPatch) -> None:
    statistics = Statistics(distinct=1_234_567, depth=23, frontier=4_200, started=1000.0)
    monkeypatch.setattr(time, "monotonic", lambda: 1000.0 + 3 * 60 + 5)
    assert format_progress("raft", statistics) == "raft  1,234,567 states  6,673/s  depth 23  frontier 4,200  03:05"
    statistics = Statistics(compiling=True, started=1000.0)
    assert format_progress("raft", statistics) == "raft  compiling  03:05"
    statistics = Statistics(within="crashes=1", started=1000.0)
    assert mentions(format_progress("raft", statistics), "raft  ", "crashes=1", "  03:05")


def test_plain_lines_show_the_frontier_trend(capsys: pytest.CaptureFixture[str]) -> None:
    statistics = Statistics()
    for frontier in (1, 3, 9, 27):
        statistics.start_level(frontier, 0)
    meter = PlainMeter("it")
    meter._due = 0.0
    meter(statistics)
    assert "frontier 0, growing 3x" in capsys.readouterr().err


def test_the_frontier_as_a_sparkline() -> None:
    assert sparkline([1, 40, 80, 20]) == "▁▄█▂"
    assert sparkline([]) == ""
    assert len(sparkline(range(1, 1000))) <= 16


@pytest.mark.parametrize(
    ("width", "encoding", "ending"),
    [(100, "utf-8", "00:00  ▁▂█"), (50, "utf-8", "00:00"), (100, "ascii", "00:00")],
)
def test_sparkline_needs_a_wide_unicode_terminal(width: int, encoding: str, ending: str) -> None:
    statistics = Statistics()
    for frontier in (1, 10, 50):
        statistics.start_level(frontier, 0)
    meter = LiveMeter("it")
    meter._live = cast(Any, SimpleNamespace(console=SimpleNamespace(width=width, encoding=encoding)))
    assert meter._line(statistics).endswith(ending)


def test_off_selects_the_silent_meter() -> None:
    with show_progress("off", "it") as meter:
        assert type(meter) is ProgressMeter


@pytest.mark.parametrize(
    ("environment", "interactive"),
    [
        ({"TERM": "xterm"}, True),
        ({"TERM": "dumb"}, False),
        ({"CI": "true"}, False),
        ({"CI": "1"}, False),
        ({"CI": "false"}, True),
        ({"CI": ""}, True),
    ],
)
def test_interactive_terminal_detection(environment: dict[str, str], interactive: bool) -> None:
    assert is_interactive(Terminal(), environment) == interactive
    assert not is_interactive(io.StringIO(), environment)


@pytest.mark.parametrize(
    ("environment", "on_terminal", "elsewhere"),
    [
        ({}, True, False),
        ({"NO_COLOR": ""}, True, False),
        ({"NO_COLOR": "1"}, False, False),
        ({"FORCE_COLOR": "1"}, True, True),
        ({"FORCE_COLOR": "0"}, True, False),
        ({"NO_COLOR": "1", "FORCE_COLOR": "1"}, False, False),
        ({"TERM": "dumb"}, False, False),
        ({"TERM": "dumb", "FORCE_COLOR": "1"}, True, True),
    ],
)
def test_colour_detection(environment: dict[str, str], on_terminal: bool, elsewhere: bool) -> None:
    assert wants_colour("auto", Terminal(), environment) == on_terminal
    assert wants_colour("auto", io.StringIO(), environment) == elsewhere
    assert wants_colour("always", io.StringIO(), environment)
    assert not wants_colour("never", Terminal(), environment)


def test_a_stage_gets_a_line_and_a_silent_one_goes_on(
    monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    now = [0.0]
    monkeypatch.setattr(time, "monotonic", lambda: now[0])
    meter = PlainMeter("it")
    now[0] = 31.0
    meter(Statistics(within="searching"))
    meter(Statistics(stage="shrinking", news="found one"))
    for now[0] in (31.5, 32.0, 33.0, 60.0):
        meter.refresh()
    lines = capsys.readouterr().err.splitlines()
    assert lines[1:] == ["it  found one; shrinking  00:32", "it  found one; shrinking  01:00"]


def test_the_watchdog_refreshes_the_line_of_work_that_reports_nothing(capsys: pytest.CaptureFixture[str]) -> None:
    with enforce_limits(Limits()) as watchdog, show_progress("plain", "it", watchdog) as meter:
        meter(Statistics(stage="explaining"))
        meter._due = 0.0
        wait_until(lambda: meter._due > 0)
    assert "it  explaining" in capsys.readouterr().err
