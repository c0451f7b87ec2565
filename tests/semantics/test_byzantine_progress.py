"""Forged messages never help a recovery goal or fairness."""

from __future__ import annotations

import pytest

from quorate.checker import check
from quorate.checker.core import Verdict
from quorate.models.language import (
    Cluster,
    Crash,
    Fairness,
    MessageSet,
    Partition,
    Process,
    Protocol,
    WeakFairness,
    action,
    cluster,
    durable,
    from_client,
    heard,
    recovery_goal,
    require,
    retransmission,
    sync,
)

from ..support.byzantine_progress import Army, Order, Vote, Voter, Voting


class Resending(Voter):
    @retransmission
    def resend(self) -> None:
        require(self.voted)
        self.send(self.id, Vote())


def verdict(protocol, name):
    return check(protocol, properties=[name], exactly=True, engine="reference", threads=1).properties[name]


@pytest.mark.parametrize("name", ["decides", "terminates"])
def test_a_quorum_cannot_count_on_a_faulty_process(name):
    assert verdict(Voting(quorum=1), name) is Verdict.HOLDS
    assert verdict(Voting(quorum=2), name) is Verdict.VIOLATED


def test_a_stuck_trace_names_the_silent_process():
    result = check(Voting(quorum=2), properties=["decides"], exactly=True, engine="reference", threads=1)
    assert "the faulty voters[0] stays silent" in str(result.violations[0].trace.why)


def test_lost_votes_must_be_sent_again():
    assert verdict(Voting(), "decides_after_loss") is Verdict.VIOLATED
    assert verdict(Voting.with_process(Resending)(), "decides_after_loss") is Verdict.HOLDS


def test_a_forwarded_certificate_includes_faulty_signatures():
    assert verdict(Voting(voters=3, quorum=3), "spreads") is Verdict.VIOLATED
    assert verdict(Voting(voters=3, quorum=3), "spreads_by_certificate") is Verdict.HOLDS


def test_fairness_does_not_reach_across_a_partition():
    class Split(Voting):
        faults = (Partition(),)

    class Healing(Split):
        fairness = (*Voting.fairness, WeakFairness("heal"))

    assert verdict(Split(quorum=2), "terminates") is Verdict.VIOLATED
    assert verdict(Healing(quorum=2), "terminates") is Verdict.HOLDS


class Interrupted(Voter):
    def vote(self) -> None:
        require(not self.voted)
        self.voted = True
        sync(self)
        sync(self)
        self.send(self.id, Vote())


def test_an_interrupted_step_leads_to_a_start_state():
    class Crashing(Voting):
        faults = (Crash(),)

    assert verdict(Crashing(quorum=2), "decides") is Verdict.HOLDS
    assert verdict(Crashing.with_process(Interrupted)(quorum=2), "decides") is Verdict.VIOLATED


def test_forged_deliveries_can_starve_a_handler_unless_it_is_fair_per_sender():
    class PerHandler(Army):
        fairness: Fairness = (WeakFairness("generals"), WeakFairness("soldiers"))

    class PerSender(Army):
        fairness: Fairness = (WeakFairness("generals"), WeakFairness("soldiers", per="sender"))

    assert verdict(PerHandler(), "obeys") is Verdict.VIOLATED
    assert verdict(PerSender(), "obeys") is Verdict.HOLDS


class Listener(Process):
    obeyed: bool = durable(False)

    @action
    def obey(self) -> None:
        require(len(heard(self, Order(True))) >= 1)
        self.obeyed = not self.obeyed


class Caller(Process):
    @action
    @from_client
    def order(self) -> None:
        self.broadcast(Order(True), to=Listener)


class Relay(Protocol):
    callers: Cluster[Caller] = cluster(1)
    listeners: Cluster[Listener] = cluster(1)
    network = MessageSet()

    @recovery_goal(probe=True)
    def accepts(self) -> bool:
        return True


def test_a_request_is_accepted_by_the_step_that_hears_it():
    assert verdict(Relay(), "accepts") is Verdict.HOLDS
