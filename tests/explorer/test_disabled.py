"""Explanations of disabled steps."""

from __future__ import annotations

from typing import Any

import pytest

from quorate.checker.semantics import System
from quorate.checker.workflows.explorer import walks as listing
from quorate.checker.workflows.explorer.disabled import list_disabled_steps
from quorate.checker.workflows.explorer.walks import StepIndices, WalkNavigator
from quorate.models.raft import Raft

from .toys import TWICE, Game, Nap, build_walk


def index_disabled(walks: WalkNavigator, numbers: StepIndices) -> dict[str, dict[str, Any]]:
    """Index the disabled steps by action and process."""
    state = walks.run(numbers).moments[-1].state
    assert state is not None
    return {
        f"{', '.join(each['what'])} {', '.join(each['who'])}".strip(): each
        for each in list_disabled_steps(walks, state)
    }


def test_steps_are_grouped_by_reason() -> None:
    walks = WalkNavigator(System(Raft()))
    found = index_disabled(walks, (0,))
    reason = found["client_request, replicate, heartbeat servers[0], servers[1], servers[2]"]
    assert reason["why"] == ["needs self.role is Role.LEADER", "  self.role = FOLLOWER"]
    assert len(reason["places"]) == 3
    assert found["receive RequestVote, Vote, AppendEntries, AppendReply"]["why"] == ["none in flight"]
    assert found["crash"]["why"] == ["budget exhausted: crashes=0"]


def test_reason_comes_from_the_furthest_attempt() -> None:
    walks = WalkNavigator(System(Raft()))
    leading = build_walk(walks, "servers[0] timeout", "servers[1] receives", "servers[0] receives")
    assert index_disabled(walks, leading)["replicate servers[0]"]["why"] == [
        "needs self.next_index[to] + count <= self.last_index() + 1",
        "  to = servers[1]",
        "  count = 1",
        "  self.next_index[to] + count = 2",
        "  self.last_index() + 1 = 1",
    ]


def test_enabled_pruned_and_failing_steps_are_not_listed() -> None:
    walks = WalkNavigator(System(Game(most=2)))
    assert set(index_disabled(walks, (0,))) == {"receive Hit", "crash"}
    assert "serve players[1]" in index_disabled(walks, build_walk(walks, *TWICE))
    assert not [
        what for what in index_disabled(walks, build_walk(walks, "players[0] serve")) if what.startswith("receive")
    ]


def test_crashed_process_cannot_act_or_receive() -> None:
    walks = WalkNavigator(System(Game(crashes=1)))
    found = index_disabled(walks, build_walk(walks, "players[0] serve", "players[1] crashes"))
    assert found["serve, rest players[1]"]["why"] == ["players[1] is down"]
    assert found["receive Hit() from players[0] to players[1]"]["why"] == ["players[1] is down"]


def test_disabled_crash_shows_the_restart_guard() -> None:
    walks = WalkNavigator(System(Nap()))
    assert index_disabled(walks, (0,))["crash sleepers[0], sleepers[1]"]["why"] == ["needs self.ready"]
    ready = build_walk(walks, "sleepers[0] prepare")
    assert "crash sleepers[1]" in index_disabled(walks, ready)
    assert index_disabled(walks, build_walk(walks, "sleepers[0] prepare", "sleepers[0] crashes"))["crash"]["why"][
        0
    ] == "budget exhausted: " + str(Nap.faults[0])


def test_truncated_step_list_reports_no_disabled_steps(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(listing, "MAX_LISTED_STEPS", 1)
    walks = WalkNavigator(System(Nap()))
    assert len(walks.attempts(walks.run((0,)).moments[0].state)) == 1
    assert index_disabled(walks, (0,)) == {}


def test_negated_guard_is_reported_with_its_negation():
    walks = WalkNavigator(System(Nap()))
    assert index_disabled(walks, build_walk(walks, "sleepers[0] prepare"))["prepare sleepers[0]"]["why"] == [
        "needs not (self.ready)"
    ]
