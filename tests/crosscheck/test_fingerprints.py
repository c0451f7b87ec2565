"""Hash seeds select unrelated fingerprint functions, and the collision probability counts every stored state."""

from collections import Counter
from types import SimpleNamespace

import pytest

from quorate.checker.codegen.dialect.intrinsics import Words
from quorate.checker.codegen.interfaces.packed_steps import hash_keys
from quorate.checker.core import Options, Statistics
from quorate.checker.engines.distributed import SHARD_KERNELS
from quorate.checker.engines.native.base import kernels
from quorate.checker.engines.native.base.collisions import collision_probability
from quorate.checker.engines.native.base.memory import RegionAllocator
from quorate.checker.engines.native.explorer import NativeExplorer
from quorate.checker.engines.native.running import compile_native
from quorate.checker.strategies.problem import compile_problem

from .planted import Deep


@pytest.fixture
def fingerprint(monkeypatch):
    def compute(seed, *words):
        for name, value in {**hash_keys(seed), "WORDS": len(words)}.items():
            monkeypatch.setattr(kernels, name, value)
        return kernels.fingerprint(Words(list(words)))

    return compute


def test_seed_zero_keeps_the_fingerprints_of_stored_checkpoints(fingerprint):
    assert fingerprint(0, 1, 2, 3) == -397463456391288658


def test_collision_under_one_seed_is_none_under_the_others(fingerprint):
    seeds = (0, 1, 2, -1, 2**64)
    for seed in seeds:
        one, other = (1, fingerprint(seed, 1) ^ 5), (2, fingerprint(seed, 2) ^ 5)
        assert [each for each in seeds if fingerprint(each, *one) == fingerprint(each, *other)] == [seed]


def test_machine_code_uses_the_seed(fingerprint):
    program, problem, _ = compile_problem(Deep(), None)
    model, _ = compile_native(program, problem, Options(hash_seed=7, sharded=True), kernels=SHARD_KERNELS)
    memory, zeros = RegionAllocator(None), [0] * model.code.words
    found = model.program.fingerprint(memory.take(len(zeros), "desks"))
    memory.close()
    assert found == fingerprint(7, *zeros) != fingerprint(0, *zeros)


def test_seed_does_not_change_the_state_count():
    counts = set()
    for options in (Options(), Options(hash_seed=7)):
        program, problem, _ = compile_problem(Deep(), None)
        explorer = NativeExplorer(compile_native(program, problem, options)[0], options)
        explorer.run()
        counts.add((explorer.statistics.distinct, explorer.statistics.generated))
    assert len(counts) == 1


@pytest.mark.parametrize(
    ("distinct", "cut", "shards", "expected"),
    [
        (10**9, {"terms": 10**9}, 0, 0.0271),
        (10**9, {"small": 10**9}, 0, 0.1084),
        (10**9, {}, 1, 0.0271),
        (10**9, {}, 1000, 2.71e-5 + 3.553e-5),
        (10**11, {}, 0, 1),
    ],
)
def test_collision_probability(distinct, cut, shards, expected):
    model = SimpleNamespace(constraints=("small",), code=SimpleNamespace(messages_at=2, words=2))
    statistics = Statistics(distinct=distinct, generated=10 * distinct, cut=Counter(cut))
    assert collision_probability(model, statistics, shards) == pytest.approx(expected, rel=1e-3)
