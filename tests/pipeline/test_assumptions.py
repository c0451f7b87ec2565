"""An inherited assumption cannot hide the bug in a candidate change."""

from __future__ import annotations

from typing import Annotated

import pytest

from quorate.checker import check, check_for
from quorate.checker.strategies.vacuity.assumptions import find_masking, list_baselines
from quorate.models.language import (
    Cluster,
    Crash,
    ModelError,
    Process,
    Protocol,
    Range,
    action,
    assume,
    cluster,
    durable,
    invariant,
    require,
    restart,
    volatile,
)
from quorate.models.raft import Term
from quorate.models.raft.lease import LeaseRaft, LeaseServer

from ..tiers import thin


class Holder(Process):
    promised: bool = durable(False)
    relied_on: bool = durable(False)

    @action
    def promise(self) -> None:
        self.promised = self.relied_on = True

    @action
    def expire(self) -> None:
        self.promised = False

    @action
    def release(self) -> None:
        self.relied_on = False


class Promises(Protocol):
    holders: Cluster[Holder] = cluster(1)
    crashes: int = 0
    faults = (Crash(times="crashes"),)

    @assume
    def expires_late(self) -> bool:
        return all(each.promised or not each.relied_on for each in self.holders)

    @invariant
    def is_kept(self) -> bool:
        return all(each.promised or not each.relied_on for each in self.holders)


class Forgets(Holder):
    promised: bool = volatile(False)


class PromisesOnce(Holder):
    def promise(self) -> None:
        require(not self.promised)
        super().promise()


def masked(protocol):
    baselines = list_baselines(type(protocol))
    return [(each.assumption, each.title) for baseline in baselines for each in find_masking(protocol, baseline)]


def test_only_a_newly_disabled_kind_of_step_is_reported():
    assert masked(Promises.with_process(Forgets)(crashes=1)) == [("expires_late", "crash")]
    assert masked(Promises.with_process(PromisesOnce)(crashes=1)) == []
    assert masked(Promises(crashes=1)) == []


def test_a_hidden_crash_makes_the_default_check_inconclusive(given_bounds):
    result = check_for(Promises.with_process(Forgets)())
    assert (result.verdict, "expires_late" in result.reason, "crash" in result.reason) == ("inconclusive", True, True)


Level = Annotated[int, Range(0, "levels")]


class Notes(Holder):
    @action
    def note(self, cells: frozenset[tuple[Level, Level, Level]]) -> None:  # 2 ** 27 values at levels=2
        require(len(cells) == 1)
        self.relied_on = False


class NotedPromises(Promises):
    holders: Cluster[Notes] = cluster(1)
    levels: int = 1


class NotesAndForgets(Notes):
    promised: bool = volatile(False)


class NotesAndPromisesOnce(Notes):
    def promise(self) -> None:
        require(not self.promised)
        super().promise()


@pytest.mark.parametrize(("holder", "verdict"), [(NotesAndForgets, "inconclusive"), (NotesAndPromisesOnce, "holds")])
def test_a_crash_is_tried_where_higher_ranges_have_too_many_arguments(given_bounds, holder, verdict):
    result = check_for(NotedPromises.with_process(holder)())
    assert result.verdict == verdict
    assert ("expires_late" in result.reason and "disables crash" in result.reason) == (verdict == "inconclusive")


def test_a_warning_says_that_no_comparison_was_possible(given_bounds, monkeypatch):
    def refuse(*_):
        raise ModelError("input-limit", "too many values")

    monkeypatch.setattr("quorate.checker.pipeline.reviews.assumptions.find_masking", refuse)
    result = check_for(Promises.with_process(Forgets)())
    assert "uncompared-assumption:Promises" in [warning.name for warning in result.warnings]


class ForgottenPromises(Promises):
    holders: Cluster[Forgets] = cluster(1)


class Grandchild(ForgottenPromises):
    pass


class SinglePromises(Promises):
    holders: Cluster[PromisesOnce] = cluster(1)


class StatedAgain(ForgottenPromises):
    def expires_late(self) -> bool:
        return super().expires_late()


@pytest.mark.parametrize(
    ("model", "expected"),
    [
        (ForgottenPromises, ["expires_late:crash"]),
        (Grandchild, ["expires_late:crash"]),
        (SinglePromises, []),
        (StatedAgain, []),
    ],
)
def test_a_subclass_of_an_own_protocol_gets_a_warning(given_bounds, model, expected):
    result = check_for(model())
    assert result.verdict == "holds"
    found = [warning.name for warning in result.warnings if "assumption" in warning.code]
    assert found == [f"masking-assumption:{subject}" for subject in expected]


class ForgetsLeader(LeaseServer):
    leaders_heard: frozenset[Term] = volatile(frozenset())


class WaitsAfterRestart(ForgetsLeader):
    @restart
    def wait(self) -> None:
        self.leaders_heard = frozenset({self.term})


class ClearsOnRestart(LeaseServer):
    @restart
    def forget(self) -> None:
        self.leaders_heard = frozenset()


@thin(sample=1)
@pytest.mark.parametrize(
    ("server", "verdict"), [(ForgetsLeader, "violated"), (ClearsOnRestart, "violated"), (WaitsAfterRestart, "holds")]
)
def test_a_vote_after_a_restart_breaks_the_lease(server, verdict):
    protocol = LeaseRaft.with_process(server)(servers=3, crashes=1, messages=2)
    assert check(protocol, properties=["lease_excludes_others"], symmetry=True, exactly=True).verdict == verdict


class ExpiresOnRestart(ClearsOnRestart):
    def forget(self) -> None:
        super().forget()
        self.heard_in_real_time = frozenset()


def test_the_lease_assumption_is_caught_disabling_a_crash():
    assert masked(LeaseRaft.with_process(ExpiresOnRestart)(crashes=1, messages=3)) == [("leases_end_first", "crash")]
