"""A listing has the control states of the reference engine, and a real run to each of them."""

from __future__ import annotations

from functools import partial
from random import Random

import pytest

from quorate.checker.core import Limits, SelfCheckFailed, reconstruct_trace, without_messages
from quorate.checker.engines.native.tables import listing, passes

from ...reduction.features import featured
from ...reduction.searching import control_states, problem_of, run_search
from ...reduction.tables import tables
from ...support.covering import Archive, Outside, explorer_of
from ...tiers import thin
from .links import interpreted_model, mutated_kernels

FAMILIES = {"plain": lambda seed, folder: tables(seed).protocol(folder), "featured": featured}
TRACED_STATES = 4


@pytest.fixture(autouse=True)
def _only_listed_paths(monkeypatch):
    monkeypatch.setattr(passes, "MAX_SHORTEST_TRACE_STATES", 0)


def list_states(problem, model, wanted=None):
    """Return the explorer of a search for one control state, and the states that it was offered."""
    offered = []

    def is_target(stored):
        assert stored.reader.is_listing
        offered.append(problem.symmetry.canonical(stored.decode()))
        return offered[-1] == wanted

    explorer = explorer_of(problem, lambda _: model, go_on=False, is_target=is_target, listing=Limits())
    assert explorer.run() == ""
    return explorer, offered


def compare_listing(problem, link=interpreted_model, seed=0):
    """Compare the states and follow some paths. Return whether the model is small, and has no failing step."""
    reference = run_search(problem.fresh_copy(), states=150)
    if not (problem.reduction.envelopes and reference.statistics.complete) or reference.findings:
        return False
    expected = {problem.symmetry.canonical(state) for state in control_states(reference)}
    model = link(problem)
    explorer, offered = list_states(problem, model)
    assert explorer.statistics.complete
    assert len(offered) == len(set(offered))
    assert set(offered) == {state for state in expected if problem.system.within(state)}
    for wanted in [offered[-1], *Random(seed).sample(offered, min(TRACED_STATES, len(offered)))]:
        (finding,) = list_states(problem, model, wanted)[0].findings
        last = reconstruct_trace(finding, problem).moments[-1].state
        assert problem.symmetry.canonical(without_messages(last)) == wanted
    return True


def compare_generated(family, seeds, folder):
    compared = 0
    for seed in seeds:
        (folder / str(seed)).mkdir()
        problem = problem_of(FAMILIES[family](seed, folder / str(seed)), symmetry=seed % 4 != 0, judged=())
        compared += compare_listing(problem, seed=seed)
    return compared


@thin("featured")
@pytest.mark.parametrize("family", FAMILIES)
def test_generated_protocols(family, tmp_path):
    assert compare_generated(family, range(8), tmp_path) >= 3


@pytest.mark.slow
@pytest.mark.parametrize("family", FAMILIES)
def test_many_generated_protocols(family, tmp_path):
    assert compare_generated(family, range(8, 32), tmp_path) >= 8


@pytest.mark.parametrize("model", [Archive, Outside])
def test_wide_inboxes_and_constraints(model):
    assert compare_listing(problem_of(model(), judged=()))


def test_a_wrong_path_is_noticed():
    kernels = mutated_kernels("a[item + PARENT_ITEM] = parent", "a[item + PARENT_ITEM] = 0")
    with pytest.raises(SelfCheckFailed, match="cannot follow the path"):
        compare_listing(problem_of(Outside(), judged=()), partial(interpreted_model, kernels=kernels))


def test_too_many_states_are_tested_breadth_first(monkeypatch):
    monkeypatch.setattr(listing, "MAX_GENERATED", 0)
    problem = problem_of(Archive(), judged=())
    offered = []
    explorer = explorer_of(problem, is_target=offered.append, listing=Limits())
    assert (explorer.run(), explorer.statistics.complete) == ("", True)
    assert {stored.reader.is_listing for stored in offered} == {False}
