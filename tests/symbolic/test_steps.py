"""The symbolic and reference engines compute the same successors."""

from __future__ import annotations

import tempfile
from functools import cache
from random import Random

import pytest
from hypothesis import given
from hypothesis import strategies as st

from quorate.checker.loading.bundled import everything
from quorate.models.semantics import Outcome, State

from ..examples import examples
from ..reference.family import Drawn, protocols
from ..reference.test_generated import protocol_of
from ..reference.wide import Wide, wide_protocols
from ..zoo import ZOO
from ..zoo.faults import Gone
from ..zoo.values import Mistaken
from .successors import EnginePair

BUNDLED = {bundled.name: bundled for bundled in everything()}
RANDOM = st.randoms(use_true_random=False)


@cache
def both(name: str) -> EnginePair:
    return EnginePair(ZOO[name].model() if name in ZOO else BUNDLED[name].model(**BUNDLED[name].parameters))


def sample_states(rng: Random, run: list[State], most: int) -> list[State]:
    """Sample up to `most` distinct states of a run."""
    different = list(dict.fromkeys(run))
    return rng.sample(different, min(most, len(different)))


@pytest.mark.parametrize("name", sorted(ZOO.keys() - {"Remembered", "Repeated"}))
@given(RANDOM)
@examples(10)
def test_successors_match_on_small_models(name: str, rng: Random) -> None:
    run = both(name).walk(rng, 20)
    both(name).agree(sample_states(rng, run, 6))


def test_successors_match_with_crashed_processes() -> None:
    model = EnginePair(Gone())
    (first,) = model.walk(Random(1), 1)
    states = [tried.state for _, tried in model.system.attempts(first) if isinstance(tried, Outcome)]
    model.agree([state for state in states if state.faults != first.faults])


def test_successors_match_when_a_ref_has_the_wrong_class() -> None:
    model = EnginePair(Mistaken())
    model.agree(model.walk(Random(1), 4))


@pytest.mark.parametrize("name", BUNDLED)
@given(RANDOM)
@examples(3)
def test_successors_match_on_bundled_models(name: str, rng: Random) -> None:
    run = both(name).walk(rng, 60)
    both(name).agree(sample_states(rng, run, 3))


@given(st.one_of(protocols(), wide_protocols()), RANDOM)
@examples(15)
def test_successors_match_on_random_models(drawn: Drawn | Wide, rng: Random) -> None:
    with tempfile.TemporaryDirectory() as folder:
        model = EnginePair(protocol_of(drawn, folder))
        model.agree(sample_states(rng, model.walk(rng, 20), 6))
