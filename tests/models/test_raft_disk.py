"""Raft that writes to disk in parallel with replication."""

from __future__ import annotations

from quorate.checker import Verdict, check
from quorate.invariants.logs import committed_log_append_only
from quorate.models.language import StepInvariants
from quorate.models.raft.disk import DiskRaft


def test_holds_and_covers_every_action() -> None:
    result = check(DiskRaft(), exactly=True)
    assert result.verdict is Verdict.HOLDS
    assert not result.warnings
    assert result.actions["servers.flush"]


def test_holds_with_three_servers() -> None:
    assert check(DiskRaft(servers=3), symmetry=True, exactly=True).verdict is Verdict.HOLDS


class KeepsWhatItCommitted(DiskRaft):
    """DiskRaft with the stronger property that a server's committed entries survive its crash."""

    step_invariants: StepInvariants = (committed_log_append_only,)


def test_leader_can_lose_an_unflushed_committed_entry() -> None:
    result = check(KeepsWhatItCommitted(servers=3, terms=1, messages=3), symmetry=True, exactly=True)
    assert result.violation
    assert result.violation.name == "committed_log_append_only"
    assert "crash" in str(result.violation.trace.moments[-1].step)


def test_two_servers_commit_only_flushed_entries() -> None:
    assert check(KeepsWhatItCommitted(servers=2), exactly=True).verdict is Verdict.HOLDS
