"""Action coverage, quorums and collision recovery of Fast Paxos."""

from __future__ import annotations

import pytest

from quorate.checker import Result, Verdict, check
from quorate.models.language import Invariants, ModelError, StepInvariants, invariant
from quorate.models.paxos.fast_paxos import FastPaxos


@pytest.fixture(scope="module")
def result() -> Result:
    return check(FastPaxos(acceptors=3), symmetry=True, exactly=True)


def test_holds_and_covers_every_action(result: Result) -> None:
    assert result.verdict is Verdict.HOLDS
    assert not [name for name, times in result.actions.items() if not times]
    assert not [warning for warning in result.warnings if "symmetry" not in warning]


def test_clients_acceptors_and_values_are_interchangeable(result: Result) -> None:
    assert result.symmetry == ("acceptors", "clients", "Value")


def test_default_fast_quorum_is_minimal() -> None:
    for acceptors in range(1, 12):
        quorum = FastPaxos(acceptors=acceptors).parameters["fast_quorum"]
        with pytest.raises(ModelError) as caught:
            FastPaxos(acceptors=acceptors, fast_quorum=quorum - 1)
        assert caught.value.code == "does-not-fit"


class UncheckedFastPaxos(FastPaxos):
    """Fast Paxos without the parameter constraint on quorum intersection."""

    def fast_quorums_meet(self) -> bool:
        return True


@pytest.mark.slow
def test_two_fast_quorums_and_a_classic_quorum_must_intersect() -> None:
    result = check(UncheckedFastPaxos(acceptors=3, fast_quorum=1), exactly=True)
    assert result.violation is not None
    assert (result.violation.name, result.violation.length) == ("quorums_intersect", 0)
    result = check(UncheckedFastPaxos(acceptors=3, fast_quorum=2), exactly=True)
    assert result.violation is not None
    assert (result.violation.name, result.violation.length) == ("fast_quorums_intersect", 0)
    shown = dict(result.violation.trace.why[0].bindings)
    one, two, three = [set(shown[name].strip("{}").split(", ")) for name in ("one", "two", "three")]
    assert one & two
    assert one & three
    assert not one & two & three


def test_classic_ballots_ignore_direct_client_proposals() -> None:
    result = check(FastPaxos(fast=0), symmetry=True, exactly=True)
    assert result.verdict is Verdict.HOLDS
    assert not result.actions["proposers.let_clients_choose"]
    assert not result.actions["acceptors.on_ask"]


def test_holds_when_all_ballots_are_fast() -> None:
    result = check(FastPaxos(fast=2), symmetry=True, exactly=True)
    assert result.verdict is Verdict.HOLDS
    assert result.actions["proposers.let_clients_choose"]


def test_holds_with_an_acceptor_crash() -> None:
    result = check(FastPaxos(acceptor_crashes=1, clients=1), symmetry=True, exactly=True)
    assert result.verdict is Verdict.HOLDS
    assert result.actions["crash"]


class CollisionRecovery(FastPaxos):
    """Goal: a third value is chosen after a collision."""

    invariants: Invariants = ()
    step_invariants: StepInvariants = ()

    @invariant
    def not_yet(self) -> bool:
        """Nothing is chosen in the second ballot that was not voted for in the first."""
        first = frozenset(vote.value for vote in self.votes() if vote.ballot == 0)
        return len(first) < 2 or all(v.value in first for v in self.votes() if v.ballot == 1 and self.is_chosen(v))


@pytest.mark.slow
def test_after_a_collision_any_value_may_win() -> None:
    result = check(CollisionRecovery(acceptors=3, values=3), symmetry=True, exactly=True)
    assert result.violation is not None
    # 14 steps to two different votes, and 8 to a choice in the second ballot
    assert result.violation.length == 22
