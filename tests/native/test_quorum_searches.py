"""Whole searches and walks of models with `heard`, Byzantine processes and disk faults."""

import pytest

from quorate.checker import Limits, Scale, Verdict, simulate
from quorate.checker import check as check_by

from ..codegen.lower.quorum_models import (
    LyingBag,
    LyingQueues,
    Operated,
    Storage,
    StraightBag,
    StraightQueues,
    Voting,
    Whispering,
    Wiped,
)
from ..tiers import thin
from ..zoo.agreement import check
from .interned.forcing import tuned

MODELS = {
    "broadcasts": Voting(rounds=1),
    "sends": Whispering(voters=2, values=1),
    "cuts": Storage(rounds=1),
    "lying-queues": LyingQueues(rounds=1),
    "conditions": Operated(rounds=1),
}


@thin(sample=3)
@pytest.mark.parametrize("symmetry", [False, True], ids=["plain", "symmetric"])
@pytest.mark.parametrize("name", MODELS)
def test_engines_agree(name, symmetry):
    result = check(MODELS[name], symmetry=symmetry, go_on=True, limits=Limits(depth=5))
    assert result.distinct_states > 20


@thin(sample=1)
@pytest.mark.parametrize("name", MODELS)
def test_a_sharded_search_resumes_from_a_checkpoint(name, tmp_path):
    options = {"symmetry": True, "go_on": True}
    check_by(MODELS[name], scale=Scale(tmp_path, shards=2), limits=Limits(depth=2), exactly=True, **options)
    resumed = check_by(MODELS[name], scale=Scale(tmp_path, resume=True, shards=3), exactly=True, **options)
    wanted = check_by(MODELS[name], exactly=True, **options)
    assert resumed.usage.resumed == 2
    assert (resumed.distinct_states, resumed.properties) == (wanted.distinct_states, wanted.properties)


@thin("StraightQueues-*")
@pytest.mark.parametrize(
    ("model", "states"),
    [(StraightBag, "interned"), (StraightQueues, "interned"), (Wiped, "interned"), (LyingBag, "packed")],
)
def test_states_are_interned_only_if_tables_can_express_the_steps(model, states):
    with tuned() as searches:
        check(model(), go_on=True, limits=Limits(depth=4))
    assert set(searches) == {states}


def test_walks_find_an_equivocation():
    result = simulate(Voting(), engine="native", walks=2000, seed=1)
    assert (result.verdict, result.violation.name) == (Verdict.VIOLATED, "agreement")
