"""Raft with reads outside the log: ReadIndex and leases."""

from __future__ import annotations

import pytest

from quorate.checker import Verdict, check
from quorate.models.language import Invariants, Protocol, StepInvariants, invariant
from quorate.models.raft.lease import LeaseRaft
from quorate.models.raft.reads import ReadIndexRaft

from .goals import raft_read_index, steps_to


@pytest.mark.parametrize("protocol", [ReadIndexRaft, LeaseRaft])
def test_holds_and_covers_every_action(protocol: type[Protocol]) -> None:
    result = check(protocol(), exactly=True)
    assert result.verdict is Verdict.HOLDS
    assert not result.warnings
    assert "reads" in result.cut


def test_a_read_of_one_server_takes_no_round_of_heartbeats() -> None:
    assert steps_to(raft_read_index(servers=1, terms=1)) == 3


def test_no_read_before_an_entry_of_the_term_is_committed() -> None:
    assert steps_to(raft_read_index(servers=3, terms=2, messages=3, requests=0)) is None


class TwoLeases(LeaseRaft):
    """Goal: two servers lead under a lease at a time."""

    invariants: Invariants = ()
    step_invariants: StepInvariants = ()

    @invariant
    def not_yet(self) -> bool:
        """At most one leader has a lease."""
        return sum(server.leads() and server.is_quorum(server.lease | {server.id}) for server in self.servers) < 2


class TwoLeasesByDrift(TwoLeases):
    """The same without the assumption about clocks."""

    def leases_end_first(self) -> bool:
        return True


@pytest.mark.slow
def test_clock_assumption_prevents_overlapping_leases() -> None:
    assert steps_to(TwoLeases(servers=3, messages=2)) is None
    assert steps_to(TwoLeasesByDrift(servers=3, messages=2)) is not None
