"""Generated models whose values stay packed, whose messages are wide, and whose dicts have records as keys."""

import re
from collections import Counter
from contextlib import nullcontext
from itertools import count, islice
from random import Random

import pytest

from quorate.checker.codegen.lower.operations import domains, slots
from quorate.checker.core import Ceiling
from quorate.models.language import ModelError

from ..codegen.lower.harness import RoomyHarness, load
from ..programs import compile_once
from ..support.packed import all_packed
from ..tiers import thin
from . import campaign, differential
from .queue_models import draw_model
from .verdicts import comparison
from .verdicts.models.generator import generate
from .verdicts.modes import MODES
from .verdicts.quorums import generator as quorum_models
from .verdicts.quorums.system import InboxCase

PACKED_FIELD = re.compile(r"^    \w+: .*(Entry|Vote|Ballot|Batch|tuple\[tuple)", re.MULTILINE)

VERDICT_MODES = [mode for mode in MODES if mode.startswith(("packed", "wide"))]
WIDE_MODES = [mode for mode in MODES if mode.startswith("wide")]

STATES = 6


def compare_queues(seed, folder):
    """Return the number of random states whose steps were compared, at fixed bounds or below a ceiling."""
    random = Random(seed)
    source = draw_model(random)
    try:
        protocol = load(folder, source).Drawn()
        program = compile_once(protocol)
    except ModelError:
        return 0
    higher = protocol.with_parameters(terms=4, entries=3)
    ceiling = Ceiling(program, [protocol.parameters, higher.parameters]) if seed % 2 else None
    with all_packed(is_wide=True) if seed % 3 == 2 else nullcontext():
        harness = RoomyHarness(protocol, ceiling)
        assert ceiling is None or harness.code.packing.layout.system.spans.keys() == {"terms", "entries"}
        for _ in range(STATES):
            try:
                harness.check(harness.drawn(random))
            except AssertionError as error:
                raise AssertionError(f"seed {seed}\n{source}") from error
    return harness.compared


@thin("0-6")
@pytest.mark.parametrize(("first_seed", "number"), [(0, 6), (100, 150)])
def test_steps_on_queues_match_the_reference_engine(first_seed, number, tmp_path):
    compared = sum(compare_queues(seed, tmp_path) for seed in range(first_seed, first_seed + number))
    assert compared >= STATES * number / 2


@thin("2-3")
@pytest.mark.parametrize(("seed", "number"), [(2, 3), (1, 30)])
def test_steps_match_cpython(seed, number, tmp_path):
    counts = Counter()
    for source in islice(filter(PACKED_FIELD.search, campaign.draw_programs(seed)), number):
        result = differential.compare(source, tmp_path, ["packed"])
        assert not result.failures, source
        counts += result.counts
    assert counts["packed passed"] >= number / 2, counts


@thin("0-2")
@pytest.mark.parametrize(("first_seed", "number"), [(0, 2), (100, 20)])
def test_verdicts_match_the_oracle(first_seed, number, tmp_path):
    counts = Counter()
    sources = ((seed, generate(seed)) for seed in count(first_seed))
    for seed, source in islice((each for each in sources if "@message" in each[1]), number):
        result = comparison.compare(source, seed, VERDICT_MODES, tmp_path)
        assert not result.failures, source
        counts += result.counts
    for mode in ("wide", "wide-unbounded", "wide-stored"):
        assert counts[f"{mode}: holds"] + counts[f"{mode}: violated"] >= number / 2, counts


@thin("0-2")
@pytest.mark.parametrize(("first_seed", "number"), [(0, 2), (100, 20)])
def test_wide_messages_are_heard_and_forged_as_in_explicit_inboxes(first_seed, number, tmp_path):
    counts = Counter()
    for seed in range(first_seed, first_seed + number):
        result = comparison.compare(quorum_models.generate(seed), seed, WIDE_MODES, tmp_path, InboxCase)
        assert not result.failures, f"seed {seed}"
        counts += result.counts
    assert counts["wide-unbounded: holds"] + counts["wide-unbounded: violated"] >= number / 2, counts


@pytest.mark.slow
def test_a_value_that_spills_into_other_bits_is_noticed(monkeypatch, tmp_path):
    monkeypatch.setattr(slots, "fits", lambda have, wanted, cells: 1)
    with pytest.raises(AssertionError):
        [compare_queues(seed, tmp_path) for seed in range(100)]


@pytest.mark.slow
def test_a_record_key_above_the_bound_is_noticed_if_nothing_prunes_it(monkeypatch, tmp_path):
    monkeypatch.setattr(domains._Excess, "of_keys", lambda self, domain, value: self.none)
    with pytest.raises(AssertionError):
        [compare_queues(seed, tmp_path) for seed in range(1, 300, 2)]
