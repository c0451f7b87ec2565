"""State counts, action coverage and parameters of Raft."""

from __future__ import annotations

import pytest

from quorate.checker import Result, Verdict, check
from quorate.models.raft import Raft

from .goals import raft_commit_batch, steps_to

STEPS = {
    "servers.timeout",
    "servers.client_request",
    "servers.replicate",
    "servers.heartbeat",
    "servers.on_request_vote",
    "servers.on_vote",
    "servers.on_append_entries",
    "servers.on_append_reply",
}


@pytest.fixture(scope="module")
def result() -> Result:
    return check(Raft(), exactly=True, symmetry=True)


def test_holds_at_default_bounds(result: Result) -> None:
    assert result.verdict is Verdict.HOLDS
    assert not result.warnings


def test_state_counts_match_an_independent_explorer(result: Result) -> None:
    # The counts come from a separate C++ program with 64-bit states and symmetry over the three servers.
    assert (result.distinct_states, result.generated_states, result.depth) == (4166, 11636, 31)


def test_every_action_is_covered(result: Result) -> None:
    assert {name for name, times in result.actions.items() if times} == STEPS


def test_every_bound_is_hit(result: Result) -> None:
    assert set(result.cut) == {"terms", "entries", "requests", "messages"}


def test_single_server_leads_and_commits_immediately() -> None:
    result = check(Raft(servers=1, terms=1), exactly=True)
    assert result.verdict is Verdict.HOLDS
    assert result.distinct_states == 3
    unexercised = [warning.split()[0] for warning in result.warnings if warning.split()[0] not in STEPS]
    assert set(unexercised) == {
        "log_matching",
        "committed_prefix_agreement",
        "match_sound",
        "next_after_match",
        "match_monotonic",
        "confirmed_is_held",
    }


@pytest.mark.slow
def test_holds_with_a_crash_and_a_duplicate() -> None:
    result = check(Raft(servers=2, crashes=1, duplicates=1), symmetry=True, exactly=True)
    assert result.verdict is Verdict.HOLDS
    assert result.actions["crash"]
    assert result.actions["servers.on_append_entries (duplicate)"]


def test_holds_with_two_values() -> None:
    result = check(Raft(servers=2, entries=2, requests=2, values=2), symmetry=True, exactly=True)
    assert result.verdict is Verdict.HOLDS


@pytest.mark.slow
def test_a_batch_saves_messages() -> None:
    one, two = (raft_commit_batch(servers=2, terms=1, entries=2, requests=2, batch=size) for size in (1, 2))
    assert (steps_to(one), steps_to(two)) == (13, 10)


def test_a_batch_is_an_upper_bound() -> None:
    one, two = (check(Raft(servers=2, terms=1, entries=2, requests=2, batch=size), exactly=True) for size in (1, 2))
    assert one.verdict is two.verdict is Verdict.HOLDS
    assert two.actions["servers.replicate"] > one.actions["servers.replicate"]
