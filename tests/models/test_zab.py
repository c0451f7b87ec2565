"""State counts, action coverage and parameters of Zab."""

from __future__ import annotations

import pytest

from quorate.checker import Verdict, check
from quorate.models.mutants import MUTANTS
from quorate.models.zab import Zab

from .explored import check_size

STEPS = {
    "servers.lead",
    "servers.time_out",
    "servers.request",
    "servers.on_elected",
    "servers.on_closed",
    "servers.on_c_epoch",
    "servers.on_new_epoch",
    "servers.on_ack_epoch",
    "servers.on_new_leader",
    "servers.on_ack_leader",
    "servers.on_commit_leader",
    "servers.on_propose",
    "servers.on_ack",
    "servers.on_commit",
    "crash",
}


@pytest.mark.slow
def test_every_action_is_covered() -> None:
    result = check_size(Zab, "small", symmetry=True)
    assert {name for name, times in result.actions.items() if times} == STEPS


@pytest.mark.slow
def test_every_bound_is_hit_and_no_other() -> None:
    result = check_size(Zab, "small", symmetry=True)
    assert set(result.cut) == {"epochs", "transactions", "timeouts"}


@pytest.mark.slow
def test_connections_stay_open_without_crashes_or_timeouts() -> None:
    result = check(Zab(epochs=3, transactions=2), symmetry=True, exactly=True)
    assert result.verdict is Verdict.HOLDS
    assert set(result.cut) == {"transactions", "timeouts"}
    assert not result.actions["servers.on_closed"]


def test_holds_with_two_servers() -> None:
    result = check(Zab(servers=2, epochs=3, transactions=2, crashes=1, timeouts=1), symmetry=True, exactly=True)
    assert result.verdict is Verdict.HOLDS
    assert {name for name, times in result.actions.items() if times} == STEPS


@pytest.mark.slow
def test_holds_with_four_servers() -> None:
    result = check(Zab(servers=4, timeouts=1), symmetry=True, exactly=True)
    assert result.verdict is Verdict.HOLDS


@pytest.mark.slow
def test_election_by_zxid_is_safe_with_one_transaction() -> None:
    mutant = MUTANTS["zab-coarse-elects-by-zxid"]
    result = check(mutant.protocol(**{**mutant.parameters, "transactions": 1}), symmetry=True, exactly=True)
    assert result.verdict is Verdict.HOLDS


@pytest.mark.slow
def test_two_promises_of_an_epoch_lose_no_data() -> None:
    mutant = MUTANTS["zab-promises-twice"]
    data = ["leader_completeness", "prefix_consistency", "committed_is_durable"]
    result = check(mutant.protocol(epochs=2, timeouts=2), properties=data, symmetry=True, exactly=True)
    assert result.verdict is Verdict.HOLDS
