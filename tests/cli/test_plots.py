"""`quorate graph` and `check --curves`."""

from __future__ import annotations

import json
import re
from pathlib import Path
from xml.etree import ElementTree

import pytest

from quorate.checker.cli import progress_plot
from quorate.checker.cli.progress_plot import ProgressPlotter
from quorate.checker.core import Statistics

from ..support.command_line import Quorate, mentions


@pytest.mark.parametrize(("name", "begins"), [("jugs.svg", "<svg"), ("jugs.DOT", "digraph"), ("a.graphml", "<?xml")])
def test_suffix_selects_the_graph_format(quorate: Quorate, name: str, begins: str) -> None:
    assert quorate("graph", "die-hard", "--output", name).exit_code == 0
    assert Path(name).read_text().startswith(begins)


def test_states_merged_by_fields(quorate: Quorate) -> None:
    result = quorate("graph", "two-phase-commit", "--by", "local,decision", "--count")
    assert result.exit_code == 0
    assert mentions(result.stdout, "288 states", "local, decision")


@pytest.mark.parametrize(
    ("arguments", "expected"),
    [
        (["die-hard", "--output", "jugs.png"], "[unknown-format] jugs.png .svg .dot .gv .graphml"),
        (["two-phase-commit"], "error[ 288"),
        (["two-phase-commit", "--max-states", "100"], "[too-many-states] managers=3 --max-states"),
        (["die-hard", "--by", "bug"], "bug instead big"),
        (["die-hard", "--without", "fill"], "[unknown-step] fill"),
        (["failing.py"], "[failed-model] IndexError"),
    ],
)
def test_invalid_graph_request_is_rejected(quorate: Quorate, arguments: list[str], expected: str) -> None:
    result = quorate("graph", *arguments)
    assert result.exit_code == 2
    assert mentions(result.stderr, *expected.split())


def caption(path):
    """Return the line of a progress plot that describes how far the search got."""
    return next(text for text in ElementTree.parse(path).getroot().itertext() if re.search(r"depth \d", text))


def test_check_writes_a_progress_plot(quorate, snapshot):
    result = quorate("check", "die-hard", "--exactly", "--curves", "run.svg", "--format", "json")
    assert result.exit_code == 1
    assert caption("run.svg") == snapshot
    assert [level["frontier"] for level in json.loads(result.stdout)["levels"]] == [1, 2, 3, 2, 2, 2]


def test_plot_and_result_cannot_share_a_file(quorate: Quorate) -> None:
    result = quorate("check", "die-hard", "--exactly", "--curves", "run", "--output", "run")
    assert (result.exit_code, "error[unwritable]" in result.stderr) == (2, True)


def test_plot_requires_an_svg_suffix(quorate: Quorate) -> None:
    result = quorate("check", "die-hard", "--exactly", "--curves", "run.png")
    assert (result.exit_code, "error[unknown-format]" in result.stderr) == (2, True)


def test_plot_is_updated_during_the_search(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(progress_plot, "REDRAW_SECONDS", 0.0)
    forwarded: list[Statistics] = []
    plotter, statistics = ProgressPlotter(tmp_path / "run.svg", "raft", forwarded.append), Statistics()
    plotter(statistics)
    assert not (tmp_path / "run.svg").exists()  # there is nothing to draw before the first state
    statistics.start_level(1, 1)
    plotter(statistics)
    assert "depth 1" in caption(tmp_path / "run.svg")
    assert forwarded == [statistics, statistics]


def test_plot_write_failure_does_not_stop_the_search(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    monkeypatch.setattr(progress_plot, "REDRAW_SECONDS", 0.0)
    plotter, statistics = ProgressPlotter(tmp_path / "gone" / "run.svg", "raft", lambda figures: None), Statistics()
    statistics.start_level(1, 1)
    plotter(statistics)
    assert "error[unwritable]" in capsys.readouterr().err


def test_plot_is_written_after_an_interrupt(quorate, monkeypatch, snapshot):
    def interrupt(plotter: ProgressPlotter, statistics: Statistics) -> None:
        if statistics.depth == 5:
            raise KeyboardInterrupt

    monkeypatch.setattr(ProgressPlotter, "__call__", interrupt)
    result = quorate(*["check", "endless.py", "--engine", "reference", "--curves", "run.svg"])
    assert result.exit_code == 130
    assert caption("run.svg") == snapshot
