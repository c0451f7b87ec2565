"""The kernels for `heard`, Byzantine processes and disk faults give the reference engine's steps, in its order."""

import tempfile
from pathlib import Path
from random import Random

import pytest
from hypothesis import given

from quorate.checker.codegen.layout import NoLayout, StateLayout
from quorate.checker.core import Ceiling
from quorate.checker.semantics import System

from ...examples import examples
from ...programs import compile_once
from ...support.cut_store import Store
from ...tiers import thin
from .harness import LoweringHarness, RoomyHarness, load
from .quorum_models import LyingBag, LyingQueues, LyingSet, Operated, Reporting, Storage, Voting, Whispering, Wiped
from .quorum_sources import sources
from .symmetric import Canon

MODELS = {
    "broadcasts": Voting(),
    "two-liars": Voting(f=2, values=1),
    "no-liars": Voting(f=0),
    "sends": Whispering(),
    "wide-bits": Reporting(),
    "slots": Reporting(rounds=3),
    "cuts": Storage(),
    "cuts-in-helpers": Store(),
    "lying-bag": LyingBag(),
    "lying-queues": LyingQueues(),
    "lying-set": LyingSet(),
    "conditions": Operated(),
    "lost-disk": Wiped(),
}


def walked(harness, walks=4, length=7):
    return [state for seed in range(walks) for state in harness.walk(Random(seed), length)]


def check_walks(harness, walks=4):
    for state in walked(harness, walks):
        harness.check(state)
    assert harness.compared > 5 * len(harness.asked)


@thin(sample=13)
@pytest.mark.parametrize("walks", [False, True], ids=["search", "walks"])
@pytest.mark.parametrize("name", MODELS)
def test_steps_match_the_reference_engine(name, walks):
    check_walks(LoweringHarness(MODELS[name], walks=walks))


@pytest.mark.parametrize("model", [Voting, Whispering, Reporting, LyingBag, Operated])
def test_code_for_higher_bounds_forges_and_hears_only_what_exists(model):
    protocols = [model(rounds=1), model(rounds=2)]
    ceiling = Ceiling(compile_once(model), [each.parameters for each in protocols])
    harnesses = [RoomyHarness(each, ceiling) for each in protocols]
    assert harnesses[0].code.text == harnesses[1].code.text
    check_walks(harnesses[0])


@pytest.mark.parametrize("name", ["broadcasts", "two-liars", "sends", "wide-bits", "slots", "lying-bag", "conditions"])
def test_representatives_match_the_reference_engine(name):
    canon = Canon(MODELS[name])
    assert canon.symmetry.orbits
    for state in walked(LoweringHarness(MODELS[name]), 3):
        assert canon.found(state) == canon.expected(state)


def test_the_copies_of_a_broadcast_share_a_bit():
    shared, separate = (StateLayout(System(model()), compile_once(model)) for model in (Voting, Whispering))
    ballots, seals, offers = 6, 2, 4
    assert shared.envelopes.universe == 3 * (ballots + seals + offers)
    assert separate.envelopes.universe == 9 * (ballots + seals) + 3 * offers


def test_part_of_a_broadcast_is_refused():
    layout = StateLayout(System(Voting()), compile_once(Voting))
    with pytest.raises(NoLayout):
        layout.network.flatten(layout.envelopes.all_at(0)[:1])


@examples(20)
@given(sources())
def test_generated_queries_match_the_reference_engine(drawn):
    with tempfile.TemporaryDirectory() as folder:
        model = load(Path(folder), drawn.text).Drawn
        ceiling = Ceiling(compile_once(model), [model(top=top).parameters for top in (1, 2)]) if drawn.raised else None
        harness = RoomyHarness(model(), ceiling)
        for state in walked(harness, 3, 5):
            harness.check(state)
    assert harness.compared
