"""Generated models whose dicts have integer keys, in code that reads the bound on those keys at run time."""

import re
from collections import Counter
from itertools import count, islice

import pytest

from quorate.checker.codegen.lower.operations import domains

from ..tiers import thin
from . import campaign, differential
from .verdicts import comparison
from .verdicts.models.generator import generate

DICT_FIELD = re.compile(r"^    \w+: .*\bdict\[(Level|Bounded)\b", re.MULTILINE)

VERDICT_MODES = ["native-ceiling", "recovery-native"]


def draw_steps(seed, number):
    return islice(filter(DICT_FIELD.search, campaign.draw_programs(seed)), number)


def draw_protocols(first_seed, number):
    sources = ((seed, generate(seed)) for seed in count(first_seed))
    return islice(((seed, source) for seed, source in sources if DICT_FIELD.search(source)), number)


@thin("0-4")
@pytest.mark.parametrize(("seed", "number"), [(0, 4), (1, 40)])
def test_steps_match_cpython(seed, number, tmp_path):
    counts = Counter()
    for source in draw_steps(seed, number):
        result = differential.compare(source, tmp_path, ["ceiling"])
        assert not result.failures, source
        counts += result.counts
    assert counts["ceiling passed"] >= number / 2, counts


@thin("0-2")
@pytest.mark.parametrize(("first_seed", "number"), [(0, 2), (100, 12)])
def test_verdicts_match_the_oracle(first_seed, number, tmp_path):
    counts = Counter()
    for seed, source in draw_protocols(first_seed, number):
        result = comparison.compare(source, seed, VERDICT_MODES, tmp_path)
        assert not result.failures, source
        counts += result.counts
    assert counts["native-ceiling: holds"] + counts["native-ceiling: violated"] >= number / 2, counts


@pytest.mark.slow
def test_a_key_above_the_bound_is_noticed_if_nothing_prunes_it(monkeypatch, tmp_path):
    monkeypatch.setattr(domains._Excess, "of_keys", lambda self, domain, value: self.none)
    results = (differential.compare(source, tmp_path, ["ceiling"]) for source in draw_steps(1, 40))
    assert any(result.failures for result in results)
