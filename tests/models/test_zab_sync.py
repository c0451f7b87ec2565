"""State counts and synchronisation modes of Zab as implemented in ZooKeeper."""

from __future__ import annotations

import pytest

from quorate.checker import Verdict, check
from quorate.checker.semantics import Kind, Step
from quorate.invariants import epoch_begun_with_history
from quorate.models.language import action
from quorate.models.zab import Peer, Value, ZabCoarse
from quorate.models.zab.sync import ZabSync

from .explored import check_size
from .goals import zab_sync_diff
from .scripts import Script


@pytest.mark.slow
def test_every_step_but_failures_is_taken() -> None:
    result = check(ZabSync(), exactly=True, engine="reference")
    assert result.verdict is Verdict.HOLDS
    assert {name for name, times in result.actions.items() if not times} == {"crash", "time_out", "lose_leader"}


@pytest.mark.slow
def test_state_counts_match_under_symmetry() -> None:
    result = check_size(ZabSync, "small", symmetry=True)
    assert result.verdict is Verdict.HOLDS
    assert not result.warnings
    assert (result.distinct_states, result.generated_states, result.depth) == ZabSync.size_named("small").symmetric


@pytest.mark.slow
def test_follower_behind_the_cache_never_receives_a_diff() -> None:
    kept = zab_sync_diff(epochs=2, transactions=2, timeouts=1, remembered=1)
    assert check(kept, symmetry=True, exactly=True).verdict is Verdict.HOLDS


class Run(Script):
    def step(self, name: str, *ranks: int | set[int]) -> None:
        """Take an action of the protocol, whose arguments are servers or sets of them."""
        peers = self.view().domain(Peer)
        arguments = [frozenset(peers[i] for i in each) if isinstance(each, set) else peers[each] for each in ranks]
        if name == "request":
            arguments.append(self.view().domain(Value)[0])
        self._take(Step(Kind.ACTION, name, None, tuple(arguments)))


def join_second_epoch(model: type[ZabCoarse]) -> Run:
    """Let server 1 join epoch 2 of leader 0 with a transaction that only these two of five servers have."""
    run = Run(model(servers=5, epochs=4, crashes=2, timeouts=3))
    run.step("elect", 0, {0, 1, 2})
    for follower in 1, 2:
        run.step("on_new_leader", follower)
        run.step("on_ack_leader", 0, follower)
    run.step("on_commit_leader", 1)
    run.step("request", 0)
    run.step("on_propose", 1)
    run.step("crash", 0)
    run.step("lose_leader", 1)
    run.step("lose_leader", 2)
    run.step("elect", 0, {0, 1, 3})
    run.step("on_new_leader", 1)
    return run


@pytest.mark.parametrize(("model", "truncation"), [(ZabSync, "on_sync"), (ZabCoarse, "on_new_leader")])
def test_later_leader_may_truncate_the_history_of_an_abandoned_epoch(model: type[ZabCoarse], truncation: str) -> None:
    run = join_second_epoch(model)
    run.step("time_out", 3)
    run.step("elect", 2, {2, 3, 4})
    run.step("time_out", 2)
    run.step("time_out", 1)
    run.step("lose_leader", 3)
    run.step("elect", 2, {1, 2, 3})
    run.step(truncation, 1)
    assert run.view().histories()[1] == (2 if model is ZabSync else 4, ())
    assert epoch_begun_with_history(run.view()) == (model is ZabCoarse)
    assert run.broken() == []


class Forgets(ZabSync):
    @action
    def forget(self, j: Peer) -> None:
        self.disk |= {j: ()}

    @action
    def promise(self, j: Peer) -> None:
        self.accepted_epoch |= {j: self.accepted_epoch[j] + 1}


def test_history_is_required_without_a_later_promise() -> None:
    run = join_second_epoch(Forgets)
    run.step("forget", 1)
    assert "epoch_begun_with_history" in run.broken()


def test_history_of_an_established_epoch_is_required_after_a_later_promise() -> None:
    run = join_second_epoch(Forgets)
    for name in "on_sync", "write", "on_new_leader":
        run.step(name, 3)
    run.step("on_ack_leader", 0, 1)
    run.step("on_ack_leader", 0, 3)
    run.step("promise", 1)
    assert run.broken() == []
    run.step("forget", 1)
    assert "epoch_begun_with_history" in run.broken()
