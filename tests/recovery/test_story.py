"""A stall is told as one story, and its details are in the longer forms."""

from pathlib import Path

import pytest

from quorate.checker import check_for
from quorate.checker.loading.model import load
from quorate.traces.export.text import format_story
from quorate.traces.export.viewer_data import build_viewer_data

from ..tiers import thin

STALLS = Path(__file__).parents[2] / "benchmarks" / "cases" / "stalls"


def list_labels(trace, **options):
    return [label for label, _ in format_story(trace.why, **options) if label]


@thin("dead_after_restart*")
@pytest.mark.parametrize(
    ("name", "cause"),
    [
        ("dead_after_restart", "self.view[to].health != Health.DEAD is false"),
        ("isr_change_dropped", "self.changing is true"),
        ("outdated_config_epoch", "m.config_epoch < self.slot_epoch is true"),
    ],
)
def test_the_story_of_a_reported_stall_has_its_cause_and_leaves_the_rest_to_the_full_form(name, cause):
    trace = check_for(load(str(STALLS / f"{name}.py"), []).model()).violation.trace
    assert list_labels(trace) == ["because", "furthest", "goal unmet", "stopped by", "experiment"]
    assert dict(format_story(trace.why))["furthest"].startswith("the best attempt to recover takes ")
    assert dict(format_story(trace.why))["stopped by"].startswith(cause)
    assert dict(format_story(trace.why))["experiment"].endswith("recovery reaches the goal")
    labels = ["because", "furthest", "state", "goal unmet", "stopped by", "experiment", "also"]
    assert list_labels(trace, in_full=True) == labels
    for full in (trace.export("text"), "\n".join(build_viewer_data(trace)["violated"])):
        assert all(reason.summary in full for reason in trace.why[1:])
