"""Cost measurements and their witness traces."""

from __future__ import annotations

from dataclasses import replace
from functools import cache
from xml.etree import ElementTree

import networkx
import pytest

from quorate.checker.workflows.cost.analysis import Cost, measure_cost
from quorate.checker.workflows.cost.plot import plot_costs
from quorate.models.language import ModelError, Protocol
from quorate.models.paxos.flexible_paxos import FlexiblePaxos
from quorate.models.paxos.paxos import Paxos
from quorate.models.raft import Raft
from quorate.models.two_phase_commit import TwoPhaseCommit

from ..tiers import thin
from .chains import is_reached_within
from .toys import Careful, Prepared, Relay, Twice, Wary


@cache
def measure_raft() -> Cost:
    return measure_cost(Raft(), states=1)


def format_delays(found: Cost) -> dict[str, str]:
    return {name: str(delay) for name, delay in found.delays.items()}


def test_fastest_run_is_found_even_if_it_needs_more_actions() -> None:
    assert format_delays(measure_cost(Relay()))["decision"] == "1"


def test_failure_actions_are_avoided_when_possible() -> None:
    assert format_delays(measure_cost(Relay.with_process(Careful)()))["decision"] == "3"


def test_every_failure_action_of_a_process_is_avoided() -> None:
    assert format_delays(measure_cost(Relay.with_process(Wary)()))["decision"] == "3"


def test_messages_sent_before_the_request_add_no_delay() -> None:
    found = format_delays(measure_cost(Prepared()))
    assert (found["decision"], found["from_nothing"]) == ("0", "1")


def test_unproved_latency_is_an_upper_bound() -> None:
    found = measure_cost(Twice())
    assert format_delays(found)["decision"] == "<=3"
    assert not found.delays["decision"].is_exact


@thin(sample=3)
@pytest.mark.parametrize("name", ["decision", "from_nothing"])
@pytest.mark.parametrize("protocol", [Relay(), Raft(servers=2), Paxos(acceptors=2)], ids=lambda p: type(p).__name__)
def test_exact_latency_matches_exhaustive_search(protocol: Protocol, name: str) -> None:
    delay = measure_cost(protocol, states=1).delays[name]
    assert delay.is_exact
    assert is_reached_within(delay, delay.delays)
    assert not is_reached_within(delay, delay.delays - 1)


def test_latency_matches_the_causality_graph() -> None:
    delay = measure_raft().delays["from_nothing"]
    graph = delay.trace.causality()
    for _, _, edge in graph.edges(data=True):
        edge["weight"] = int(edge["kind"] == "message")
    assert networkx.dag_longest_path_length(networkx.DiGraph(graph)) == delay.delays == 4


def test_raft_matches_published_costs() -> None:
    found = measure_raft()
    expected = {"decision": "2", "answer": "2", "everybody": "3", "from_nothing": "4", "after_crash": "4"}
    assert format_delays(found) == expected
    # two AppendEntries and two heartbeats that tell of the commit, each with a reply
    assert (found.traffic.messages, found.traffic.sent, found.traffic.received) == (8, 4, 4)
    assert found.traffic.writes == 3
    assert (found.quorums.initialise, found.quorums.vote, found.tolerance.crashes) == (2, 2, 1)


@pytest.mark.slow
@pytest.mark.parametrize("second", [1, 3])
def test_quorum_is_measured_per_phase(second: int) -> None:
    found = measure_cost(FlexiblePaxos(acceptors=4, quorum_two=second), states=1).quorums
    assert (found.initialise, found.vote) == (5 - second, second)


def test_protocol_without_processes_is_rejected() -> None:
    with pytest.raises(ModelError, match=r"no-cost\].*TwoPhaseCommit"):
        measure_cost(TwoPhaseCommit())


def test_different_curves_have_different_styles():
    base = measure_raft()
    costs = [replace(base, model=f"m{n}", traffic=replace(base.traffic, messages=n)) for n in range(10)]
    series = ElementTree.fromstring(plot_costs(costs)).findall("{*}g")
    assert len({group.get("class") for group in series}) == 8
    assert len({(group.get("class"), group[0].get("stroke-dasharray")) for group in series}) == 10
