"""A seeded run on models with traps for the claim of a pass, and tests that it notices each fix being undone."""

from dataclasses import replace

import pytest

from quorate.checker.parameters.uses import ParameterUses
from quorate.checker.pipeline import reviews
from quorate.checker.pipeline.planning import plan
from quorate.checker.pipeline.reviews import progress as dead_candidates
from quorate.checker.reduction import crashes
from quorate.checker.reduction.monotonicity import MonotonicityScope
from quorate.checker.strategies import unbounded_network
from quorate.checker.strategies.auto_bounds import driver, raising, table
from quorate.checker.strategies.auto_bounds.required import Required

from ....support.verdict_samples import assert_mostly_decided
from ....tiers import thin
from ..comparison import compare
from .generator import TRAPS, generate

MODES = ["automatic", "subclass", "patched", "waive", "expect"]


def list_modes(trap):
    return [*MODES, *{"constant_rule": ["native"], "tight_capacity": ["unbounded"]}.get(trap, [])]


def seeds_of(trap, count):
    first = [each.__name__ for each in TRAPS].index(trap)
    return range(first, first + count * len(TRAPS), len(TRAPS))


@pytest.mark.parametrize("trap", [each.__name__ for each in TRAPS])
def test_every_claim_matches_the_oracle_on_one_model(trap, tmp_path):
    [seed] = seeds_of(trap, 1)
    comparison = compare(generate(seed), seed, list_modes(trap), tmp_path)
    assert not comparison.failures
    assert any(name.startswith("subclass: ") for name in comparison.counts)


@pytest.mark.slow
@pytest.mark.parametrize("trap", [each.__name__ for each in TRAPS])
def test_every_claim_matches_the_oracle(trap, tmp_path):
    comparisons = [compare(generate(seed), seed, list_modes(trap), tmp_path) for seed in seeds_of(trap, 3)]
    assert not [failure for each in comparisons for failure in each.failures]
    counts = sum((each.counts for each in comparisons[1:]), comparisons[0].counts)
    assert_mostly_decided(counts, "subclass", 0.3)


def without_depth(patch):
    """Drop the runs that would find the bug anyway, and so leave no pass whose claim could be untrue."""
    patch.setattr(raising, "CHEAP_SECONDS", 0)
    patch.setattr(table, "WALKS", table.WALKS[:3])


def every_bound_only_prunes(patch):
    patch.setattr(ParameterUses, "only_pruning", lambda self, **_: {each.parameter for each in self.all})
    patch.setattr(driver, "plan_required", lambda *_: Required((), (), ()))
    without_depth(patch)


def any_crashes_as_requested(patch):
    def check(compiled, *arguments, any_crashes=False, **options):
        result = unbounded_network.check_unbounded(compiled, *arguments, any_crashes=any_crashes, **options)
        names = crashes.unlimited_crash_bounds(compiled.program) if any_crashes and not result.violations else ()
        return replace(result, parameters=unbounded_network.with_any(result.parameters, names))

    patch.setattr("quorate.checker.strategies.perform.check_unbounded", check)
    without_depth(patch)


def assertions_are_alike(patch):
    patch.setattr(plan, "assertion_place", lambda trace: None)


def progress_needs_a_selected_witness(patch):
    def find_missing_progress(evidence):
        with pytest.MonkeyPatch.context() as inner:
            inner.setattr(dead_candidates, "_search", lambda *_: evidence.result)
            return list(dead_candidates.find_missing_progress(evidence)) if evidence.result else []

    patch.setitem(reviews.REVIEWS, dead_candidates.find_missing_progress, reviews.Occasion(0))
    patch.setitem(reviews.REVIEWS, find_missing_progress, reviews.Occasion.MAIN_SEARCH)


def errors_are_monotonic(patch):
    patch.setattr(MonotonicityScope, "hidden_failure", lambda *_, **__: None)


@thin("errors_are*", "progress_needs*", "assertions_are*")
@pytest.mark.parametrize(
    ("undo", "trap", "mode", "kind"),
    [
        (every_bound_only_prunes, "window", "automatic", "untrue bounds"),
        (any_crashes_as_requested, "lone_restarts", "automatic", "untrue"),
        (assertions_are_alike, "assertions", "expect", "wrong pass with an expected violation"),
        (progress_needs_a_selected_witness, "dead_rule", "expect", "wrong pass with an expected violation, vacuous"),
        (progress_needs_a_selected_witness, "dead_rule", "waive", "wrong pass with a waiver, vacuous"),
        (errors_are_monotonic, "early_error", "unbounded", "wrong pass, misses an error"),
    ],
    ids=lambda each: getattr(each, "__name__", each),
)
def test_undone_fix_is_noticed(undo, trap, mode, kind, monkeypatch, tmp_path):
    undo(monkeypatch)
    failures = (
        each for seed in seeds_of(trap, 20) for each in compare(generate(seed), seed, [mode], tmp_path).failures
    )
    assert next(failures).what.startswith(kind)
