"""A default check explores three voters and a second round, and lowers other bounds to afford them."""

from dataclasses import replace
from typing import Annotated

import pytest

from quorate.checker import check, check_for
from quorate.checker.core.run_kinds import Purpose
from quorate.checker.core.runs import NetworkFallback, Outcome, Search, Walks
from quorate.checker.loading.bundled import everything
from quorate.checker.reporting.coverage_text import list_others
from quorate.checker.strategies.auto_bounds import required
from quorate.models.language import (
    AtMost,
    Cluster,
    Process,
    Protocol,
    Range,
    action,
    cluster,
    durable,
    invariant,
    require,
    shared,
)
from quorate.models.raft.membership import MembershipRaft
from quorate.models.zab.election import Election

from ..tiers import thin
from .plans import NO_MEMORY, ended, intercept, keep_only, plan, runs_of

Era = Annotated[int, Range(0, "eras")]


class Member(Process):
    era: Era = durable(0)
    served: Era = durable(0)

    @action
    def stand(self) -> None:
        self.era += 1

    @action
    def serve(self) -> None:
        require(self.served < self.era and self.is_quorum(self.peers | {self.id}))
        self.served = self.era


class Council(Protocol):
    """A model that shares no name with a bundled protocol."""

    members: Cluster[Member] = cluster(2)
    eras: int = 1
    pages: int = 3
    minutes: Annotated[tuple[bool, ...], AtMost("pages")] = shared(())

    @action
    def write(self) -> None:
        self.minutes += (True,)

    @action
    def archive(self) -> None:
        require(len(self.minutes) == 3)
        self.minutes = ()

    @invariant
    def serves_own_era(self) -> bool:
        return all(member.served <= member.era for member in self.members)


class BrokenCouncil(Council):
    @invariant
    def no_full_second_era(self) -> bool:
        return sum(member.served == 2 for member in self.members) < 3


class Vast(Council):
    noise: Annotated[int, Range(0, 10**9)] = shared(0)

    @action
    def murmur(self) -> None:
        require(len(self.members) > 2)
        self.noise += 1


def attempts(protocol):
    """Return the search for a change of leader, followed by its fallbacks."""
    return plan(protocol).leader_change


@pytest.fixture
def searches_only(monkeypatch):
    """Run only that search and its fallbacks."""
    keep_only(monkeypatch, lambda run: run.purpose == Purpose.LEADER_CHANGE)


def test_logs_are_shortened_before_the_search_gives_way_to_walks():
    assert [(isinstance(run, Walks), run.parameters) for run in attempts(Council())] == [
        (False, {"members": 3, "eras": 2, "pages": 2}),
        (False, {"members": 3, "eras": 2, "pages": 1}),
        (True, {"members": 3, "eras": 2, "pages": 3}),
    ]


def test_explicit_bound_is_never_lowered():
    assert all(run.parameters["pages"] >= 3 for run in plan(Council(pages=3)).runs)


def test_initial_bounds_that_allow_a_change_of_leader_need_no_second_search():
    assert not attempts(Council(members=3, eras=2))


@pytest.mark.slow
def test_unsupported_network_first_shortens_logs_and_then_bounds_messages():
    def answer(run):
        return Outcome(run, fallback=NetworkFallback("too many local states")) if run.any_messages else ended(run)

    runs = runs_of(required.change_leader(attempts(MembershipRaft())), answer)
    assert [(run.any_messages, run.parameters["entries"]) for run in runs] == [(True, 2), (True, 1), (False, 1)]


def test_lost_search_is_not_replaced_by_a_weaker_one():
    assert len(runs_of(required.change_leader(attempts(Council())), lambda run: Outcome(run, stop=NO_MEMORY))) == 1


def test_published_counts_skip_no_search():
    assert isinstance(attempts(Election())[0], Search)


@pytest.mark.usefixtures("searches_only")
def test_pass_reports_both_searches_and_what_either_exercised():
    result = check_for(Council())
    assert (result.verdict, result.parameters) == ("holds", {"members": 3, "eras": 2, "pages": 2})
    assert result.distinct_states == check(Council(**result.parameters), symmetry=True, exactly=True).distinct_states
    assert [each.changed for each in result.coverage.also_explored] == [Council().parameters]
    assert "members=2 eras=1 pages=3" in list_others(result.coverage)[0]
    assert result.actions["archive"]
    assert (result.warnings, result.coverage.simulated_only) == ((), None)


@pytest.mark.usefixtures("searches_only")
def test_bug_in_the_second_round_is_found_without_walks_or_time():
    result = check_for(BrokenCouncil())
    assert (result.verdict, result.parameters["members"], result.parameters["eras"]) == ("violated", 3, 2)


@pytest.mark.usefixtures("searches_only")
def test_too_many_states_are_simulated_and_reported(monkeypatch):
    intercept(monkeypatch, lambda run, do: do(replace(run, limit=64)) if getattr(run, "limit", 0) else do())
    result = check_for(Vast())
    assert (result.verdict, result.parameters, result.coverage.minimum_met) == ("holds", Council().parameters, True)
    assert result.coverage.simulated_only == {"members": 3, "eras": 2, "pages": 3}
    assert result.coverage.walked
    assert any("members=3" in warning for warning in result.warnings)


CONSENSUS = [each for each in everything() if any(name in each.name for name in ("raft", "paxos", "zab"))]


@thin("raft")
@pytest.mark.parametrize("bundled", CONSENSUS, ids=lambda each: each.name)
def test_bundled_protocols_get_three_servers_and_a_second_round(bundled):
    protocol = bundled.model()
    for parameters in [run.parameters for run in attempts(protocol)] or [protocol.parameters]:
        assert next(parameters[name] for name in ("servers", "acceptors", "replicas") if name in parameters) >= 3
        rounds = ("timeouts",) if bundled.model is Election else ("terms", "ballots", "epochs", "recoveries")
        assert next(parameters[name] for name in rounds if name in parameters) >= 2


@pytest.mark.slow
@pytest.mark.parametrize(
    "bundled",
    [each for each in CONSENSUS if hasattr(each.model, "leaders_ever") and each.model is not Election],
    ids=lambda each: each.name,
)
def test_explored_bounds_reach_a_second_leader(bundled):
    searched = [run.parameters for run in attempts(bundled.model()) if isinstance(run, Search)]
    # a learner needs a second entry to become a voter; that search is small, so its fallback never runs
    protocol = bundled.model(**(searched[0 if bundled.name == "raft.learners" else -1] if searched else {}))
    two_leaders = "len(frozenset(leader for _, leader in self.leaders_ever())) > 1"
    assert check(protocol, never=two_leaders, any_messages=True, symmetry=True, exactly=True).verdict == "violated"
