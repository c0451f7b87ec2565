"""The encodings of `heard`, Byzantine processes, sync points and disk faults have the reference engine's steps."""

from __future__ import annotations

from random import Random

import pytest
from hypothesis import Phase, given
from hypothesis import strategies as st

from quorate.checker.engines.symbolic.context import EncodingContext
from quorate.checker.engines.symbolic.crosschecks.bounded import enumerate_models
from quorate.checker.engines.symbolic.crosschecks.unbounded import Sample, UnboundedCheck
from quorate.checker.engines.symbolic.solving.induction import Induction
from quorate.checker.engines.symbolic.system.decoding import decode_state
from quorate.checker.engines.symbolic.system.unrolling import unroll_initial
from quorate.checker.frontend import compile_model
from quorate.checker.semantics import Outcome, System

from ..examples import examples
from ..support.cut_store import Store
from ..support.expression_models import load
from ..support.signed_votes import Voting
from ..tiers import thin
from .faulty_protocols import sources
from .successors import EnginePair, solver_of

SEEDS = st.integers(0, 1000)


def walk(system, rng, length):
    """Return the transitions of a random walk that takes each kind of step equally often."""
    samples, state = [], None
    for _ in range(length):
        steps = [(step, tried.state) for step, tried in system.attempts(state) if isinstance(tried, Outcome)]
        if not steps:
            break
        title = rng.choice(sorted({step.title for step, _ in steps}))
        step, after = rng.choice([each for each in steps if each[0].title == title])
        samples.append(Sample(system, state, step, after))
        state = after
    return samples


def assert_same_steps(protocol, rng, states):
    pair = EnginePair(protocol)
    first = unroll_initial(pair.context)
    solver = solver_of(first.enabled, *first.facts)
    encoded = enumerate_models(solver, lambda evaluate: decode_state(pair.system, first.state, evaluate))
    assert set(encoded) == {outcome.state for _, outcome in pair.system.initial()}
    reached = list(dict.fromkeys(each.after for _ in range(2) for each in walk(pair.system, rng, 8)))
    pair.agree(rng.sample(reached, min(states, len(reached))))


@thin(sample=1)
@pytest.mark.parametrize("model", [Voting, Store])
def test_successors_match(model):
    assert_same_steps(model(), Random(0), 5)


@given(text=sources(), seed=SEEDS)
@examples(20, phases=[Phase.generate])
def test_successors_match_on_random_models(text, seed, tmp_path_factory):
    assert_same_steps(load(tmp_path_factory.mktemp("drawn"), text).Drawn(), Random(seed), 4)


def assert_no_step_is_missing(protocol, free, seed):
    """The walk has higher bounds than the encoding was given."""
    context = EncodingContext(compile_model(protocol), dict(protocol.parameters), frozenset(free))
    higher = System(protocol.with_parameters(**{name: protocol.parameters[name] + 1 for name in free}))
    counts = UnboundedCheck(Induction(context, ()), 1, None, 0).run(walk(higher, Random(seed), 10))
    assert counts["states"] + counts["transitions"] > counts["undecided"]


@given(text=sources(), seed=SEEDS)
@examples(10, phases=[Phase.generate])
def test_unbounded_encoding_misses_no_step(text, seed, tmp_path_factory):
    assert_no_step_is_missing(load(tmp_path_factory.mktemp("drawn"), text).Drawn(), {"rounds", "crashes"}, seed)


@given(text=sources(), seed=SEEDS)
@examples(10, phases=[Phase.generate])
def test_arbitrary_bounded_state_excludes_no_reachable_one(text, seed, tmp_path_factory):
    assert_no_step_is_missing(load(tmp_path_factory.mktemp("drawn"), text).Drawn(), set(), seed)


@given(text=sources(any_size=True), seed=SEEDS)
@examples(7, phases=[Phase.generate])
def test_encoding_of_any_size_misses_no_step(text, seed, tmp_path_factory):
    protocol = load(tmp_path_factory.mktemp("drawn"), text).Drawn()
    assert_no_step_is_missing(protocol, {"rounds", "crashes", "nodes"}, seed)
