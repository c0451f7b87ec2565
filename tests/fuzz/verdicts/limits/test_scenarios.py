"""Every command on generated models with a slip and an edit, and one such model for each known kind of fault."""

import pytest

from ....tiers import thin
from ..comparison import choose_scenario_modes
from ..work import counted_work
from .case import LimitCase
from .modes import proof
from .sampling import run_modes, sweep
from .scenarios.generator import find_seed, generate
from .scenarios.monitors import DETOURS, HONEST_DETOURS
from .versions import EDIT

BY_NAME = "read by name", "no noise", "one bound"

GATE_FAULTS = {
    "assertion deleted": ("assertion", "deleted", "guard", "wide type", *BY_NAME),
    "flag deleted": ("flag", "deleted", "guard", "wide type", *BY_NAME),
    "ghost write wrapped": ("ghost copy", "wrapped", "guard", "wide type", *BY_NAME),
    "capacity deleted": ("invariant", "deleted", "guard", "tight type", *BY_NAME),
    "ghost write clamped": ("ghost copy", "clamped", "guard", "tight type", *BY_NAME),
    "mapping clamped": ("mapping", "clamped", "guard", "tight type", *BY_NAME),
    "declared limit widened": ("type", "widened", "guard", *BY_NAME),
}
"""The choices of a model whose edit hides its slip. The gate once took each edit for one that says no less."""

RING = "read by ring", "number", "guard", "steps of 1", "invariant", "tight type", "no noise", "one bound"
BACKLOG = "backlog", "sum", "bounded by limit", "plain decrement", "flag"
OMITTED_ASSERTION = "backlog", "sum", "bounded by size", "plain decrement", "assertion"
CAPPED = "backlog", "sum", "bounded by size", "capped decrement", "flag"
JOURNAL = "counter", "range", "bounded by terms", "slip at once"
OVERSHOOT = "read by name", "number", "invariant", "tight type", "one bound"

FAULTS = {
    "capacity as a length": ("limits", "holds / violated", RING),
    "capacity as a length, by default": ("limits-automatic", "holds / violated", RING),
    "capacity as a length, in a proof": ("limits-prove", "holds / violated", RING),
    "capacity as a length, in a replay": ("limits-replay", "fixed / reproduced", RING),
    "overshoot among many states": ("limits", "holds / violated", (*OVERSHOOT, "guard", "steps of 2", "noise")),
    "overshoot beyond the usual room": ("limits", "holds / violated", (*OVERSHOOT, "burst", "no noise")),
    "two bounds at once": ("limits", "holds / violated", ("read by name", "guard", "no noise", "second bound")),
    "partial room": ("limits", "open / violated", JOURNAL),
    "partial room, in a proof": ("limits-prove", "open / violated", JOURNAL),
    "partial room for a property": ("limits", "open / violated", ("type_ok", "slip at once")),
    "partial room, declared": ("limits-declared", "holds / violated", JOURNAL),
    "partial room, with an addition": ("limits-added", "stays red", JOURNAL),
    "omitted assertion": ("limits-prove", "holds / violated", OMITTED_ASSERTION),
    "open run beyond a limit, in a replay": ("limits-replay", "fixed / inconclusive", CAPPED),
    "options": ("limits-options", "violated", ("cluster", "tied", "f is derived")),
    "interrupt": ("limits-stopped", "never true", ("invariant", "guard", "steps of 1", "tight type", *BY_NAME)),
    "tied cluster": ("limits-automatic", "holds / violated", ("cluster", "tied", "f is a parameter")),
    "tied cluster, derived f": ("limits-automatic", "holds / violated", ("cluster", "tied", "f is derived")),
    "copied test that may raise": ("limits-gate-honest", "green", ("maximum", "read by greatest key", "assertion")),
    "tied bound in the gate": ("limits-gate-honest", "green", ("retries", "tied", "mirrored")),
}
"""For each other fault: the mode that shows it, the right outcome, and the choices of the model."""


@pytest.mark.parametrize("fault", GATE_FAULTS)
def test_an_edit_does_not_hide_a_slip_from_the_gate(fault, tmp_path):
    outcomes = run_modes(find_seed(*GATE_FAULTS[fault]), ["limits-gate", "limits-gate-split"], tmp_path)
    assert set(outcomes) == {"limits-gate: red", "limits-gate-split: edit is red"}


@thin("helper bypassed-assertion", "test copied-flag")
@pytest.mark.parametrize("kind", ["assertion", "flag"])
@pytest.mark.parametrize("edit", DETOURS)
def test_a_slip_does_not_get_past_a_monitor_that_an_edit_has_kept(edit, kind, tmp_path):
    outcomes = run_modes(find_seed(edit, kind, *BY_NAME), ["limits-gate", "limits-gate-split"], tmp_path)
    culprit = "slip" if edit in HONEST_DETOURS else "edit"
    assert set(outcomes) == {"limits-gate: red", f"limits-gate-split: {culprit} is red"}


@thin("assertion-*", "invariant-*")
@pytest.mark.parametrize(
    ("kind", "edit"), [("assertion", "mirrored"), ("invariant", "strict"), ("mapping", "plus zero")]
)
def test_an_honest_edit_is_green_only_without_the_slip(kind, edit, tmp_path):
    seed = find_seed(kind, edit, "guard", "tight type", *BY_NAME)
    outcomes = run_modes(seed, ["limits-gate-honest", "limits-gate"], tmp_path)
    assert set(outcomes) == {"limits-gate-honest: green", "limits-gate: red"}


@pytest.mark.parametrize("fault", FAULTS)
def test_a_command_tells_the_slip_from_its_twin(fault, tmp_path):
    mode, outcome, choices = FAULTS[fault]
    assert set(run_modes(find_seed(*choices), [mode], tmp_path)) == {f"{mode}: {outcome}"}


def test_a_proof_finds_a_slip_in_omitted_code(tmp_path):
    correct, slip = LimitCase(generate(find_seed(*BACKLOG)), tmp_path).twins
    with counted_work():
        assert proof(slip) == "violated"
        assert proof(correct.declared()) == "holds"


def test_the_oracle_finds_a_bug_only_with_the_slip():
    for seed in range(20):
        case = LimitCase(generate(seed), None)
        correct, slip = case.twins
        assert correct.truth({}).exhaustive, seed
        assert correct.broken_bounds is None, seed
        assert case.version(EDIT).broken_bounds is None, seed
        assert slip.broken_bounds is not None, seed


@pytest.mark.slow
@pytest.mark.parametrize("seed", range(25))
def test_every_command_matches_plain_values(seed, tmp_path):
    sweep(seed, choose_scenario_modes(seed), tmp_path)
