"""Per-level statistics and progress plots."""

from __future__ import annotations

from xml.etree import ElementTree

import pytest

from quorate.checker import Limits, check, simulate
from quorate.checker.core import Level, Statistics
from quorate.checker.core.results.progress_plot import plot_progress, summarise_progress
from quorate.checker.core.trend import describe_trend, growth
from quorate.models.classic.die_hard import DieHard
from quorate.models.language import ModelError
from quorate.models.two_phase_commit import TwoPhaseCommit

SVG = "{http://www.w3.org/2000/svg}"


def test_levels_record_frontier_and_new_states() -> None:
    result = check(DieHard(), properties=["not_solved"], engine="reference", go_on=True, exactly=True)
    assert [(level.frontier, level.found) for level in result.levels] == [
        *((1, 2), (2, 3), (3, 2), (2, 2), (2, 2), (2, 2), (2, 2), (2, 0))
    ]
    assert 0 < sum(level.seconds for level in result.levels) <= result.elapsed_seconds


def test_simulation_has_no_progress_plot() -> None:
    assert Statistics(depth=7, distinct=20).course == ()
    result = simulate(TwoPhaseCommit(), walks=1, steps=3, engine="reference")
    with pytest.raises(ModelError, match=r"no-curves"):
        result.curves()


@pytest.mark.parametrize(
    ("frontiers", "expected"),
    [
        ([1], ""),
        ([1, 2], ""),
        ([1, 2, 4, 8, 16, 32], "growing 2x per level"),
        ([1, 100, 150, 160, 161, 162, 163], "levelling off"),
        ([1, 10, 50, 40, 30, 8], "shrinking since depth 3"),
        ([1, 10, 20, 40, 30], ""),
        ([50, 10, 20, 40], ""),
        ([7, 7, 7, 7], ""),
    ],
)
def test_frontier_trend(frontiers: list[int], expected: str) -> None:
    assert describe_trend(frontiers) == expected


def test_growth_uses_only_recent_levels() -> None:
    assert growth([1, 100, 10_000, 10_000, 10_000, 10_000, 10_000]) == 1


def test_caption_summarises_the_search(snapshot) -> None:
    levels = [Level(frontier, 1, 0.1) for frontier in (1, 3, 9, 27, 4)]
    assert summarise_progress(levels, complete=True) == snapshot
    assert summarise_progress(levels[:4], complete=False) == snapshot
    assert summarise_progress(levels[:1], complete=False) == "search incomplete: reached depth 1"


def test_plot_has_a_point_per_level() -> None:
    result = check(TwoPhaseCommit(), engine="reference", exactly=True)
    picture = ElementTree.fromstring(result.curves())
    words = [text.text for text in picture.iter(f"{SVG}text")]
    assert words[0] == "TwoPhaseCommit(managers=3)"
    assert {"states", "frontier", "new states/s", "depth", "1k"} <= set(words)
    # The state count never decreases, so its y coordinate never increases.
    heights = [float(point.split()[1]) for point in next(picture.iter(f"{SVG}path")).get("d", "").strip("M").split("L")]
    assert len(heights) == result.depth
    assert heights == sorted(heights, reverse=True)


def test_deep_search_is_downsampled() -> None:
    levels = [Level(1, 1, 0.0)] * 100_000
    assert len(plot_progress("deep", levels, 100_000, complete=False)) < 20_000


def test_plot_handles_zero_time_and_escapes_its_title() -> None:
    assert "<svg" in plot_progress("<script>", [Level(1, 0, 0.0)], 1, complete=False)
    assert "<script>" not in plot_progress("<script>", [Level(1, 0, 0.0)], 1, complete=False)


def test_depth_limit_keeps_started_levels() -> None:
    for messages in (False, True):
        result = check(
            TwoPhaseCommit(), engine="reference", limits=Limits(depth=4), any_messages=messages, exactly=True
        )
        assert len(result.levels) == result.depth == 4
