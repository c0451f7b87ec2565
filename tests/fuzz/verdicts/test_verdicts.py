"""A short, seeded run of the verdict fuzzer, and tests that it notices each kind of wrong verdict."""

from collections import Counter
from dataclasses import replace
from itertools import count, islice
from types import SimpleNamespace

import pytest

from quorate.checker import check
from quorate.checker.core import Coverage, Verdict
from quorate.checker.core.results.proof import Answer, Obligation, ObligationResult, Proof
from quorate.checker.core.results.recovery import RecoveryResult
from quorate.checker.pipeline import execute
from quorate.checker.semantics import System
from quorate.checker.strategies.traces import shrinking
from quorate.checker.strategies.traces.local_search import LocalSearch

from ...budgets import AMPLE
from ...support.verdict_samples import CORRECT, COUNTER, assert_mostly_decided
from ...tiers import thin
from . import automatic_modes, campaign, modes, proof_modes, search_modes
from .case import Case
from .comparison import choose_modes, compare
from .models.generator import generate
from .variants import VARIANTS


def with_goal(condition):
    return f"{CORRECT}    @recovery_goal()\n    def goal(self) -> bool:\n        return {condition}\n"


def kinds(source, mode, folder):
    return [failure.what for failure in compare(source, 0, [mode], folder).failures]


def run_seeds(seeds, choose, folder):
    """Return the number of runs by mode and outcome, after asserting that none fails."""
    counts = Counter()
    for seed in seeds:
        comparison = compare(generate(seed), seed, choose(seed), folder)
        for failure in comparison.failures:
            pytest.fail(f"seed {seed}, {failure.kind}\n{failure.details}\n{failure.source}")
        counts += comparison.counts
    return counts


@pytest.mark.parametrize("mode", ["exactly", "unbounded", "recovery", "recovery-native"])
def test_fixed_bounds_match_the_oracle_on_a_few_models(mode, tmp_path):
    seeds = {
        "exactly": range(28, 32),
        "unbounded": range(27, 30),
    }.get(mode, range(33, 37))
    assert_mostly_decided(run_seeds(seeds, lambda _: [mode], tmp_path), mode, 0.5)


def test_the_gate_passes_only_edits_that_keep_each_successor(tmp_path):
    assert run_seeds(range(2), lambda _: ["edits"], tmp_path)["edits: green and red"] >= 1


def test_lean_bounds_match_the_oracle(tmp_path):
    counts = run_seeds([2, 4, 7, 27], lambda _: ["lean"], tmp_path)
    assert counts["lean: violated"]
    assert counts["lean: holds"] + counts["lean: holds, complete"]


@thin("native-views", "wide-views")
@pytest.mark.parametrize("mode", ["native-views", "sparse-views", "packed-views", "wide-views"])
def test_views_match_the_oracle(mode, tmp_path):
    counts = run_seeds(range(6), lambda _: [mode], tmp_path)
    assert any(name.startswith(f"{mode}: ") for name in counts)


def test_overtime_and_lower_bounds_match_the_oracle(tmp_path):
    counts = run_seeds([0, 2, 4, 7, 27], lambda _: ["starved"], tmp_path)
    assert {name.removeprefix("starved: ") for name in counts if name.startswith("starved")} == {
        "violated",
        "violated after overtime",
        "inconclusive after overtime",
        "holds after overtime",
        "too large, passes below",
    }


@thin("3")
@pytest.mark.parametrize("models", [3, 40])
def test_no_option_loses_a_bug_of_the_default_check(models, tmp_path):
    cases = ((seed, Case(generate(seed), tmp_path)) for seed in count())
    # With a bug at the declared bounds, the first search would decide.
    above = (seed for seed, case in cases if modes.MODES["options"][1](case) and not case.truth({}).findings)
    seeds = list(islice(above, models))
    assert run_seeds(seeds, lambda _: ["options"], tmp_path)["options: violated"] >= models / 2


