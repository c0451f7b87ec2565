"""The markers and time budgets that assign tests to tiers."""

from .conftest import UNMATCHED_PATTERNS
from .tiers import over_budget, plan, read


def test_every_tier_pattern_matches_a_test_case(request):
    assert request.config.stash[UNMATCHED_PATTERNS] == set()


def test_a_budget_keeps_breadth_before_depth():
    cases = {"a.py::f[1]": 1, "a.py::f[2]": 1, "a.py::f[3]": 1, "a.py::g": 2.5, "b.py::h": 4}
    assert over_budget(cases, 9.5) == set()
    assert over_budget(cases, 9) == {"a.py::f[3]"}
    assert over_budget(cases, 5) == {"a.py::f[2]", "a.py::f[3]", "a.py::g"}


def test_cases_move_one_tier_at_a_time_and_pinned_ones_stay():
    recorded = {
        "quick": {"a.py::f": 1, "a.py::g": 2, "a.py::h": 9},
        "quick pinned": {"a.py::p": 3},
        "exhaustive": {"a.py::e": 4},
    }
    assert plan(recorded, {"quick": 4, "exhaustive": 6}) == {"a.py::g": "exhaustive", "a.py::h": "long"}


def test_every_test_file_keeps_a_case_in_ci():
    recorded = read()
    moved, cases = plan(recorded), [node for tier in recorded.values() for node in tier]
    in_ci = {node.partition("::")[0] for node in cases if moved.get(node) != "long"}
    assert {node.partition("::")[0] for node in cases} == in_ci
