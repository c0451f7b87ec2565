"""A seeded run of the `recovery` family, with models of each kind on which quorate once gave a wrong verdict."""

from collections import Counter

import pytest

from ....support.verdict_samples import assert_mostly_decided
from ..comparison import compare
from .generator import generate

KINDS = {
    "sender silenced by a bound that prunes": ("heartbeats", "recovery", [15, 52]),
    "sender silenced by a guard, an argument or a budget": ("heartbeats", "recovery", [115, 137, 269]),
    "sender silenced by a bound in headroom": ("heartbeats", "recovery", [161]),
    "sender silenced in machine code": ("heartbeats", "recovery-native", [64]),
    "precondition on the unbounded network": ("heartbeats", "recovery-unbounded", [146]),
    "role of a process that is down": ("roles", "recovery", [4, 22, 234]),
    "lock of a process that is down": ("lock", "recovery", [49, 57]),
    "slots that are all sealed": ("slots", "recovery", [16, 21, 31, 76]),
    "slots that are all free": ("slots", "recovery", [45, 54]),
    "budget that counts down": ("retries", "recovery", [32, 88]),
    "stuck state behind a duplicate": ("toggle", "recovery-unbounded", [9, 114]),
    "start states after a spurious trace": ("toggle", "recovery-unbounded", [3]),
    "duplicate on the path of a listing": ("toggle", "recovery-listed", [3, 9]),
    "stuck state beside an overflow": ("election", "recovery-automatic", [72, 89]),
    "overflow of a ghost": ("election", "recovery-automatic", [25, 199]),
}
"""For each kind: the only part of its models, the mode that shows it, and the seeds."""

OPEN_SEEDS = {115, 137, 269, 88, 25, 199}
"""The seeds among those whose result is inconclusive with an open run. The others are decided."""


def run(seeds, modes, folder):
    """Return the number of runs by mode and outcome, after asserting that none fails."""
    counts = Counter()
    for seed in seeds:
        comparison = compare(generate(seed), seed, modes, folder)
        for failure in comparison.failures:
            pytest.fail(f"seed {seed}, {failure.kind}\n{failure.details}\n{failure.source}")
        counts += comparison.counts
    return counts


@pytest.mark.parametrize("kind", KINDS)
def test_verdicts_match_the_oracle(kind, tmp_path):
    part, mode, seeds = KINDS[kind]
    # A change to the generator gives these seeds other models.
    assert {generate(seed).splitlines()[0] for seed in seeds} == {f'"""Parts: {part}."""'}
    for seed in seeds:
        counts = run([seed], [mode], tmp_path)
        if seed in OPEN_SEEDS:
            assert {name for name in counts if name.startswith(f"{mode}: ")} == {f"{mode}: open"}
        else:
            assert_mostly_decided(counts, mode, 1)


def test_correct_and_stuck_models_match_the_oracle(tmp_path):
    modes = ["recovery", "recovery-unbounded", "recovery-automatic"]
    counts = run([0, 1, 2, 5, 6, 7, 8], modes, tmp_path)
    for mode in modes:
        assert_mostly_decided(counts, mode, 0.8)
        assert counts[f"{mode}: holds"], counts
        assert counts[f"{mode}: violated"], counts