def test_an_option_that_ends_the_automatic_bounds_is_noticed(monkeypatch, tmp_path):
    monkeypatch.setattr(execute, "continue_check", lambda request, first, check: first)
    spare = COUNTER.replace("top: int = 1", "top: int = 1\n    width: int = 1")
    assert kinds(spare, "options", tmp_path) == ["wrong pass with options"]


def test_a_short_turn_on_the_queues_matches_the_oracle(tmp_path):
    counts = run_seeds([1, 12, 45], lambda _: ["short-turn"], tmp_path)
    assert counts["short-turn: holds"] >= 3
    assert counts["short-turn: violated"] >= 2


def test_every_mode_matches_the_oracle_on_a_few_models(monkeypatch, tmp_path):
    monkeypatch.setattr(proof_modes, "PROOF_SECONDS", AMPLE)
    counts = run_seeds((24, 25, 26, 28), choose_modes, tmp_path)
    for outcome in ("automatic: holds", "automatic: violated", "prove: proved", "prove: violated"):
        assert counts[outcome], counts


@pytest.mark.slow
def test_every_mode_matches_the_oracle(monkeypatch, tmp_path):
    monkeypatch.setattr(proof_modes, "PROOF_SECONDS", AMPLE)
    models = 12
    counts = run_seeds(range(24, 24 + models), choose_modes, tmp_path)
    for mode in ("exactly", "symmetry", "unbounded", "automatic", "recovery", "native"):
        assert_mostly_decided(counts, mode, 0.6)
    assert counts["prove: proved"] + counts["prove: violated"] >= models / 3, counts
    assert counts["models with a bug only above the declared bounds"] >= models / 5, counts
    assert all(counts[f"{variant}: same verdict"] >= models / 2 for variant in VARIANTS), counts


@thin("12")
@pytest.mark.parametrize("models", [12, 30])
def test_shrunk_traces_match_the_oracle(models, tmp_path):
    counts = run_seeds(range(1020, 1020 + models), lambda _: ["shrink-automatic"], tmp_path)
    assert counts["shrink-automatic: violated, requires"] >= models / 6, counts


def test_untrue_requires_is_noticed(monkeypatch, tmp_path):
    monkeypatch.setattr(LocalSearch, "lower", lambda *_: None)
    monkeypatch.setattr(shrinking._Shrinker, "_has_passed", lambda *_: True)
    monkeypatch.setattr(shrinking._Shrinker, "_is_required", lambda *_: True)
    monkeypatch.setattr(shrinking, "_list_passed", lambda *_: [{}])
    wide = COUNTER.replace("top: int = 1", "top: int = 1\n    width: int = 1").replace(
        "spare: bool = shared(False)",
        'spare: bool = shared(False)\n    side: Annotated[int, Range(0, "width")] = shared(0)',
    )
    assert kinds(wide, "shrink-automatic", tmp_path) == ["untrue requires"]


def test_oracle_counts_states_and_finds_the_bug_above_the_bound(tmp_path):
    case = Case(COUNTER, tmp_path)
    assert case.instances == [{"top": 1}, {"top": 2}]
    assert [(len(case.truth(b).states), case.truth(b).findings) for b in case.instances] == [(2, set()), (3, {"low"})]


@pytest.fixture
def tamper(monkeypatch):
    """Return a function that overwrites fields of every result of `check`."""
    return lambda **fields: monkeypatch.setattr(
        search_modes, "check", lambda *a, **k: replace(check(*a, **k), **fields)
    )


@pytest.mark.parametrize(("mode", "kind"), [("exactly", "wrong pass"), ("automatic", "untrue complete")])
def test_lost_step_is_noticed(mode, kind, monkeypatch, tmp_path):
    run = System.run_protocol_step
    monkeypatch.setattr(System, "run_protocol_step", lambda s, old, step: None if old.shared[0] else run(s, old, step))
    assert kinds(COUNTER, mode, tmp_path) == [f"{kind}, misses a violation"]


def test_wrong_count_is_noticed(tamper, tmp_path):
    tamper(distinct_states=3)
    assert kinds(CORRECT, "exactly", tmp_path) == ["wrong number of states"]


