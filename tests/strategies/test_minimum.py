"""A default check passes only after a fixed amount of work, which includes other cluster sizes."""

from dataclasses import replace
from typing import Annotated

import pytest

from quorate.checker import check, check_for
from quorate.checker.core import Options
from quorate.checker.frontend import compile_model
from quorate.checker.strategies.auto_bounds import driver, search
from quorate.checker.strategies.auto_bounds.jobs import UNLIMITED_WALKS, JobResult, run_job
from quorate.checker.strategies.auto_bounds.minimum import plan_minimum
from quorate.checker.strategies.bounds import Bounds
from quorate.checker.strategies.query import SearchQuery
from quorate.models.language import Cluster, Process, Protocol, Range, action, cluster, durable, fits, invariant
from quorate.models.raft.membership import MembershipRaft

from .models import Endless, Forgetful, Hearing


class Node(Process):
    level: Annotated[int, Range(0, 2)] = durable(0)

    @action
    def decide(self) -> None:
        self.level = 2 if self.is_quorum(frozenset({self.id})) else 1


class Alone(Protocol):
    nodes: Cluster[Node] = cluster(3)

    @fits
    def is_small(self) -> bool:
        return len(self.nodes) <= 3

    @invariant
    def low(self) -> bool:
        return all(node.level < 2 for node in self.nodes)


class NeverAlone(Alone):
    @fits
    def has_peers(self) -> bool:
        return len(self.nodes) > 1


class DividingNode(Node):
    @action
    def decide(self) -> None:
        super().decide()
        self.level = 1 // len(self.peers)


class AssertingNode(Node):
    @action
    def decide(self) -> None:
        assert len(self.peers) > 0
        super().decide()


class Divides(Alone):
    nodes: Cluster[DividingNode] = cluster(3)


class Asserts(Alone):
    nodes: Cluster[AssertingNode] = cluster(3)


class HalvingNode(Node):
    @action
    def decide(self) -> None:
        self.level = 2 if (len(self.peers) + 1) // 2 == 2 else 1


class AssumesOdd(Protocol):
    nodes: Cluster[Node] = cluster(3)

    @invariant
    def odd(self) -> bool:
        return len(self.nodes) % 2 == 1

    @invariant
    def low(self) -> bool:
        return all(node.level < 2 for node in self.nodes)


class BreaksWhenEven(AssumesOdd):
    nodes: Cluster[HalvingNode] = cluster(3)


def plan(protocol):
    query = SearchQuery(compile_model(protocol), protocol, None, (), True, Options())
    return query, plan_minimum(query, Bounds.of(query.program, protocol), 0)


@pytest.fixture
def no_budget(monkeypatch):
    """Act like a machine on which the default budget is over before the first job starts."""
    monkeypatch.setattr(driver, "DEFAULT_BUDGET_SECONDS", -60.0)


def test_minimum_has_one_to_five_servers_with_faults_and_a_second_term():
    _, jobs = plan(MembershipRaft())
    assert all(job.parameters["terms"] > 1 for job in jobs if job.walks)
    assert all(job.count for job in jobs if job.walks)
    assert {job.parameters["servers"] for job in jobs if job.walks and job.parameters["crashes"]} == {1, 2, 3, 4, 5}


@pytest.mark.parametrize(
    ("protocol", "name", "sizes"),
    [(NeverAlone(), "nodes", {2, 3}), (Alone(nodes=3), "nodes", {3}), (Forgetful(), "voters", {2, 3})],
    ids=["rejected", "explicit", "no majority"],
)
def test_cluster_sizes_respect_the_model_and_the_user(protocol, name, sizes):
    assert {job.parameters[name] for job in plan(protocol)[1]} == sizes


@pytest.mark.usefixtures("no_budget")
def test_single_process_bug_is_found_after_the_budget_and_reproduces():
    result = check_for(Alone())
    assert (result.verdict, result.parameters, result.violation.length) == ("violated", {"nodes": 1}, 1)
    assert "nodes=1" in result.follow_up
    assert check(Alone(**result.parameters), engine="reference").verdict == "violated"


@pytest.mark.parametrize("model", [Divides, Asserts])
def test_exception_with_one_process_skips_that_size(model):
    query, jobs = plan(model())
    outcome = run_job(query, next(job for job in jobs if job.parameters["nodes"] == 1), float("inf"))
    assert outcome.is_finished
    assert "nodes=1" in outcome.invalid.warning


def test_initial_violation_with_four_voters_does_not_hide_other_violations():
    def run_with_four(model):
        query, jobs = plan(model())
        return run_job(query, next(job for job in jobs if job.parameters["nodes"] == 4), float("inf"))

    assert run_with_four(BreaksWhenEven).result.violation.name == "low"
    skipped = run_with_four(AssumesOdd)
    assert skipped.is_finished
    assert {"odd", "nodes=4)"} <= set(skipped.invalid.warning.split())


@pytest.mark.usefixtures("no_budget")
def test_unfinished_minimum_is_inconclusive(monkeypatch):
    def time_out_walks(query, job, end):
        return run_job(query, replace(job, count=UNLIMITED_WALKS), 0.0) if job.walks else run_job(query, job, end)

    monkeypatch.setattr(search, "run_job", time_out_walks)
    result = check_for(Endless())
    assert (result.verdict, result.stop_reason, result.coverage.minimum_met) == ("inconclusive", "time", False)
    assert set(result.properties.values()) == {"inconclusive"}


def test_interrupt_before_the_minimum_is_inconclusive(monkeypatch):
    def interrupt(statistics):
        if "=" in statistics.within:  # the initial bounds are explored
            raise KeyboardInterrupt

    monkeypatch.setattr(driver, "DEFAULT_BUDGET_SECONDS", 600.0)
    monkeypatch.setattr(
        search, "run_job", lambda query, job, end: JobResult(job) if job.walks else run_job(query, job, end)
    )
    result = check_for(Endless(), progress=interrupt)
    assert result.coverage.seen
    assert (result.verdict, result.stop_reason, result.interrupted) == ("inconclusive", "interrupted", True)
    assert set(result.properties.values()) == {"inconclusive"}


def test_unfinished_minimum_is_a_warning_with_an_explicit_budget(monkeypatch):
    monkeypatch.setattr(
        search, "run_job", lambda query, job, end: JobResult(job) if job.walks else run_job(query, job, end)
    )
    result = check_for(Alone(), 600.0)
    assert (result.verdict, result.coverage.minimum_met) == ("holds", False)
    assert any("minimum" in warning for warning in result.warnings)


@pytest.mark.usefixtures("no_budget")
def test_state_limit_falls_back_to_bounded_messages(monkeypatch):
    monkeypatch.setattr(search, "MAX_UNBOUNDED_STATES", 2)
    result = check_for(Hearing(room=1))
    assert (result.verdict, result.bounded, result.coverage.minimum_met) == ("holds", search.TOO_MANY_STATES, True)


@pytest.mark.usefixtures("no_budget")
def test_lack_of_time_does_not_fall_back_to_bounded_messages(monkeypatch):
    monkeypatch.setattr(search, "run_job", lambda query, job, end: run_job(query, job, 0.0))
    result = check_for(Hearing())
    assert (result.verdict, result.bounded) == ("inconclusive", "")
