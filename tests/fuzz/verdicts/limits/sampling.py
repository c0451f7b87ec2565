"""Run modes on one generated model in a test."""

from collections import Counter

import pytest

from ..comparison import compare
from .case import LimitCase
from .scenarios.generator import generate

UNFIXED = {
    "limits-prove: wrong pass, misses a pruned step": ", burst,",
    "limits-prove: a pass warns of undeclared-limit": "",
    "limits-replay: stale, although no property has changed": "handover:",
}
"""The kinds of failure that quorate still has, each with a text in its models. A campaign reports them as any other."""


def _count_outcomes(comparison):
    return Counter({name: count for name, count in comparison.counts.items() if name.startswith("limits")})


def _fail(seed, failures):
    for failure in failures:
        pytest.fail(f"seed {seed}, {failure.kind}\n{failure.details}\n{failure.source}")


def run_modes(seed, modes, folder, write=generate):
    """Return the number of runs by mode and outcome, after asserting that none fails."""
    comparison = compare(write(seed), seed, modes, folder, LimitCase)
    _fail(seed, comparison.failures)
    return _count_outcomes(comparison)


def _is_unfixed(failure):
    return failure.kind in UNFIXED and UNFIXED[failure.kind] in failure.source


def sweep(seed, modes, folder, write=generate):
    """Assert that each mode decides a model rightly. The test is an expected failure if only `UNFIXED` ones do not."""
    comparison = compare(write(seed), seed, modes, folder, LimitCase)
    _fail(seed, [failure for failure in comparison.failures if not _is_unfixed(failure)])
    outcomes = _count_outcomes(comparison)
    assert len(outcomes) >= 4, outcomes
    for outcome in outcomes:
        assert "rejected" not in outcome or outcome == "limits-prove: rejected (no-symbolic-meaning)"
        assert "hardly stopped" not in outcome
        # A proof infers no lemmas here, and a replay is inconclusive only with an open run.
        assert "inconclusive" not in outcome or outcome.startswith(("limits-prove", "limits-replay"))
    if comparison.failures:
        pytest.xfail("; ".join(failure.kind for failure in comparison.failures))
