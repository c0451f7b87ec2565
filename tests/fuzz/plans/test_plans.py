"""A seeded sample of the twins of a default check, and a test that the comparison notices a lost violation."""

from functools import cache

import pytest

from ...support.plan_sources import source_of
from ...tiers import thin
from . import checking
from .campaign import compare
from .checking import Check, Checked


@thin("queue-*")
@pytest.mark.parametrize(
    ("trap", "expected"),
    [
        ("voters", {"assertion: exit 1": 1, "never: exit 1": 1, "spelling: exit 1": 5}),
        ("rounds", {"timer: exit 1": 1, "property: exit 1": 1}),
        ("crashes", {"literal: passes, and shows its limit": 1}),
        ("queue", {"literal: exit 1": 1}),
        ("symbols", {"literal: passes, and shows its limit": 1}),
        ("overtaking", {"property: exit 1": 2, "property: no violation": 2}),
        ("window", {"pause: no violation": 2}),
    ],
)
def test_no_twin_turns_a_violation_into_a_pass(trap, expected):
    counts, failures = compare(source_of(trap), dict.fromkeys(name.partition(":")[0] for name in expected))
    assert (failures, counts) == ({}, {"models": 1, **expected})


@thin("tie")
@pytest.mark.parametrize("trap", ["resend", "tie"])
def test_no_violation_that_a_run_found_vanishes(trap):
    source, run = source_of(trap), cache(checking.run)
    assert (compare(source, ["dismissed"], run)[1], run(Check(source)).status) == ({}, 1)


@pytest.mark.parametrize("summary", ["", "warning: skipped these bounds. The trace:"])
def test_a_dismissed_violation_is_noticed(summary):
    source, runs = source_of("tie"), [{"outcome": "skipped these bounds", "parameters": {"nodes": 4}}]

    def run(check):
        return Checked(int(check != Check(source)), summary, {"coverage": {"complete": False, "runs": runs}})

    assert list(compare(source, ["dismissed"], run)[1]) == ["dismissed: a violation became a pass"]


@pytest.mark.parametrize("twin", ["assertion", "property", "allowed"])
def test_a_lost_open_run_is_noticed(twin):
    source = source_of("crashes")

    def run(check):
        if check == Check(source):
            return Checked(3, "to settle   say so with @fits", {})
        return Checked(0, "", {"coverage": {"complete": False}})

    assert list(compare(source, [twin], run)[1]) == [f"{twin}: a violation became a pass"]


@pytest.mark.parametrize(
    ("twin", "summary", "is_complete", "kind"),
    [
        ("assertion", "", False, "a violation became a pass"),
        ("literal", "", False, "a violation became a pass"),
        ("literal", "Crash(times=1) Crash(times=2)", True, "untrue complete"),
        ("timer", "", False, "a violation became a pass"),
        ("pause", "", False, "a violation became a pass"),
    ],
)
def test_a_lost_violation_is_noticed(twin, summary, is_complete, kind):
    source = source_of("crashes")

    def run(check):
        return Checked(int(check == Check(source)), summary, {"coverage": {"complete": is_complete}})

    assert list(compare(source, [twin], run)[1]) == [f"{twin}: {kind}"]
