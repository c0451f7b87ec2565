"""State counts and action coverage of Multi-Paxos."""

from __future__ import annotations

import pytest

from quorate.checker import Result, Verdict, check
from quorate.models.language import Protocol
from quorate.models.paxos.multi_paxos import MultiPaxos
from quorate.models.paxos.multi_paxos_trimming import MultiPaxosTrimming

from .explored import check_size

STEPS = {
    "replicas.prepare",
    "replicas.propose",
    "replicas.on_prepare",
    "replicas.on_promise",
    "replicas.on_accept",
    "replicas.on_accepted",
    "replicas.on_commit",
    "replicas.resend_commit",
}
TRIMMING = {"replicas.trim", "replicas.on_trimmed", "replicas.on_fetch", "replicas.on_snapshot"}


def state_counts(result: Result) -> tuple[int, int, int]:
    return result.distinct_states, result.generated_states, result.depth


def taken(result: Result) -> set[str]:
    return {name for name, times in result.actions.items() if times}


@pytest.mark.slow
@pytest.mark.parametrize("protocol", [MultiPaxos, MultiPaxosTrimming])
def test_state_counts_match_the_recorded_size(protocol: type[Protocol]) -> None:
    result = check_size(protocol, "small", symmetry=False)
    assert result.verdict is Verdict.HOLDS
    assert state_counts(result) == protocol.size_named("small").figures
    assert not result.warnings


@pytest.mark.slow
def test_large_message_bound_prunes_nothing() -> None:
    result = check(MultiPaxos(ballots=3, messages=16), exactly=True)
    assert result.verdict is Verdict.HOLDS
    assert taken(result) == STEPS
    assert not result.cut


@pytest.mark.slow
def test_holds_with_a_crash_and_a_duplicate() -> None:
    result = check(MultiPaxos(crashes=1, duplicates=1, messages=8), exactly=True)
    assert result.verdict is Verdict.HOLDS
    assert result.actions["crash"]
    assert result.actions["replicas.on_accept (duplicate)"]


def test_trimming_actions_are_covered() -> None:
    assert taken(check(MultiPaxosTrimming(messages=8), exactly=True)) == STEPS | TRIMMING


def test_single_replica_decides_immediately() -> None:
    result = check(MultiPaxos(replicas=1, leaders=1, ballots=1, slots=2), exactly=True)
    assert result.verdict is Verdict.HOLDS
    assert taken(result) == {"replicas.prepare", "replicas.propose", "replicas.resend_commit"}
    assert result.distinct_states == 4


@pytest.mark.slow
def test_one_leader_owns_every_ballot() -> None:
    one, two = (check(MultiPaxos(leaders=leaders, messages=8), exactly=True) for leaders in (1, 2))
    assert one.verdict is two.verdict is Verdict.HOLDS
    assert one.distinct_states < two.distinct_states
