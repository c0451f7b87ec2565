"""The encoding misses no reachable step: a reachable configuration is never proved unreachable."""

from __future__ import annotations

from random import Random

import pytest
from hypothesis import Phase, given
from hypothesis import strategies as st

from quorate.checker import Answer
from quorate.checker.core.results.proof import Obligation
from quorate.checker.engines.symbolic.context import EncodingContext
from quorate.checker.engines.symbolic.solving.induction import Induction
from quorate.checker.engines.symbolic.solving.obligations import ObligationSolver
from quorate.checker.frontend import compile_model
from quorate.models.language import Protocol

from ..examples import examples
from .random_protocols import add_properties, explore, protocol_of, sources


def unproved_steps(protocol: Protocol) -> set[str]:
    """Return the titles of the steps that are not proved to preserve the invariant."""
    program = compile_model(protocol)
    (elsewhere,) = program.invariants
    induction = Induction(EncodingContext(program, dict(protocol.parameters)), (*program.lemmas, elsewhere))
    tasks = ObligationSolver(protocol, induction, None, 0)
    obligations = [Obligation("consecution", elsewhere.name, title) for title in tasks.titles(elsewhere)]
    return {o.action for o in obligations if tasks.decide(o, elsewhere).answer is not Answer.PROVED}


@given(sources(), st.randoms(use_true_random=False))
@examples(16, phases=[Phase.generate])
def test_consecution_fails_for_every_step_into_an_excluded_configuration(
    tmp_path_factory: pytest.TempPathFactory, text: str, rng: Random
) -> None:
    folder = tmp_path_factory.mktemp("drawn")
    known = explore(protocol_of(folder, text), 400)
    titles = sorted({title for steps in (known or {}).values() for title in steps})
    for title in rng.sample(titles, min(2, len(titles))):
        assert known is not None
        there = rng.choice([config for config, steps in known.items() if title in steps])
        assert unproved_steps(protocol_of(folder, add_properties(text, known, there))) >= set(known[there])
