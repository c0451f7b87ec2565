"""Run modes on one generated model in a test."""

from collections import Counter

import pytest

from ..comparison import compare
from .case import LimitCase
from .scenarios.generator import generate

UNFIXED = {
    "limits-prove: a pass warns of undeclared-limit": "",
}
"""The kinds of failure that quorate still has, each with a text in its models. A campaign reports them as any other."""


def _count_outcomes(comparison):
    return Counter({name: count for name, count in comparison.counts.items() if name.startswith("limits")})


def run_modes(seed, modes, folder, write=generate):
    """Return the number of runs by mode and outcome, after asserting that none fails."""
    comparison = compare(write(seed), seed, modes, folder, LimitCase)
    for failure in comparison.failures:
        pytest.fail(f"seed {seed}, {failure.kind}\n{failure.details}\n{failure.source}")
    return _count_outcomes(comparison)


def _is_unfixed(failure):
    return failure.kind in UNFIXED and UNFIXED[failure.kind] in failure.source


def expect_only_unfixed(failures):
    """End a test as an expected failure if it has any failures, after asserting that all are `UNFIXED`."""
    for failure in failures:
        assert _is_unfixed(failure), f"{failure.kind}\n{failure.details}\n{failure.source}"
    if failures:  # these faults of quorate are open, so the test must not count as passed
        pytest.xfail("; ".join(sorted({failure.kind for failure in failures})))


def sweep(seed, modes, folder, write=generate):
    """Assert that each mode decides a model rightly."""
    comparison = compare(write(seed), seed, modes, folder, LimitCase)
    outcomes = _count_outcomes(comparison)
    assert len(outcomes) + len(comparison.failures) >= 4, outcomes
    for outcome in outcomes:
        assert "rejected" not in outcome, outcomes
        assert "hardly stopped" not in outcome, outcomes
        # A proof infers no lemmas here, and a replay is inconclusive only with an open run.
        assert "inconclusive" not in outcome or outcome.startswith(("limits-prove", "limits-replay")), outcomes
    expect_only_unfixed(comparison.failures)
