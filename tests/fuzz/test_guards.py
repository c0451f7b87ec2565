"""A seeded run of the fuzzer for the guard rule."""

from collections import Counter

import pytest

from quorate.checker.frontend.checks.totality import Totality
from quorate.checker.ir.signs import Signs

from ..tiers import thin
from .guards import try_model


def run(seeds, folder):
    results = [try_model(seed, folder) for seed in seeds]
    return sum((counts for counts, _ in results), Counter()), [each for _, wrong in results for each in wrong]


def test_accepted_guards_are_monotone(tmp_path):
    counts, wrong = run(range(12), tmp_path)
    assert not wrong
    assert counts["accepted monotone"] >= 12
    assert counts["refused unsound"] >= 12


@thin(sample=1)
@pytest.mark.parametrize(("owner", "check"), [(Signs, "is_natural"), (Totality, "shows")])
def test_the_fuzzer_notices_a_check_that_always_passes(owner, check, monkeypatch, tmp_path):
    monkeypatch.setattr(owner, check, lambda *_: True)
    assert any(try_model(seed, tmp_path)[1] for seed in range(12))
