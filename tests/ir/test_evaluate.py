"""Compare the IR evaluator with Python on actions, handlers, histories and properties along random walks."""

import random

import pytest

from quorate.checker.semantics import Outcome
from quorate.models.language import Protocol

from ..support.evaluation import LENGTH, WALKS, DifferentialHarness
from ..tiers import thin
from ..zoo import ZOO
from ..zoo.faults import Office
from .bundled import bundled, some_mutants, title
from .evaluator import run

SMALL = [
    model
    for model, said in ZOO.values()
    if model.__module__.endswith((".control", ".networks", ".optionals", ".picking", ".values"))
    and not said.startswith("fails")
]
MODELS = [*bundled(), *dict.fromkeys(mutant.protocol for mutant in some_mutants().values()), *SMALL]


@thin(sample=8)
@pytest.mark.parametrize("model", MODELS, ids=title)
def test_the_evaluator_agrees_with_python(model: type[Protocol]) -> None:
    twin, chooser = DifferentialHarness(model()), random.Random(title(model))
    for _ in range(1 if title(model).startswith("mutants.") else WALKS):
        state = chooser.choice([t.state for _, t in twin.system.initial() if isinstance(t, Outcome)])
        for _ in range(LENGTH):
            reached = twin.compare_state(state, chooser)
            if not reached:
                break
            after = chooser.choice(reached).state
            twin.compare_properties(state, after)
            state = after


def test_disconnect_records_the_peer() -> None:
    twin = DifferentialHarness(Office())
    ((_, tried),) = twin.system.initial()
    assert isinstance(tried, Outcome)
    me, other, *_ = twin.system.refs
    world = twin.world(tried.state)
    assert run(world, "Phone.call", me, (other, True)).cut == frozenset({other})
    assert run(world, "Phone.call", me, (other, False)).cut == frozenset()
