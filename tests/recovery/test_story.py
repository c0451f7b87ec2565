"""A stall is told as one story, and its details are in the longer forms."""

import json
from pathlib import Path

import pytest

from quorate.checker import check
from quorate.checker.loading.model import load
from quorate.checker.reporting import brief
from quorate.traces.export.text import format_story
from quorate.traces.export.viewer_data import build_viewer_data
from quorate.traces.stored.decoding import read

from ..tiers import thin
from .test_obstacles import Visit, recover

STALLS = Path(__file__).parents[2] / "benchmarks" / "cases" / "stalls"


def list_labels(trace, **options):
    return [label for label, _ in format_story(trace.why, **options) if label]


def test_the_report_says_what_cannot_happen_how_far_it_gets_and_what_stops_it():
    report = brief.report(recover(Visit), lambda _: "")
    rows = [line.partition("  (")[0] if "py:" in line else line for line in report.splitlines()]
    first = next(number for number, row in enumerate(rows) if row.startswith("because"))
    assert rows[first:-2] == [
        "because     no recovery is possible after the last step",
        "            (certain: no bound limited the search)",
        "furthest    no further step makes progress",
        "goal unmet  host.is_open is false",
        "              host = hosts[0] (is_open=False)",
        "stopped by  m.door != self.door is true",
        "              ignores = hosts[0] on_knock(Knock(door=back), guests[0])",
        "              m.door = back",
        "              self.door = front",
        "more        -v shows the state in which it stalls",
    ]


def test_a_saved_trace_tells_the_same_story():
    trace = recover(Visit).violation.trace
    saved = read(trace.export("json"), trace.system)
    assert list(format_story(saved.why)) == list(format_story(trace.why))
    reasons = json.loads(trace.export("json"))["why"]
    assert {tuple(reason) for reason in reasons} == {("expression", "file", "line", "bindings")}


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
    trace = check(load(str(STALLS / f"{name}.py"), []).model(), recovery=True).violation.trace
    assert list_labels(trace) == ["because", "furthest", "goal unmet", "stopped by"]
    assert dict(format_story(trace.why))["furthest"].startswith("the best attempt to recover takes ")
    assert dict(format_story(trace.why))["stopped by"].startswith(cause)
    assert list_labels(trace, in_full=True) == ["because", "furthest", "state", "goal unmet", "stopped by", "also"]
    for full in (trace.export("text"), "\n".join(build_viewer_data(trace)["violated"])):
        assert all(reason.summary in full for reason in trace.why[1:])
