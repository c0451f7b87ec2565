"""An inherited assumption cannot hide the bug in a candidate change."""

from __future__ import annotations

import pytest

from quorate.checker import check, check_for
from quorate.checker.strategies.vacuity.assumptions import find_masking
from quorate.models.language import (
    Cluster,
    Crash,
    Process,
    Protocol,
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
    return [(each.assumption, each.title) for each in find_masking(protocol)]


def test_only_a_newly_disabled_kind_of_step_is_reported():
    assert masked(Promises.with_process(Forgets)(crashes=1)) == [("expires_late", "crash")]
    assert masked(Promises.with_process(PromisesOnce)(crashes=1)) == []
    assert masked(Promises(crashes=1)) == []


def test_a_hidden_crash_makes_the_default_check_inconclusive(given_bounds):
    result = check_for(Promises.with_process(Forgets)())
    assert (result.verdict, "expires_late" in result.reason, "crash" in result.reason) == ("inconclusive", True, True)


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


def test_only_a_forgetful_lease_server_gets_another_field():
    assert set(ForgetsLeader._declared) - set(ClearsOnRestart._declared) == {"heard_in_real_time"}
    assert list(ClearsOnRestart._declared) == list(LeaseServer._declared)


@thin(sample=1)
@pytest.mark.parametrize(("server", "verdict"), [(ForgetsLeader, "violated"), (WaitsAfterRestart, "holds")])
def test_a_vote_after_a_restart_breaks_the_lease(server, verdict):
    protocol = LeaseRaft.with_process(server)(servers=3, crashes=1, messages=2)
    assert check(protocol, properties=["lease_excludes_others"], symmetry=True).verdict == verdict


def test_the_lease_assumption_is_caught_disabling_a_crash():
    assert masked(LeaseRaft.with_process(ClearsOnRestart)(crashes=1, messages=3)) == [("leases_end_first", "crash")]
