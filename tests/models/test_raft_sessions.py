"""Raft with client sessions."""

from __future__ import annotations

from quorate.checker import Verdict, check
from quorate.models.raft.sessions import SessionRaft

from .goals import raft_retry, steps_to


def test_holds_and_covers_every_action() -> None:
    result = check(SessionRaft(), exactly=True)
    assert result.verdict is Verdict.HOLDS
    assert not result.warnings


def test_no_request_is_skipped_without_retries() -> None:
    assert steps_to(raft_retry(servers=3, messages=2, requests=1)) is None


def test_holds_with_a_crash() -> None:
    result = check(SessionRaft(crashes=1), symmetry=True, exactly=True)
    assert result.verdict is Verdict.HOLDS
    assert result.actions["crash"]
