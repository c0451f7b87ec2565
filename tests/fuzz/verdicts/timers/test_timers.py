"""Short, seeded comparisons of timed models with a solver and with an integer clock."""

from collections import Counter

import pytest
from hypothesis import example, given, strategies

from quorate.checker.semantics.temporal import TemporalSpecification
from quorate.checker.semantics.timers import source

from ....examples import examples
from ....support.verdict_samples import assert_mostly_decided
from ....tiers import thin
from ..comparison import compare
from .case import TimedCase
from .generator import generate, generate_steps
from .progress import compare_progress
from .solver import compare_runs

RESTARTS = """\
from __future__ import annotations
from quorate.models.language import *

class Node(Process):
    has_begun: bool = durable(False)
    long: Timer | None = durable(None)
    short: Timer | None = durable(None)

    @action
    def begin(self) -> None:
        require(not self.has_begun)
        self.has_begun, self.long, self.short = True, Timer(3), Timer(2)

    @action
    def again(self) -> None:
        require(self.short is not None)
        self.short = Timer(2)

class Model(Protocol):
    nodes: Cluster[Node] = cluster(1)
    faults = (Clocks(0),)

    @invariant
    def avoided(self) -> bool:
        return all(n.short is None or n.long is not None for n in self.nodes)
"""


def test_steps_match_the_solver(tmp_path):
    counts = Counter()

    @examples(40)
    @example(8)  # few seeds have impossible runs, and the drawn ones change with the constants in the source
    @example(405)  # it fills a queue
    @given(strategies.integers(0, 2**32))
    def run(seed):
        counts.update(compare_runs(TimedCase(generate_steps(seed), tmp_path), seed, runs=4))

    run()
    assert counts[True, True] > 500
    assert counts[False, False] > 20


@thin("few")
@pytest.mark.parametrize("seeds", [(0, 3), range(6)], ids=["few", "many"])
def test_verdicts_match_the_integer_clock(seeds, tmp_path):
    counts = Counter()
    for seed in seeds:
        modes = ["exactly", "unbounded", ("native-unbounded", "prove", "native", "symmetry")[seed % 4]]
        if seed < 2:
            modes.append("native-walks")
        comparison = compare(generate(seed), seed, modes, tmp_path, TimedCase)
        assert not comparison.failures, seed
        counts += comparison.counts
    assert_mostly_decided(counts, "exactly", 0.7)
    assert counts["exactly: holds"] > 0
    assert counts["exactly: violated"] > 0


@thin("few")
@pytest.mark.parametrize("seeds", [(2, 4), (1, 3, 9)], ids=["few", "more"])
def test_progress_matches_the_integer_clock(seeds, tmp_path):
    counts = Counter()
    for seed in seeds:
        counts += compare_progress(generate_steps(seed), seed, tmp_path, "native" if seed == 2 else "reference")
    assert set(counts) == {(kind, each, True) for kind in ("temporal", "recovery") for each in ("holds", "violated")}


@pytest.mark.slow
def test_integer_clock_notices_a_forced_expiry(monkeypatch, tmp_path):
    monkeypatch.setattr(TemporalSpecification, "with_timer", lambda self, state, step: step)
    with pytest.raises(AssertionError, match="temporal_"):
        compare_progress(generate_steps(23), 23, tmp_path)


def test_both_oracles_notice_a_missed_restart(monkeypatch, request, tmp_path):
    assert not compare(RESTARTS, 0, ["exactly"], tmp_path, TimedCase).failures
    compare_runs(TimedCase(RESTARTS, tmp_path), 0, runs=4)
    write = source._Writer._margin

    def keeps_margins(*arguments):
        return (line.replace("if b == tag_", "if 0 < tag_") for line in write(*arguments))

    monkeypatch.setattr(source._Writer, "_margin", keeps_margins)
    source.generated_code.cache_clear()
    request.addfinalizer(source.generated_code.cache_clear)
    (failure,) = compare(RESTARTS, 0, ["exactly"], tmp_path, TimedCase).failures
    assert failure.what == "wrong pass, misses a violation"
    with pytest.raises(AssertionError):
        compare_runs(TimedCase(RESTARTS, tmp_path), 0, runs=4)
