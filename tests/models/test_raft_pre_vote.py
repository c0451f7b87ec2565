"""Raft with pre-vote, CheckQuorum, and both."""

from __future__ import annotations

import pytest

from quorate.checker import Verdict, check
from quorate.models.language import Protocol
from quorate.models.raft.check_quorum import CheckQuorumRaft
from quorate.models.raft.pre_vote import PreVoteRaft
from quorate.models.raft.steady import SteadyRaft

from .goals import raft_pre_vote_begins_term, steps_to


@pytest.mark.slow
@pytest.mark.parametrize("protocol", [PreVoteRaft, CheckQuorumRaft, SteadyRaft])
def test_holds_and_covers_every_action(protocol: type[Protocol]) -> None:
    result = check(protocol(), exactly=True)
    assert result.verdict is Verdict.HOLDS
    assert not result.warnings


def test_term_does_not_advance_without_room_for_vote_requests() -> None:
    # Two pre-vote requests fill the network, leaving no capacity for the vote requests.
    assert steps_to(raft_pre_vote_begins_term(servers=3, messages=2)) is None


def test_holds_with_a_crash() -> None:
    result = check(SteadyRaft(crashes=1), exactly=True)
    assert result.verdict is Verdict.HOLDS
    assert result.actions["crash"]
