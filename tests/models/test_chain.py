"""State counts and failure repair of chain replication."""

from __future__ import annotations

import pytest

from quorate.checker import Verdict, check
from quorate.models.registers.chain import Chain

from .explored import check_size

REPAIRS = {
    "servers.on_become_head",
    "servers.on_become_tail",
    "servers.on_follow",
    "masters.on_received",
    "servers.on_precede",
}


@pytest.mark.slow
def test_state_counts_match_the_recorded_size() -> None:
    result = check_size(Chain, "small", symmetry=False)
    assert result.verdict is Verdict.HOLDS
    assert not result.warnings
    assert set(result.cut) == {"operations", "failures"}
    assert (result.distinct_states, result.generated_states, result.depth) == Chain.size_named("small").figures


def test_every_repair_action_is_covered() -> None:
    result = check(Chain(), exactly=True)
    assert result.verdict is Verdict.HOLDS
    assert [warning.name for warning in result.warnings] == ["unexercised-history:overlap"]
    assert {name for name, times in result.actions.items() if times} > REPAIRS


def test_without_failures_nothing_is_repaired() -> None:
    result = check(Chain(failures=0), exactly=True)
    assert result.verdict is Verdict.HOLDS
    assert not REPAIRS & {name for name, times in result.actions.items() if times}


@pytest.mark.slow
def test_two_servers_need_only_head_and_tail_repairs() -> None:
    result = check(Chain(servers=2, operations=2), exactly=True)
    assert result.verdict is Verdict.HOLDS
    assert REPAIRS & {name for name, times in result.actions.items() if times} == {
        "servers.on_become_head",
        "servers.on_become_tail",
    }


@pytest.mark.slow
def test_two_neighbours_of_four_may_fail() -> None:
    assert check(Chain(servers=4, failures=2), exactly=True).verdict is Verdict.HOLDS


@pytest.mark.slow
def test_one_server_is_head_and_tail() -> None:
    result = check(Chain(servers=1, operations=2), exactly=True)
    assert result.verdict is Verdict.HOLDS
    assert not result.actions["servers.on_forward"]
