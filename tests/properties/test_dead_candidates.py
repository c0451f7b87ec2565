"""A model that never elects a leader or decides anything is inconclusive."""

import pytest

from quorate.checker import Verdict, check
from quorate.models.language import Protocol, action, invariant, require, shared, vacuous_unless
from quorate.models.paxos import multi_paxos, paxos
from quorate.models.raft import Raft, Server
from quorate.models.registers import abd, chain
from quorate.models.two_phase_commit import TwoPhaseCommit
from quorate.models.two_phase_sites import Site, TwoPhaseSites
from quorate.models.viewstamped import viewstamped
from quorate.models.zab import zab

from ..tiers import thin


class NeverLeads(Server):
    def count_votes(self) -> None:
        pass


class NeverCommits(Server):
    def advance_commit(self) -> None:
        pass


class NoHeartbeats(Server):
    def heartbeat(self, to) -> None:
        require(False)


class NeverLearns(paxos.Learner):
    def on_accepted(self, m, sender) -> None:
        pass


class NeverDecides(multi_paxos.Replica):
    def on_accepted(self, m, sender) -> None:
        pass


class IgnoresBackups(viewstamped.Replica):
    def on_prepare_ok(self, m, sender) -> None:
        pass


class NeverEstablishes(zab.Server):
    def on_ack_leader(self, m, sender) -> None:
        pass


class NeverStores(abd.Server):
    def on_store(self, m, sender) -> None:
        pass


class NeverUpdates(chain.Server):
    def on_update(self, m) -> None:
        pass


class IgnoresPrepared(Site):
    def on_prepared(self, m, sender) -> None:
        pass


class OnlyAborts(TwoPhaseCommit):
    def commit(self) -> None:
        require(False)


def verdict(protocol, **options):
    result = check(protocol, engine="reference", exactly=True, **options)
    assert result.exhaustive
    return result.verdict


@thin(sample=5)
@pytest.mark.parametrize(
    "protocol",
    [
        Raft.with_process(NeverLeads)(servers=2, terms=1, requests=0),
        Raft.with_process(NeverCommits)(servers=2, terms=1),
        paxos.Paxos.with_process(NeverLearns)(proposers=1, acceptors=1, ballots=1),
        multi_paxos.MultiPaxos.with_process(NeverDecides)(replicas=2, leaders=1, ballots=1),
        viewstamped.ViewstampedReplication.with_process(IgnoresBackups)(views=0, crashes=0),
        zab.Zab.with_process(NeverEstablishes)(servers=2),
        abd.ABD.with_process(NeverStores)(clients=1, servers=1),
        chain.Chain.with_process(NeverUpdates)(clients=1, servers=2, failures=0),
        TwoPhaseSites.with_process(IgnoresPrepared)(sites=2),
        OnlyAborts(managers=2),
    ],
    ids=lambda protocol: type(protocol).__name__,
)
def test_dead_candidate_is_inconclusive(protocol):
    assert verdict(protocol) is Verdict.INCONCLUSIVE


def test_selecting_a_property_does_not_hide_a_dead_candidate():
    assert verdict(Raft.with_process(NeverLeads)(servers=2, terms=1), properties=["vote_once"]) is Verdict.INCONCLUSIVE


@pytest.mark.parametrize("model", [Raft, Raft.with_process(NoHeartbeats)])
def test_bounds_too_small_for_a_commit_keep_the_verdict(model):
    assert verdict(model(servers=2, terms=1, requests=0)) is Verdict.HOLDS


def test_candidate_that_only_disables_an_optional_step_holds():
    assert verdict(Raft.with_process(NoHeartbeats)(servers=2, terms=1)) is Verdict.HOLDS


def has_decided(p: Standalone) -> bool:
    return p.decided


class Standalone(Protocol):
    can_decide: bool = True
    proposed: bool = shared(False)
    decided: bool = shared(False)

    @action
    def step(self) -> None:
        self.decided = self.proposed and self.can_decide
        self.proposed = True

    @invariant
    @vacuous_unless(has_decided, required=True)
    def validity(self) -> bool:
        return self.proposed or not self.decided

    @invariant
    def enabled(self) -> bool:
        return self.can_decide or not self.decided


def test_required_witness_applies_to_a_model_without_a_baseline():
    assert verdict(Standalone()) is Verdict.HOLDS
    assert verdict(Standalone(can_decide=False)) is Verdict.INCONCLUSIVE
