"""Run modes on one generated model in a test."""

from collections import Counter

import pytest

from ..comparison import compare
from .case import LimitCase
from .scenarios.generator import generate


def _count_outcomes(comparison):
    return Counter({name: count for name, count in comparison.counts.items() if name.startswith("limits")})


def run_modes(seed, modes, folder, write=generate):
    """Return the number of runs by mode and outcome, after asserting that none fails."""
    comparison = compare(write(seed), seed, modes, folder, LimitCase)
    for failure in comparison.failures:
        pytest.fail(f"seed {seed}, {failure.kind}\n{failure.details}\n{failure.source}")
    return _count_outcomes(comparison)


def sweep(seed, modes, folder, write=generate):
    """Assert that each mode decides a model rightly."""
    outcomes = run_modes(seed, modes, folder, write)
    assert len(outcomes) >= 4, outcomes
    for outcome in outcomes:
        assert "rejected" not in outcome, outcomes
        assert "hardly stopped" not in outcome, outcomes
        # A proof infers no lemmas here, and a replay is inconclusive only with an open run.
        assert "inconclusive" not in outcome or outcome.startswith(("limits-prove", "limits-replay")), outcomes
