"""State counts, action coverage and the two-crash recovery bug of Viewstamped Replication."""

from __future__ import annotations

import pytest

from quorate.checker import Result, Verdict, check
from quorate.models.language import Protocol
from quorate.models.viewstamped.viewstamped import ViewstampedReplication
from quorate.models.viewstamped.viewstamped_stable_view import ViewstampedStableView
from quorate.models.viewstamped.viewstamped_transfer import ViewstampedTransfer

from .explored import check_size

PROTOCOLS = [ViewstampedReplication, ViewstampedTransfer, ViewstampedStableView]

STEPS = {
    "replicas.request",
    "replicas.announce",
    "replicas.timeout",
    "replicas.on_prepare",
    "replicas.on_prepare_ok",
    "replicas.on_commit",
    "replicas.on_start_view_change",
    "replicas.on_do_view_change",
    "replicas.on_start_view",
    "replicas.on_recovery",
    "replicas.on_recovery_response",
    "replicas.resend_view_change",
    "replicas.resend_recovery",
    "crash",
}


def state_counts(result: Result) -> tuple[int, int, int]:
    return result.distinct_states, result.generated_states, result.depth


@pytest.mark.slow
@pytest.mark.parametrize("protocol", PROTOCOLS)
def test_state_counts_match_the_recorded_size(protocol: type[Protocol]) -> None:
    result = check_size(protocol, "small", symmetry=False)
    assert result.verdict is Verdict.HOLDS
    assert state_counts(result) == protocol.size_named("small").figures
    assert not result.warnings


def test_every_action_is_covered() -> None:
    result = check(ViewstampedReplication(), exactly=True)
    assert result.verdict is Verdict.HOLDS
    assert {name for name, times in result.actions.items() if times} == STEPS


@pytest.mark.slow
def test_large_message_bound_prunes_only_views_and_operations() -> None:
    result = check(ViewstampedReplication(messages=20), exactly=True)
    assert result.verdict is Verdict.HOLDS
    assert set(result.cut) == {"views", "operations"}


@pytest.mark.slow
def test_two_crashes_break_the_protocol_of_the_paper() -> None:
    violation = check(
        ViewstampedReplication(messages=8, crashes=2), properties=["leader_completeness"], exactly=True
    ).violation
    assert violation
    assert violation.length == 17


@pytest.mark.slow
def test_two_crashes_are_safe_with_the_view_on_disk() -> None:
    result = check(ViewstampedStableView(messages=8, crashes=2), exactly=True)
    assert result.verdict is Verdict.HOLDS
    assert not result.warnings


def test_holds_with_a_duplicate() -> None:
    result = check(ViewstampedReplication(messages=6, crashes=0, duplicates=1), exactly=True)
    assert result.verdict is Verdict.HOLDS
    assert result.actions["replicas.on_start_view (duplicate)"]


def test_single_replica_decides_immediately() -> None:
    result = check(ViewstampedReplication(replicas=1, crashes=0), exactly=True)
    assert result.verdict is Verdict.HOLDS
    assert result.distinct_states == 2
