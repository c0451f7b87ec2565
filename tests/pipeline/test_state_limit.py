"""`--state-limit` caps the usual search, and never turns a bug into a pass."""

from __future__ import annotations

import json
from pathlib import Path
from typing import Annotated

import pytest

from quorate.checker import check_for
from quorate.models.language import (
    ModelError,
    Protocol,
    Range,
    WeakFairness,
    action,
    eventually,
    invariant,
    require,
    shared,
)

from ..support.commands import quorate

ELECTION = f"{Path(__file__).with_name('ballot.py')}:Election"


class Counter(Protocol):
    most: int = 3
    count: Annotated[int, Range(0, "most")] = shared(0)

    @action
    def add(self) -> None:
        self.count += 1

    @invariant
    def stays_low(self) -> bool:
        return self.count < 20


class Climbs(Protocol):
    most: int = 3
    count: Annotated[int, Range(0, "most")] = shared(0)
    fairness = (WeakFairness("add"),)

    @action
    def add(self) -> None:
        require(self.count < self.most)
        self.count += 1

    @eventually
    def rises(self) -> bool:
        return self.count > 0


def result_of(arguments):
    return json.loads(quorate(f"check {arguments} --format json --progress off").stdout)


def test_given_bounds_keep_the_unbounded_network():
    options = ("--state-limit 1000", "--state-limit 1", "--max-states 1000")
    results = [result_of(f"{ELECTION} -p crashes=1 {each}") for each in options]
    found = [(each["verdict"], each["parameters"]["messages"]) for each in results]
    assert found == [("holds", "any"), ("inconclusive", "any"), ("holds", 2)]


@pytest.mark.parametrize(("limit", "verdict"), [(10, "inconclusive"), (25, "violated")])
def test_bug_at_given_bounds_is_found_or_undecided(limit, verdict):
    assert result_of(f"{__file__}:Counter -p most=30 --state-limit {limit}")["verdict"] == verdict


@pytest.mark.parametrize(("limit", "seconds"), [(2, None), (5, None), (5, 2)])
def test_limit_in_a_required_search_is_inconclusive(limit, seconds):
    result = check_for(Counter(), seconds, state_limit=limit)
    assert (result.verdict, result.stop_reason, result.coverage.minimum_met) == ("inconclusive", "states", False)
    assert f"the limit of {limit} states was reached" in result.reason


def test_automatic_bounds_find_a_bug_within_the_limit():
    assert check_for(Counter(), state_limit=30).violation.length == 20


def test_limit_in_a_temporal_search_at_higher_bounds_is_inconclusive():
    result = check_for(Climbs(), state_limit=5)
    assert (result.verdict, result.stop_reason) == ("inconclusive", "states")
    assert "in a required search, with most=4" in result.reason


@pytest.mark.parametrize("limit", [0, -1, "5"])
def test_limit_must_be_a_positive_integer(limit):
    with pytest.raises(ModelError, match="state_limit is"):
        check_for(Counter(), state_limit=limit)


def test_both_limits_on_states_conflict(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    Path("quorate.toml").write_text('[[check]]\nname = "it"\nmodel = "raft"\nmax-states = 5\nstate-limit = 5\n')
    outcome = quorate("ci")
    assert outcome.exit_code == 2
    assert "state-limit cannot be combined with max-states" in outcome.output
