"""A short, seeded comparison of models with sync points and disk faults against their split forms."""

from collections import Counter

import pytest

from quorate.checker.semantics.shape import ProcessShape

from ....support.verdict_samples import assert_mostly_decided
from ....tiers import thin
from ..comparison import compare
from .generator import generate
from .system import SplitCase, SplitSystem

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

SYNC_THEN_SEND = """\
from __future__ import annotations
from quorate.models.language import *

@message
class Note:
    is_last: bool

class Node(Process):
    @action
    def write(self) -> None:
        require(rank(self.id) == 0)
        {body}

class Model(Protocol):
    nodes: Cluster[Node] = cluster(3)
    network = {network}
    faults = (Crash(),)
"""


def interrupted_networks(network, body):
    """Return what can be in flight after a crash in the first step, as receivers and values."""
    system = SplitSystem(SplitCase.load_plain(SYNC_THEN_SEND.format(network=network, body=body)), {})
    crashed = [step.result for step in system.steps(system.initial) if "crash" in step.marks]
    return {frozenset((each.to.index, each.message.is_last) for each in state.network) for state in crashed}


@pytest.mark.parametrize(("network", "for_each_peer"), [("Bag()", 4), ("MessageSet()", 4), ("Fifo()", 3)])
def test_crash_can_lose_sends_after_the_last_sync(network, for_each_peer):
    found = interrupted_networks(network, "sync(self); self.broadcast(Note(False)); self.broadcast(Note(True))")
    assert len(found) == for_each_peer**2
    assert {(1, False), (1, True), (2, False)} in found
    assert ({(1, True)} in found) == (network != "Fifo()")


def test_crash_keeps_sends_before_the_previous_sync():
    found = interrupted_networks("Bag()", "self.broadcast(Note(False)); sync(self); self.broadcast(Note(True))")
    later = [each for each in found if (1, True) in each or (2, True) in each]
    assert len(later) == 3
    assert all({(1, False), (2, False)} <= each for each in later)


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


@thin("small-exactly", "small-symmetry", "small-unbounded", "small-any-crashes", "small-native*")
@pytest.mark.parametrize(
    "mode", ["exactly", "symmetry", "unbounded", "any-crashes", "automatic", "native", "native-sweep"]
)
@pytest.mark.parametrize("seeds", [(102, 113, 117), (107, 119, 120)], ids=["small", "large"])
def test_verdicts_match_the_split_model(mode, seeds, tmp_path):
    counts = Counter()
    for seed in seeds:
        comparison = compare(generate(seed), seed, [mode], tmp_path, SplitCase)
        assert not comparison.failures, seed
        counts += comparison.counts
    assert_mostly_decided(counts, mode, 0.5)
