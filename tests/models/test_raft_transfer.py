"""Raft with leadership transfer."""

from __future__ import annotations

import pytest

from quorate.checker import Verdict, check
from quorate.models.raft.steady_transfer import SteadyTransferRaft
from quorate.models.raft.transfer import TransferRaft


@pytest.mark.slow
def test_holds_and_covers_every_action() -> None:
    result = check(TransferRaft(), exactly=True)
    assert result.verdict is Verdict.HOLDS
    assert not result.warnings


def test_transfer_cannot_complete_within_one_term() -> None:
    result = check(SteadyTransferRaft(), exactly=True)
    assert result.verdict is Verdict.HOLDS
    assert {warning.split()[0] for warning in result.warnings} == {
        "servers.on_timeout_now",
        "servers.on_request_vote_now",
    }
