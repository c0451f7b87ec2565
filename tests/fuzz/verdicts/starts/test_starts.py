"""Seeded runs of the fuzzers on models whose `@initial` methods assign fields of processes."""

from collections import Counter
from itertools import permutations

import pytest

from quorate.checker.core.symmetry.permutations import StatePermutation
from quorate.checker.engines.symbolic.crosschecks.bounded import enumerate_models
from quorate.checker.engines.symbolic.system.decoding import decode_state
from quorate.checker.engines.symbolic.system.unrolling import unroll_initial
from quorate.checker.frontend import compile_model
from quorate.checker.semantics import Outcome
from quorate.models.language import ModelError

from ....support.verdict_samples import assert_mostly_decided
from ....symbolic.successors import EnginePair, solver_of
from ....tiers import thin
from ..case import Case
from ..comparison import compare
from .generator import generate


def compare_initial_states(seed, folder):
    """Return whether a model is rejected, asymmetric or symmetric, after testing what follows from that."""
    case = Case(generate(seed), folder)
    try:
        program = compile_model(case.model)
    except ModelError:
        return "rejected"
    largest = max(case.sizes, key=case.sizes.get)
    pair = EnginePair(case.model(**{largest: 3}))
    states = {tried.state for _, tried in pair.system.attempts(None) if isinstance(tried, Outcome)}
    first = unroll_initial(pair.context)
    solver = solver_of(first.enabled, *first.facts)
    encoded = enumerate_models(solver, lambda evaluate: decode_state(pair.system, first.state, evaluate))
    assert set(encoded) == states, case.source
    if largest in program.asymmetric:
        return "asymmetric"
    members = [ref for ref in pair.system.refs if ref.cluster == largest]
    for order in permutations(members):
        permutation = StatePermutation(pair.system, dict(zip(members, order, strict=True)))
        assert set(map(permutation.of, states)) == states, case.source
    return "symmetric"


def test_the_encoding_has_the_same_initial_states_and_symmetry_keeps_them(tmp_path):
    counts = Counter(compare_initial_states(seed, tmp_path) for seed in range(30))
    assert counts["symmetric"] >= 10, counts
    assert counts["asymmetric"], counts


@thin("*unbounded", "symmetry")
@pytest.mark.parametrize("mode", ["symmetry", "unbounded", "native-unbounded", "prove-any"])
def test_verdicts_match_the_oracle(mode, tmp_path):
    counts = Counter()
    for seed in range(4):
        comparison = compare(generate(seed), seed, [mode], tmp_path)
        for failure in comparison.failures:
            pytest.fail(f"seed {seed}, {failure.kind}\n{failure.details}\n{failure.source}")
        counts += comparison.counts
    assert_mostly_decided(counts, mode, 0.25)
