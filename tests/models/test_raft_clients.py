"""Linearizability of Raft client histories."""

from __future__ import annotations

import pytest

from quorate.checker import Verdict, check
from quorate.models.mutants import MUTANTS
from quorate.models.raft.clients import ClientsRaft


@pytest.mark.slow
def test_every_action_is_covered() -> None:
    result = check(ClientsRaft(), exactly=True)
    assert result.verdict is Verdict.HOLDS
    assert (result.distinct_states, result.generated_states, result.depth) == (1653, 3971, 24)
    assert not [warning for warning in result.warnings if warning.startswith((*result.actions, "linearizable"))]


def test_single_server_answers_reads_immediately() -> None:
    result = check(
        ClientsRaft(servers=1, reads=2, requests=2, entries=2), properties=["linearizable_log"], exactly=True
    )
    assert result.verdict is Verdict.HOLDS
    assert result.actions["servers.read"]
    assert not [warning for warning in result.warnings if "linearizable" in warning]


def test_stale_read_misses_a_completed_append() -> None:
    mutant = MUTANTS["raft-clients-of-an-old-leader"]
    result = check(mutant.instance(), properties=["linearizable_log"], exactly=True)
    assert result.violation
    state = result.violation.trace.moments[-1].state
    assert state is not None
    past = result.violation.trace.system.new_view().load(state)
    assert isinstance(past, ClientsRaft)
    append, read = past.past
    assert append.ended is not None
    assert append.ended < read.begun
    assert append.value not in read.seen
