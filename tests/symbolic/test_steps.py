"""The symbolic and reference engines compute the same successors."""

from __future__ import annotations

import tempfile
from random import Random

from hypothesis import given
from hypothesis import strategies as st

from quorate.checker.semantics import Outcome

from ..examples import examples
from ..reference.family import Drawn, protocols
from ..reference.wide import Wide, wide_protocols
from ..support.generated_protocols import protocol_of
from ..zoo.faults import Gone
from ..zoo.values import Mistaken
from .successors import EnginePair

RANDOM = st.randoms(use_true_random=False)


def test_successors_match_with_crashed_processes() -> None:
    model = EnginePair(Gone())
    (first,) = model.walk(Random(1), 1)
    states = [tried.state for _, tried in model.system.attempts(first) if isinstance(tried, Outcome)]
    model.agree([state for state in states if state.faults != first.faults])


def test_successors_match_when_a_ref_has_the_wrong_class() -> None:
    model = EnginePair(Mistaken())
    model.agree(model.walk(Random(1), 4))


@given(st.one_of(protocols(), wide_protocols()), RANDOM)
@examples(15)
def test_successors_match_on_random_models(drawn: Drawn | Wide, rng: Random) -> None:
    with tempfile.TemporaryDirectory() as folder:
        model = EnginePair(protocol_of(drawn, folder))
        model.agree(model.sample(rng, 20, 6))
