"""Crash tolerance, compared with the full state graph, and the effects of bounds and restarts."""

from __future__ import annotations

from dataclasses import replace
from itertools import combinations
from typing import Any

import networkx
import pytest

from quorate.checker.semantics import Kind, Outcome, State, System
from quorate.checker.workflows.cost import lower_bound, recovery
from quorate.checker.workflows.cost.analysis import measure_cost
from quorate.checker.workflows.cost.roles import RequestRoles
from quorate.checker.workflows.cost.stages import Stage
from quorate.models.language import Protocol, Ref, action, assume, rank, require, restart
from quorate.models.language.decorators import CostRole
from quorate.models.paxos.multi_paxos import MultiPaxos
from quorate.models.raft import Raft
from quorate.models.raft.raft import Server
from quorate.models.two_phase_commit import Local
from quorate.models.two_phase_sites import Decided, Site, TwoPhaseSites

from ..tiers import thin


class Deputy(Site):
    """Variant in which the last site may also abort, so blocking takes two crashes."""

    def may_abort(self) -> bool:
        return super().may_abort() or rank(self.id) == len(self.peers)


class Recovers(Site):
    """Variant that unblocks the others on restart, which a permanent crash must not trigger."""

    @restart
    def recover(self) -> None:
        self.broadcast(Decided(self.local is Local.COMMITTED))


class Dozes(Site):
    """Variant that never aborts and may prepare silently, which no synchronous run does."""

    @action
    def doze(self) -> None:
        require(self.local is Local.WORKING)
        self.local = Local.PREPARED

    def may_abort(self) -> bool:
        return False


class Loyal(Server):
    """Variant that never campaigns after voting, and so survives a crash only in the initial state."""

    def timeout(self) -> None:
        require(self.voted_for is None)
        super().timeout()


class Detected(Raft):
    """Raft with a failure detector assumption, which a crashed leader must not keep in force."""

    @assume
    def nobody_stands_against_a_leader(self) -> bool:
        return all(other.term <= one.term for one in self.servers if one.leads() for other in self.servers)


class Bound(TwoPhaseSites):
    """Variant whose assumption depends on the coordinator's durable state."""

    @assume
    def no_abort_after_the_beginning(self) -> bool:
        begun = any(site.coordinates() and site.local is Local.PREPARED for site in self.sites)
        return not (begun and any(site.local is Local.ABORTED for site in self.sites))


def build_state_graph(system: System) -> networkx.MultiDiGraph[State]:
    """Build the full state graph, labelling each edge with its process."""
    graph: networkx.MultiDiGraph[State] = networkx.MultiDiGraph()
    states = [tried.state for _, tried in system.initial() if isinstance(tried, Outcome)]
    for state in states:
        for step, tried in system.successors(state):
            assert isinstance(tried, Outcome)
            states += [tried.state] * (tried.state not in graph)
            graph.add_edge(state, tried.state, process=step.process)
    return graph


def survives(system: System, graph: networkx.MultiDiGraph[State], down: tuple[Ref[Any], ...]) -> bool:
    parts, working = RequestRoles(system), set(system.refs) - set(down)
    good = {state for state in graph if any(parts.in_state(state)(CostRole.DECISION, ref) for ref in working)}
    edges = [(old, new) for old, new, edge in graph.edges(data=True) if edge["process"] in working]
    while more := {old for old, new in edges if new in good} - good:
        good |= more
    return len(good) == len(graph)


@pytest.mark.parametrize(("site", "crashes"), [(Deputy, 1), (Recovers, 0), (Dozes, None)])
def test_tolerance_matches_the_full_state_graph(site: type[Site], crashes: int | None) -> None:
    system = System(TwoPhaseSites.with_process(site)(crashes=0))
    graph, found = build_state_graph(system), measure_cost(system.protocol).tolerance
    survived = [n for n in range(4) if all(survives(system, graph, down) for down in combinations(system.refs, n))]
    assert found.crashes == max(survived, default=None) == crashes
    assert (found.states, found.is_exhaustive) == (len(graph), True)
    assert found.blocked
    assert found.blocked.is_certain
    assert not survives(system, graph, found.blocked.crashed)


def test_two_phase_commit_blocks_when_all_are_prepared_and_the_coordinator_crashes() -> None:
    blocked = measure_cost(TwoPhaseSites()).tolerance.blocked
    assert blocked
    *before, last = (moment.step for moment in blocked.trace.moments[1:])
    assert [step.name for step in before] == ["begin", "on_prepare", "on_prepare"]
    assert (last.kind, last.process) == (Kind.CRASH, before[0].process)


@pytest.mark.parametrize(("states", "are_all"), [(76, False), (77, True)])
def test_exhaustive_flag_requires_every_state(states: int, are_all: bool) -> None:
    found = measure_cost(TwoPhaseSites(), states=states).tolerance
    assert (found.states, found.is_exhaustive) == (states, are_all)


@thin(sample=1)
@pytest.mark.parametrize("protocol", [Raft(terms=1), MultiPaxos(ballots=1)], ids=["raft", "multi_paxos"])
def test_exhausted_term_bound_does_not_block(protocol: Protocol) -> None:
    assert str(measure_cost(protocol, protocol.parameters.keys() - {"messages"}, states=50).tolerance) == "1"


def test_crash_during_an_election_is_tried() -> None:
    found = measure_cost(Raft.with_process(Loyal)(), ["terms", "entries", "batch"], states=1)
    assert (found.quorums.initialise, found.quorums.vote, str(found.tolerance)) == (2, 2, "0")


def test_recovery_cache_distinguishes_messages(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(lower_bound, "MAX_DELIVERIES", 0)  # Force an exhaustive search.
    trace = measure_cost(TwoPhaseSites(), states=1).delays["decision"].trace
    stage = replace(Stage.first(trace.system, frozenset({"sites"})), down=frozenset(trace.system.refs[:1]))
    others = recovery.RecoverySearch(stage, trace.system)
    fates = [others.classify(moment.state).name for moment in trace.moments[:-3:-1] if moment.state]
    assert fates == ["DECIDES", "BLOCKED"]


def test_assumption_sees_fields_reset_by_a_crash() -> None:
    assert str(measure_cost(Detected(), states=1).tolerance) == "1"


def test_recovery_must_satisfy_assumptions() -> None:
    blocked = measure_cost(Bound(), states=1).tolerance.blocked
    assert blocked
    assert (blocked.since, len(blocked.crashed), blocked.is_certain) == (1, 1, True)


def test_truncated_search_is_marked_uncertain(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(lower_bound, "MAX_DELIVERIES", 0)
    monkeypatch.setattr(recovery, "MAX_STATES", 1)
    assert str(measure_cost(Raft(), states=1).tolerance) == "1?"


def test_recovery_cache_includes_crashed_fields_under_an_assumption() -> None:
    system = System(Bound())
    stage = replace(Stage.first(system, frozenset({"sites"})), down=frozenset(system.refs[:1]))
    first, others = stage.start.state, recovery.RecoverySearch(stage, system)
    _, begun = next(system.successors(first))
    assert isinstance(begun, Outcome)
    unheard = begun.state._replace(network=first.network)
    assert [others.classify(state).name for state in (first, unheard)] == ["DECIDES", "BLOCKED"]
