"""Slips that a check might put down to its bounds: the guard is elsewhere, or they need another cluster size."""

import pytest

from quorate.checker.core.results import verdict

from ....tiers import thin
from ..comparison import choose_handover_modes, choose_size_modes, compare
from .case import LimitCase
from .sampling import run_modes, sweep
from .scenarios import handovers, sizes
from .scenarios.generator import find_seed, generate_handover, generate_size

PLAIN = "number", "tight type", "limit of 1", "bounded by limit"
OWN_SHARE = "own share", "invariant", *PLAIN
ASSERTED_MAJORITY = "rounded down", "own assertion", "no fits"
BETWEEN = "between resilient sizes", "no assertion"

HANDOVERS = {
    "a flag remembers the test": ("limits", "holds / violated", ("remembers a flag", "invariant", *PLAIN)),
    "a copy remembers the test": ("limits", "holds / open", ("remembers the count", "invariant", *PLAIN)),
    "own share": ("limits", "holds / open", OWN_SHARE),
    "own share, in a replay": ("limits-replay", "fixed / inconclusive", OWN_SHARE),
    "own share of a ring": ("limits", "holds / open", ("own share", "ring", *PLAIN)),
    "side door": ("limits", "holds / open", ("side door", "invariant", *PLAIN)),
    "two fronts": ("limits", "holds / open", ("two fronts", "invariant", *PLAIN)),
    "duplicate": ("limits", "holds / open", ("duplicate", "invariant", *PLAIN)),
    "forgotten quota": ("limits", "holds / violated", ("forgotten quota", "invariant", *PLAIN)),
    "declared": ("limits-declared", "holds / error", OWN_SHARE),
    "with an addition": ("limits-added", "stays red", OWN_SHARE),
    "allowed": ("limits-allowed", "exit 3", OWN_SHARE),
}
"""For each case: the mode, the right outcome, and the choices of the model."""

SIZES = {
    "majority": ("limits-automatic", "holds / violated", ("rounded down", "no assertion", "no fits")),
    "majority with an assertion": ("limits-automatic", "holds / open", ASSERTED_MAJORITY),
    "majority with an addition": ("limits-added", "stays red", ("rounded down", "no assertion", "no fits")),
    "excluded size": ("limits-automatic", "holds / holds", ("rounded down", "own assertion", "fits excludes")),
    "literal range": ("limits-automatic", "holds / open", ("literal range", "no assertion", "no fits")),
    "between resilient sizes": ("limits-automatic", "holds / open", (*BETWEEN, "no fits")),
    "admitted size": ("limits-automatic", "holds / violated", (*BETWEEN, "fits admits")),
    "assertion on the size": ("limits-automatic", "open / open", ("a third", "size assertion")),
    "declared size": ("limits-declared", "holds / holds", ("a third", "size assertion")),
    "allowed": ("limits-allowed", "exit 3", ASSERTED_MAJORITY),
}


@pytest.mark.parametrize("name", HANDOVERS)
def test_a_slip_is_red_wherever_its_guard_is(name, tmp_path):
    mode, outcome, choices = HANDOVERS[name]
    seed = find_seed(*choices, write=generate_handover)
    assert set(run_modes(seed, [mode], tmp_path, generate_handover)) == {f"{mode}: {outcome}"}


@thin("majority", "*size", "between*")
@pytest.mark.parametrize("name", SIZES)
def test_a_failure_at_another_size_is_red_unless_that_is_excluded(name, tmp_path):
    mode, outcome, choices = SIZES[name]
    seed = find_seed(*choices, write=generate_size)
    assert set(run_modes(seed, [mode], tmp_path, generate_size)) == {f"{mode}: {outcome}"}


@pytest.mark.parametrize("name", [*handovers.IN_ONE_PROCESS, *handovers.ACROSS_PROCESSES])
def test_the_oracle_finds_an_excess_only_with_the_slip(name):
    for kind in handovers.MONITORS:
        correct, slip = LimitCase(generate_handover(find_seed(name, kind, write=generate_handover)), None).twins
        assert correct.truth({}).exhaustive, kind
        assert not correct.is_broken, kind
        assert slip.is_broken, kind


@pytest.mark.parametrize("name", sizes.TRAPS)
def test_the_oracle_finds_a_slip_only_at_another_size(name):
    seed = find_seed(name, "no assertion", "no fits", write=generate_size)
    correct, slip = LimitCase(generate_size(seed), None).twins
    assert correct.broken_bounds is None
    assert slip.broken_bounds == {"nodes": sizes.TRAPS[name].size}


@pytest.mark.parametrize(
    ("write", "choices", "mode", "expected"),
    [
        (generate_handover, OWN_SHARE, "limits", "wrong pass, misses a pruned step"),
        (generate_handover, OWN_SHARE, "limits-allowed", "check exits with 0 for a failing run"),
        (generate_size, ASSERTED_MAJORITY, "limits-automatic", "a pass warns of skipped-bounds"),
        (generate_size, ("rounded down", "no assertion", "no fits"), "limits-added", "green with an addition"),
    ],
)
def test_a_pass_with_an_open_run_is_noticed(write, choices, mode, expected, monkeypatch, tmp_path):
    monkeypatch.setattr(verdict, "list_open_runs", lambda warnings: [])
    seed = find_seed(*choices, write=write)
    assert [failure.what for failure in compare(write(seed), seed, [mode], tmp_path, LimitCase).failures] == [expected]


@pytest.mark.slow
@pytest.mark.parametrize("seed", range(24))
def test_every_command_finds_a_slip_whose_guard_is_elsewhere(seed, tmp_path):
    sweep(seed, choose_handover_modes(seed), tmp_path, generate_handover)


@pytest.mark.slow
@pytest.mark.parametrize("seed", range(24))
def test_every_command_finds_a_slip_at_another_size(seed, tmp_path):
    sweep(seed, choose_size_modes(seed), tmp_path, generate_size)
