"""State counts, action coverage and parameters of Paxos."""

from __future__ import annotations

import pytest

from quorate.checker import Result, Verdict, check
from quorate.models.language import Bag, Cluster, Network, cluster, rank, require
from quorate.models.mutants.paxos_learners import CountsAcrossBallots, CountsEachAccepted
from quorate.models.mutants.paxos_proposers import AdoptsGreatest, CountsEachPromise, CountsOldPromises
from quorate.models.paxos import Acceptor, Ballot, Paxos, Proposer, Value, Vote
from quorate.models.paxos.paxos_sets import PaxosSets

from ..tiers import thin

STEPS = {
    "proposers.prepare",
    "proposers.on_promise",
    "acceptors.on_prepare",
    "acceptors.on_accept",
    "learners.on_accepted",
}


class SilentAcceptor(Acceptor):
    """An acceptor that does not notify learners."""

    def cast_vote(self, ballot: Ballot, value: Value) -> None:
        self.vote = Vote(ballot, value)
        self.cast |= {Vote(ballot, value)}


class FixedValueProposer(Proposer):
    """A proposer with a fixed value that keeps its phase 1 state."""

    def prepare(self, ballot: Ballot, value: Value) -> None:
        require(value == Value.nth(rank(self.id)) and ballot > self.ballot)
        self.promises = frozenset()
        self.newest = -1
        super().prepare(ballot, value)

    def forget_promises(self) -> None:
        pass


class IndependentPaxos(Paxos):
    """Paxos as in the independent explorer: fixed values, no learning, and delivery consumes messages."""

    proposers: Cluster[FixedValueProposer] = cluster(2)
    acceptors: Cluster[SilentAcceptor] = cluster(3)
    network: Network = Bag(copies=1)


@pytest.mark.slow
@pytest.mark.parametrize(("ballots", "states", "depth"), [(2, 4761, 19), (3, 328_509, 28)])
def test_state_counts_match_an_independent_explorer(ballots: int, states: int, depth: int) -> None:
    # The counts come from a separate C++ program, without symmetry reduction.
    result = check(IndependentPaxos(ballots=ballots), exactly=True)
    assert (result.exhaustive, result.violations, result.distinct_states, result.depth) == (True, (), states, depth)
    assert result.verdict is Verdict.INCONCLUSIVE  # no learner ever decides


@pytest.fixture(scope="module")
def result() -> Result:
    return check(Paxos(), exactly=True, symmetry=True)


def test_holds_at_default_bounds(result: Result) -> None:
    assert result.verdict is Verdict.HOLDS
    assert (result.distinct_states, result.generated_states, result.depth) == (4405, 28575, 21)
    assert not result.cut


def test_every_action_is_covered(result: Result) -> None:
    assert {name for name, times in result.actions.items() if times} == STEPS


def test_symmetry_excludes_proposers(result: Result) -> None:
    assert result.symmetry == ("acceptors", "Value")
    assert len(result.warnings) == 1


def test_symmetry_reduces_states_with_one_ballot() -> None:
    plain, merged = (check(Paxos(ballots=1), symmetry=on, exactly=True) for on in (False, True))
    assert plain.verdict is merged.verdict is Verdict.HOLDS
    assert merged.distinct_states < plain.distinct_states


def test_recovery_properties_are_vacuous_with_one_ballot() -> None:
    vacuous = [warning.split()[0] for warning in check(Paxos(ballots=1), exactly=True).warnings]
    assert vacuous == ["proposals_safe", "votes_safe", "quorums_intersect"]


@pytest.mark.slow
def test_holds_when_every_role_can_crash() -> None:
    result = check(
        Paxos(ballots=1, values=1, proposer_crashes=1, acceptor_crashes=1, learner_crashes=1),
        symmetry=True,
        exactly=True,
    )
    assert result.verdict is Verdict.HOLDS
    assert result.actions["crash"]


def test_holds_with_two_learners() -> None:
    result = check(Paxos(ballots=1, learners=2), symmetry=True, exactly=True)
    assert result.verdict is Verdict.HOLDS


@thin(sample=1)
@pytest.mark.parametrize("acceptors", [1, 2, 4])
def test_holds_with_other_acceptor_counts(acceptors: int) -> None:
    assert check(Paxos(acceptors=acceptors), symmetry=True, exactly=True).verdict is Verdict.HOLDS


class BoundedDuplicatesPaxos(Paxos):
    """`CountsEachPromise` on a network with at most `duplicates` redeliveries."""

    proposers: Cluster[CountsEachPromise] = cluster(2)
    duplicates: int = 1
    network: Network = Bag(copies=1, duplicates="duplicates")


@pytest.mark.slow
@pytest.mark.parametrize(("duplicates", "steps"), [(1, 13), (2, 12)])
def test_double_counted_promise_depth_depends_on_duplicates(duplicates: int, steps: int) -> None:
    result = check(BoundedDuplicatesPaxos(duplicates=duplicates), properties=["agreement"], symmetry=True, exactly=True)
    assert result.violation is not None
    assert result.violation.length == steps


class ConsumingPaxos(Paxos):
    """`CountsOldPromises` on a network where delivery consumes messages."""

    proposers: Cluster[CountsOldPromises] = cluster(2)
    network: Network = Bag(copies=1)


class StaleProposer(CountsOldPromises):
    """`CountsOldPromises` with a fixed value for each proposer."""

    def prepare(self, ballot: Ballot, value: Value) -> None:
        require(value == Value.nth(rank(self.id)))
        super().prepare(ballot, value)


@pytest.mark.slow
@pytest.mark.parametrize(("candidate", "steps"), [(ConsumingPaxos, 14), (Paxos.with_process(StaleProposer), 15)])
def test_stale_promise_depth_depends_on_network_and_clients(candidate: type[Paxos], steps: int) -> None:
    result = check(candidate(ballots=3), properties=["agreement"], symmetry=True, exactly=True)
    assert result.violation is not None
    assert result.violation.length == steps


def test_naming_a_value_disables_value_symmetry() -> None:
    assert check(Paxos.with_process(AdoptsGreatest)(ballots=1), symmetry=True, exactly=True).symmetry == ("acceptors",)


@pytest.mark.slow
def test_learner_bugs_do_not_violate_agreement() -> None:
    for learner in (CountsEachAccepted, CountsAcrossBallots):
        candidate = Paxos.with_process(learner)(ballots=2)
        assert check(candidate, properties=["agreement"], symmetry=True, exactly=True).verdict is Verdict.HOLDS


def test_a_proposal_of_the_message_sets_waits_for_its_quorum() -> None:
    result = check(PaxosSets(acceptors=2, ballots=1), exactly=True)
    assert result.verdict is Verdict.HOLDS
    assert result.depth == 7  # six steps
