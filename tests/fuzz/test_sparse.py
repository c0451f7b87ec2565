"""Generated models with every set and dict in slots, and with every possible argument drawn."""

import re
from collections import Counter
from itertools import count, islice

import pytest

from quorate.checker.codegen.lower.operations import slot_kernels
from quorate.checker.ir import draws

from ..tiers import thin
from . import campaign, differential, drawn_arguments
from .verdicts import comparison
from .verdicts.models.generator import generate
from .verdicts.modes import MODES

COLLECTION_FIELD = re.compile(r"^    \w+: .*(set|dict)\[", re.MULTILINE)

VERDICT_MODES = [mode for mode in MODES if mode.startswith("sparse") and mode != "sparse-stored"]


def draw_steps(seed, number):
    return islice(filter(COLLECTION_FIELD.search, campaign.draw_programs(seed)), number)


@thin("0-6")
@pytest.mark.parametrize(("seed", "number"), [(0, 6), (1, 60)])
def test_steps_match_cpython(seed, number, tmp_path):
    counts = Counter()
    for source in draw_steps(seed, number):
        result = differential.compare(source, tmp_path, ["sparse"])
        assert not result.failures, source
        counts += result.counts
    assert counts["sparse passed"] >= number / 2, counts


@thin("0-2")
@pytest.mark.parametrize(("first_seed", "number"), [(0, 2), (100, 20)])
def test_verdicts_match_the_oracle(first_seed, number, tmp_path):
    counts = Counter()
    sources = ((seed, generate(seed)) for seed in count(first_seed))
    for seed, source in islice((each for each in sources if COLLECTION_FIELD.search(each[1])), number):
        result = comparison.compare(source, seed, VERDICT_MODES, tmp_path)
        assert not result.failures, source
        counts += result.counts
    assert counts["sparse: holds"] + counts["sparse: violated"] >= number / 2, counts


@thin("117-1")
@pytest.mark.parametrize(("first_seed", "number"), [(117, 1), (100, 20)])
def test_stored_searches_grow(first_seed, number, tmp_path):
    counts = Counter()
    for seed in range(first_seed, first_seed + number):
        result = comparison.compare(generate(seed), seed, ["sparse-stored"], tmp_path)
        assert not result.failures, seed
        counts += result.counts
    assert sum(runs for name, runs in counts.items() if "conversion" in name) >= number / 4, counts


@thin("0-25")
@pytest.mark.parametrize(("first_seed", "number"), [(0, 25), (100, 400)])
def test_drawn_arguments_give_the_steps_of_all_values(first_seed, number, tmp_path):
    counts = Counter(drawn_arguments.compare(seed, tmp_path) for seed in range(first_seed, first_seed + number))
    assert counts["drawn"] >= number / 4, counts
    assert counts["listed"] >= number / 8, counts


@pytest.mark.slow
def test_a_lost_error_before_the_guard_is_noticed(monkeypatch, tmp_path):
    monkeypatch.setattr(draws, "_is_total", lambda expression: True)
    with pytest.raises(AssertionError):
        [drawn_arguments.compare(seed, tmp_path) for seed in range(400)]


@pytest.mark.slow
def test_slots_in_the_wrong_order_are_noticed(monkeypatch, tmp_path):
    is_less = slot_kernels.is_less
    monkeypatch.setattr(slot_kernels, "is_less", lambda ours, theirs: is_less(theirs, ours))
    assert any(differential.compare(source, tmp_path, ["sparse"]).failures for source in draw_steps(1, 60))
