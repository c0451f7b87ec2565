"""A seeded sample of the models with a limit, and evidence that it notices the wrong passes that it is for."""

from collections import Counter

import pytest

from quorate.checker.ir import parameter_kinds
from quorate.checker.pipeline import execute

from ....tiers import thin
from ..comparison import compare
from .case import LimitCase
from .generator import generate


def run_seeds(seeds, mode, folder):
    counts, failures = Counter(), []
    for seed in seeds:
        comparison = compare(generate(seed), seed, [mode], folder, LimitCase)
        counts += comparison.counts
        failures += comparison.failures
    return counts, failures


@thin("limits-16")
@pytest.mark.parametrize(
    ("mode", "models"), [("limits", 16), ("limits", 56), ("limits-native", 14), ("limits-automatic", 14)]
)
def test_verdicts_match_plain_values(mode, models, tmp_path):
    counts, failures = run_seeds(range(models), mode, tmp_path)
    assert not failures
    outcomes = [counts[f"{mode}: {outcome}"] for outcome in ("holds", "violated", "error")]
    assert all(outcomes), counts
    assert sum(outcomes) == models, counts


def test_a_check_that_stops_at_the_pruned_step_is_noticed(monkeypatch, tmp_path):
    monkeypatch.setattr(execute, "check_beyond_limits", lambda protocol, request, log, check: log)
    _, failures = run_seeds(range(0, 28, 4), "limits", tmp_path)
    assert {failure.what for failure in failures} == {"wrong pass, misses a pruned step"}


def test_a_recovery_that_refills_a_pool_is_noticed(monkeypatch, tmp_path):
    monkeypatch.setattr(parameter_kinds, "_list_pools", lambda program: set())
    _, failures = run_seeds(range(3, 28, 4), "limits", tmp_path)
    assert {failure.what for failure in failures} == {"wrong pass, misses a leak"}
