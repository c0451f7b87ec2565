"""A short, seeded comparison of models with sync points and disk faults against their split forms."""

from collections import Counter

import pytest

from quorate.models.semantics.shape import ProcessShape

from ..comparison import compare
from ..test_verdicts import assert_mostly_decided
from .generator import generate
from .system import SplitCase

TWO_WRITES = """\
from __future__ import annotations
from quorate.models.language import *

class Node(Process):
    first: bool = durable(False)
    second: bool = durable(False)

    @action
    def write(self) -> None:
        self.first = True
        sync(self)
        self.second = True

class Model(Protocol):
    nodes: Cluster[Node] = cluster(1)
    faults = (Crash(),)

    @invariant
    def together(self) -> bool:
        return all(node.first == node.second for node in self.nodes)
"""


def test_split_model_can_crash_before_each_write(tmp_path):
    truth = SplitCase(TWO_WRITES, tmp_path).truth({})
    reached = {(*state.fields[0][:2], state.budgets[1]) for state in truth.states}
    assert reached == {(False, False, 1), (True, True, 1), (False, False, 0), (True, False, 0), (True, True, 0)}
    assert truth.findings == {"together"}


def test_synced_write_that_is_lost_is_noticed(monkeypatch, tmp_path):
    assert compare(TWO_WRITES, 0, ["exactly"], tmp_path, SplitCase).counts["exactly: violated"] == 1
    monkeypatch.setattr(ProcessShape, "rolled_back", lambda self, fields, synced: self.initial)
    (failure,) = compare(TWO_WRITES, 0, ["exactly"], tmp_path, SplitCase).failures
    assert failure.what == "wrong pass, misses a violation"


@pytest.mark.parametrize(
    "mode", ["exactly", "symmetry", "unbounded", "any-crashes", "automatic", "native", "native-sweep"]
)
def test_verdicts_match_the_split_model(mode, tmp_path):
    counts = Counter()
    for seed in range(100, 106):
        comparison = compare(generate(seed), seed, [mode], tmp_path, SplitCase)
        assert not comparison.failures, seed
        counts += comparison.counts
    assert_mostly_decided(counts, mode, 0.5)
