"""Straight walks are runs of the reference semantics, whatever the network, and nodes with clocks share one time."""

import sys
from typing import Annotated

import networkx
import pytest
from hypothesis import given
from hypothesis import strategies as st

from quorate.checker import Verdict, check, check_for, replay, shrink, with_node
from quorate.checker.core import Statistics, check_transition
from quorate.checker.engines.external import straight
from quorate.checker.engines.external.activity import Activity
from quorate.checker.engines.external.paths import list_events
from quorate.checker.semantics import Outcome, System
from quorate.checker.strategies.external import check as amounts
from quorate.checker.strategies.external.jobs import Selection
from quorate.models.language import (
    Bag,
    Cluster,
    Crash,
    External,
    Fifo,
    LostDisk,
    MessageSet,
    ModelError,
    Protocol,
    Range,
    cluster,
    durable,
    invariant,
)
from quorate.models.raft.external import ExternalRaft
from quorate.models.raft.external_fifo import ExternalFifoRaft
from quorate.traces import Replay, read, write
from quorate.traces.export.graph import build_causality_graph

from ..examples import examples
from ..fuzz.verdicts.models.generator import generate
from ..tiers import thin
from .nodes import RAFT, RAFT_BUGS, function
from .wrapping import can_wrap, load, wrap


def walk_and_retake(protocol, seed, walks, length=40):
    """Take straight walks, retake each on a `System`, and return their steps and the properties that they break."""
    finished, run = [], straight._Walk.run

    def record(walk):
        yield from run(walk)
        finished.append(walk)

    selection, found, broken, paths = Selection(None, ()), set(), set(), []
    with pytest.MonkeyPatch.context() as patch, selection.tables(protocol, Activity()) as tables:
        patch.setattr(straight._Walk, "run", record)
        for alarm in straight.StraightWalker(tables, Statistics(), seed, length).run(walks):
            if alarm and not alarm.is_pruned and alarm.name != "assertion":
                found.add(alarm.name)
        problem = selection.problem(protocol)
        for walk in finished:
            system, steps = problem.system, [tables.events[event].step for event in list_events(walk.path)]
            state = next(system.initial())[1].state
            for step in steps:
                tried = system.take(state, step)
                assert isinstance(tried, Outcome), step
                broken |= {
                    finding.name for finding in check_transition(system, problem.evaluator, state, step, tried.state)
                }
                state = tried.state
            views = [tables.observations.views.listed[tables.locals.listed[local][1]] for local in walk.state.locals]
            assert [without_history(view.fields) for view in views] == list(map(without_history, state.processes))
            paths.append(steps)
    return paths, found, broken


def without_history(fields):
    return fields[1:]


def compare_generated(seed):
    source, names = generate(seed), (f"generated_{seed}", f"wrapped_{seed}")
    try:
        try:
            system = System(load(source, names[0]).Model())
        except ModelError:
            return False
        if not can_wrap(source, system):
            return False
        protocol = wrap(source, system, names[1])
        paths, found, broken = walk_and_retake(protocol, seed, walks=8, length=15)
        with Selection(None, ()).tables(protocol, Activity()) as tables:
            initially = {alarm.name for alarm in tables.observations.alarms}
    finally:
        for name in names:
            sys.modules.pop(name, None)
    assert broken - initially <= found
    return any(paths)


@examples(15)
@given(st.integers(0, 10**9))
def test_walks_of_generated_models_are_runs_and_miss_no_violation(seed):
    assert any(compare_generated(tried) for tried in range(seed, seed + 200))


@pytest.mark.slow
@pytest.mark.parametrize("model", [ExternalRaft, ExternalFifoRaft])
def test_walks_of_raft_elect_leaders_and_crash(model):
    more = {"messages": 8} if model is ExternalFifoRaft else {}
    protocol = with_node(model, function(RAFT, RAFT_BUGS["votes-twice"]))(terms=9, entries=9, crashes=9, **more)
    paths, found, broken = walk_and_retake(protocol, 0, walks=30, length=60)
    assert "vote_once" in found == broken
    assert {"crash", "nodes.request"} <= {step.title for steps in paths for step in steps}


class Holder(External):
    holds: bool = durable(False)
    grants: Annotated[int, Range(0, "grants")] = durable(0)


class Leases(Protocol):
    nodes: Cluster[Holder] = cluster(3)
    grants: int = 1
    crashes: int = 0
    network = MessageSet()
    faults = (Crash(times="crashes"),)

    @invariant
    def one_holder(self) -> bool:
        return sum(node.holds for node in self.nodes) <= 1


def lease_node(extra=0):
    """Return a node that asks node 0 for a lease of 100 ms every 70, and holds it for `extra` more than it should."""

    def reply(history):
        me, now, asked, until, lent, grants, sent = history[0]["node"], 0, 0, 0, 0, 0, []
        for event in history[1:]:
            sent = []
            if event["input"] == "wait":
                now += event["milliseconds"]
                if me and now >= asked + 70:
                    asked, sent = now, [{"to": 0, "body": {"type": "Ask", "at": now}}]
            elif event["input"] == "crash":
                until = 0
            elif me:
                until = max(until, event["body"]["at"] + 100 + extra)
            elif now >= lent:
                lent, grants = now + 100, grants + 1
                sent = [{"to": event["from"], "body": {"type": "Grant", "at": event["body"]["at"]}}]
        timer = {"timer": asked + 70 - now} if me else {}
        return {
            "version": 2,
            "inputs": ["wait"],
            "sent": sent,
            "fields": {"holds": now < until, "grants": grants},
            **timer,
        }

    return reply


@thin(sample=1)
@pytest.mark.parametrize("network", [MessageSet(), Bag(loses=True, duplicates=1), Fifo(loses=True)], ids=type)
def test_waits_agree_with_the_reference(network):
    class Stopping(Leases):
        faults = (Crash(times="crashes", stays_down=True),)

    protocol = with_node(Stopping.with_network(network), lease_node(extra=50))(grants=50, crashes=1)
    paths, found, broken = walk_and_retake(protocol, 0, walks=40)
    assert found == broken == {"one_holder"}
    assert {"wait", "crash"} <= {step.title for steps in paths for step in steps}


def test_a_lease_without_any_margin_is_no_false_alarm(monkeypatch):
    monkeypatch.setattr(amounts, "BLACK_BOX_STEPS", 4000)
    result = check_for(with_node(Leases, lease_node())(), threads=1)
    assert (result.verdict, result.violations, result.warnings) == (Verdict.INCONCLUSIVE, (), ())
    assert result.workload.seconds > 0
    assert "clocks that run at one rate" in result.assumptions


@pytest.mark.slow
def test_a_trace_with_waits_shrinks_saves_and_replays():
    broken = with_node(Leases, lease_node(extra=50))
    violation = check_for(broken(), threads=1).violation
    assert violation.length == shrink(violation).length == 6
    text = write(violation.trace)
    assert replay(text, broken).outcome is Replay.REPRODUCED
    assert replay(text, with_node(Leases, lease_node())).outcome is Replay.FIXED
    assert [moment.step for moment in read(text, violation.trace.system).moments] == [
        moment.step for moment in violation.trace.moments
    ]
    graph = build_causality_graph(violation.trace)
    assert networkx.ancestors(graph, 6) >= {number for number in graph if graph.nodes[number]["action"] == "wait"}


def test_nodes_with_clocks_cannot_lose_their_disks():
    class Losing(Leases):
        faults = (LostDisk(times="crashes"),)

    with pytest.raises(ModelError, match="the nodes have clocks"):
        check(with_node(Losing, lease_node())(), exactly=True)