def test_false_alarm_is_noticed(tamper, tmp_path):
    tamper(verdict=Verdict.VIOLATED, violations=(SimpleNamespace(name="low", kind="invariant", found=None),))
    assert kinds(CORRECT, "exactly", tmp_path) == ["false alarm"]


def test_vacuous_pass_is_noticed(tamper, tmp_path):
    tamper(verdict=Verdict.HOLDS)
    witness = "def reached(self) -> bool:\n        return self.spare\n    @invariant\n    "
    source = CORRECT.replace("@invariant\n    ", f"{witness}@vacuous_unless(reached, required=True)\n    ")
    assert kinds(source, "exactly", tmp_path) == ["wrong pass, vacuous"]


@pytest.mark.parametrize(
    ("source", "kind"), [(COUNTER, "misses a violation"), (CORRECT, "misses states")], ids=["bug", "correct"]
)
def test_untrue_complete_is_noticed(source, kind, monkeypatch, tmp_path):
    coverage = Coverage({"top": 1}, {"top": 1}, (), 0, {"top": 1}, {}, (), ())
    monkeypatch.setattr(
        automatic_modes, "check_for", lambda model, *_, **__: replace(check(model, exactly=True), coverage=coverage)
    )
    assert kinds(source, "automatic", tmp_path) == [f"untrue complete, {kind}"]


@pytest.mark.parametrize(("unbounded", "expected"), [((), []), (("top",), ["false proof, misses a violation"])])
def test_proof_is_held_to_the_bounds_that_it_lifts(unbounded, expected, monkeypatch, tmp_path):
    proved = ObligationResult(Obligation("initiation", "low"), Answer.PROVED, 0.0)
    proof = Proof("Model", {"top": 1}, ("low",), (), (proved,), 0.0, unbounded)
    monkeypatch.setattr(proof_modes, "prove", lambda *_, **__: proof)
    assert kinds(COUNTER, "prove", tmp_path) == expected


@pytest.mark.parametrize(
    ("goal", "verdict", "certain", "kind"),
    [
        ("self.level == 0", Verdict.HOLDS, None, "wrong pass, misses a stuck state"),
        ("self.level > 2", Verdict.VIOLATED, True, "untrue certain"),
        ("self.level > 2", Verdict.VIOLATED, False, "false alarm, stuck"),
    ],
)
def test_wrong_recovery_verdict_is_noticed(goal, verdict, certain, kind, tamper, tmp_path):
    assert not kinds(with_goal(goal), "recovery", tmp_path)
    tamper(properties={"goal": verdict}, recovery=(RecoveryResult("goal", {"top": 1}, certain=certain),))
    assert kinds(with_goal(goal), "recovery", tmp_path) == [kind]


def test_verdict_that_depends_on_a_name_is_noticed(monkeypatch, tmp_path):
    def depends_on_name(case, _):
        return "holds" if hasattr(case.model, "low") else "inconclusive"

    for name, (_, applies) in modes.MODES.items():
        monkeypatch.setitem(modes.MODES, name, (depends_on_name, applies))
    (kind,) = kinds(CORRECT, "renamed", tmp_path)
    assert kind.endswith("changes its verdict")


def test_campaign_reduces_saves_and_repeats_a_crash(monkeypatch, tmp_path):
    def crash(model, **options):
        result = check(model, **options)
        assert not result.violations
        return result

    path, found = tmp_path / "counter.py", tmp_path / "found"
    path.write_text(COUNTER)
    with monkeypatch.context() as patch:
        patch.setattr(search_modes, "check", crash)
        assert campaign.main([str(path), "--mode", "exactly", "--output", str(found)]) == 1
        (saved,) = found.glob("exactly-AssertionError-*/counter.py")
        assert "advance" in saved.read_text()
        assert "spare" not in saved.read_text().partition("\n# ")[0]
        assert campaign.main([str(saved), "--reduce", "0", "--output", str(found)]) == 1
    assert campaign.main([str(saved), "--output", str(found)]) == 0
