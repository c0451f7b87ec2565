"""A default check passes only after a fixed amount of work, which includes other cluster sizes."""

import math
import mmap
import time
from dataclasses import replace
from functools import partial
from types import SimpleNamespace
from typing import Annotated

import pytest

from quorate.checker import check, check_for
from quorate.checker.core.runs import TOO_MANY_STATES, Outcome, Search, Walks
from quorate.checker.engines.native.walks import search
from quorate.checker.pipeline.checks import automatic
from quorate.checker.runtime.deadline import Deadline
from quorate.checker.strategies.auto_bounds import extended_budget
from quorate.checker.strategies.perform import perform
from quorate.models.language import Cluster, Process, Protocol, Range, action, cluster, durable, fits, invariant
from quorate.models.raft.membership import MembershipRaft

from .models import Endless, Forgetful, Hearing
from .plans import NO_MEMORY, intercept, plan, query_of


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


def test_walks_have_one_to_five_servers_with_faults_and_a_second_term():
    walks = [run for run in plan(MembershipRaft()).walks if run.focus is None]
    assert all(run.count and run.parameters["terms"] > 1 for run in walks)
    assert {run.parameters["servers"] for run in walks if run.parameters["crashes"]} == {1, 2, 3, 4, 5}


@pytest.mark.parametrize(
    ("protocol", "name", "sizes"),
    [(NeverAlone(), "nodes", {2, 3}), (Alone(nodes=3), "nodes", {3}), (Forgetful(), "voters", {2, 3, 4, 5})],
    ids=["rejected", "explicit", "no majority"],
)
def test_cluster_sizes_respect_the_model_and_the_user(protocol, name, sizes):
    assert {run.parameters[name] for run in plan(protocol).runs} == sizes


def test_single_process_bug_is_found_and_reproduces():
    result = check_for(Alone())
    assert (result.verdict, result.parameters, result.violation.length) == ("violated", {"nodes": 1}, 1)
    assert "nodes=1" in result.follow_up
    assert check(Alone(**result.parameters), engine="reference", exactly=True).verdict == "violated"


def walk_with(model, nodes):
    run = next(each for each in plan(model()).walks if each.parameters["nodes"] == nodes)
    return perform(query_of(model()), run, math.inf)


@pytest.mark.parametrize("model", [Divides, Asserts])
def test_exception_with_one_process_skips_that_size(model):
    outcome = walk_with(model, 1)
    assert not outcome.unfinished
    assert "nodes=1" in outcome.invalid


def test_initial_violation_with_four_voters_does_not_hide_other_violations():
    assert walk_with(BreaksWhenEven, 4).result.violation.name == "low"
    skipped = walk_with(AssumesOdd, 4)
    assert not skipped.unfinished
    assert {"odd", "nodes=4);", "@fits"} <= set(skipped.invalid.split())


def test_unfinished_required_run_is_inconclusive(monkeypatch):
    monkeypatch.setattr(search, "REVISITS", math.inf)  # or a search of the few states would finish the walks
    intercept(monkeypatch, lambda run, do: do(replace(run, count=10**9), 0.0) if isinstance(run, Walks) else do())
    result = check_for(Endless())
    assert (result.verdict, result.stop_reason, result.coverage.minimum_met) == ("inconclusive", "time", False)
    assert set(result.properties.values()) == {"inconclusive"}


def test_interrupt_before_the_required_runs_finish_is_inconclusive(monkeypatch):
    def interrupt(statistics):
        if "=" in statistics.within:  # the initial bounds are explored
            raise KeyboardInterrupt

    intercept(monkeypatch, lambda run, do: Outcome(run, stop=NO_MEMORY) if isinstance(run, Walks) else do())
    result = check_for(Endless(), progress=interrupt)
    assert result.coverage.seen
    assert (result.verdict, result.stop_reason, result.interrupted) == ("inconclusive", "interrupted", True)
    assert set(result.properties.values()) == {"inconclusive"}


def test_unfinished_required_run_is_no_pass_with_an_explicit_budget(monkeypatch):
    intercept(monkeypatch, lambda run, do: Outcome(run, stop=NO_MEMORY) if isinstance(run, Walks) else do())
    result = check_for(Alone(), 600.0)
    assert (result.verdict, result.coverage.minimum_met) == ("inconclusive", False)
    assert "required searches" in result.reason


def test_a_budget_that_ends_after_the_initial_search_leaves_out_no_required_run(monkeypatch):
    whole = check_for(NeverAlone())
    has_searched = mmap.mmap(-1, 1)

    def note_initial_search(run, do):
        outcome = do()
        if isinstance(run, Search) and run.is_initial:
            has_searched[0] = 1
        return outcome

    def clock():
        return time.monotonic() + 1000 * has_searched[0]

    intercept(monkeypatch, note_initial_search)
    monkeypatch.setattr(automatic, "Deadline", SimpleNamespace(after=partial(Deadline.after, clock=clock)))
    timed = check_for(NeverAlone(), 100.0)
    assert (timed.verdict, timed.warnings) == ("holds", whole.warnings)
    assert [run for run in timed.coverage.runs if run.required] == [run for run in whole.coverage.runs if run.required]


@pytest.mark.usefixtures("given_bounds")
def test_state_limit_falls_back_to_bounded_messages(monkeypatch):
    monkeypatch.setattr(extended_budget, "MAX_UNBOUNDED_STATES", 0)

    def give_up(run, do):
        return do(replace(run, limit=1, is_thorough=True) if getattr(run, "any_messages", False) else run)

    intercept(monkeypatch, give_up)
    result = check_for(Hearing(room=1))
    assert (result.verdict, result.bounded, result.coverage.minimum_met) == ("holds", TOO_MANY_STATES.reason, True)


def test_lack_of_time_does_not_fall_back_to_bounded_messages(monkeypatch):
    intercept(monkeypatch, lambda run, do: do(end=0.0))
    result = check_for(Hearing())
    assert (result.verdict, result.bounded) == ("inconclusive", "")
