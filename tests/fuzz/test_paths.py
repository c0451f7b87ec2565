"""The counterexamples of generated models, on several threads."""

from collections import Counter

import pytest

from ..tiers import thin
from .verdicts import comparison
from .verdicts.models.generator import generate


@thin("0-4")
@pytest.mark.parametrize(("first_seed", "number"), [(0, 4), (100, 30)])
def test_paths_are_shortest_and_those_of_the_reference_engine(first_seed, number, tmp_path):
    counts = Counter()
    for seed in range(first_seed, first_seed + number):
        result = comparison.compare(generate(seed), seed, ["paths"], tmp_path)
        assert not result.failures, seed
        counts += result.counts
    assert counts["paths: violated"] >= number / 4, counts
