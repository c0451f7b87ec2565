"""A seeded sample of the models with a limit, and evidence that it notices the wrong passes that it is for."""

from collections import Counter

import pytest

from quorate.checker import check
from quorate.checker.parameters import kinds as parameter_kinds
from quorate.checker.pipeline import execute

from ....tiers import thin
from ..comparison import compare
from .case import LimitCase
from .generator import STORES, generate


def run_seeds(seeds, mode, folder, write=generate):
    counts, failures = Counter(), []
    for seed in seeds:
        comparison = compare(write(seed), seed, [mode], folder, LimitCase)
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


def with_inductive_invariant(seed):
    """Return a model whose invariant is about the server's own count, so that its proof needs no lemma."""
    count = list(STORES.values())[seed % len(STORES)].count.replace("self.", "server.")
    source = generate(seed).replace("client.held for client in self.clients", f"{count} for server in self.servers")
    return source.replace("if not m.takes:", "if not m.takes and count > 0:")


@pytest.mark.slow
def test_no_proof_passes_a_broken_model(tmp_path):
    counts, failures = run_seeds(range(0, 56, 4), "limits-prove", tmp_path, with_inductive_invariant)
    assert counts["limits-prove: violated"], counts
    assert not failures
    assert counts["limits-prove: holds"], counts


@thin(sample=2)
@pytest.mark.parametrize("seed", [5, 9, 13, 17, 25, 29, 33, 37])
def test_a_specification_without_its_guard_objects_to_just_the_broken_models(seed, tmp_path):
    source, guard = generate(seed), "        require(self.inside < self.limit)\n"
    assert guard in source
    case = LimitCase(source.replace(guard, ""), tmp_path)
    result = check(case.model(), exactly=True, engine="reference")
    assert bool(result.violation or result.open_runs) == case.is_broken
    assert bool(result) != case.is_broken


def test_a_check_that_stops_at_the_pruned_step_is_noticed(monkeypatch, tmp_path):
    monkeypatch.setattr(execute, "check_beyond_limits", lambda protocol, request, log, check: log)
    _, failures = run_seeds(range(0, 28, 4), "limits", tmp_path)
    assert {failure.what for failure in failures} == {"wrong pass, misses a pruned step"}


def test_a_recovery_that_refills_a_pool_is_noticed(monkeypatch, tmp_path):
    monkeypatch.setattr(parameter_kinds, "_list_pools", lambda program: set())
    _, failures = run_seeds(range(3, 28, 4), "limits", tmp_path)
    assert {failure.what for failure in failures} == {"open in place of violated"}
