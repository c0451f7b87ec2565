"""Differential tests of successors and their order, for every network and fault type."""

from pathlib import Path

import pytest

from ...support.network_models import FAULTS, MESSAGE_QUERIES, NETWORKS, build_protocol
from ...tiers import thin
from .harness import HEAD, check_lowering, check_with_walks, load


@thin("*()-under way", "Fifo(capacity=2, loses=True)-under way", sample=1)
@pytest.mark.parametrize("asked", MESSAGE_QUERIES)
@pytest.mark.parametrize("network", NETWORKS)
def test_networks_match_reference(network: str, asked: str, tmp_path: Path) -> None:
    harness = check_with_walks(build_protocol(tmp_path, network, "Crash(times=1),", asked), 60)
    assert harness.compared > len(harness.asked)  # a state that overflows the message slots falls back


@thin(sample=3)
@pytest.mark.parametrize("faults", FAULTS)
@pytest.mark.parametrize("network", ["MessageSet()", "Bag(capacity=3)", "Fifo(capacity=2)"])
def test_faults_match_reference(faults: str, network: str, tmp_path: Path) -> None:
    harness = check_with_walks(build_protocol(tmp_path, network, faults, "plain"), 60)
    assert harness.compared > len(harness.asked)  # a state that overflows the message slots falls back


@thin(sample=2)
@pytest.mark.parametrize("faults", [faults for faults in FAULTS if "Crash" in faults])
@pytest.mark.parametrize("network", ["MessageSet()", "Bag(capacity=3)", "Fifo(capacity=2)"])
def test_restarts_match_reference(faults: str, network: str, tmp_path: Path) -> None:
    asked = "plain" if "MessageSet" in network else "sent"
    harness = check_with_walks(build_protocol(tmp_path, network, faults, asked, restart=True), 60)
    assert harness.compared > len(harness.asked)  # a state that overflows the message slots falls back


@thin(sample=2)
@pytest.mark.parametrize("asked", MESSAGE_QUERIES)
@pytest.mark.parametrize("network", ["MessageSet()", "Fifo()"])
def test_message_domains_too_large_for_a_bit_set_match_reference(network: str, asked: str, tmp_path: Path) -> None:
    harness = check_with_walks(build_protocol(tmp_path, network, "", asked, wide=True), 60)
    assert harness.compared > len(harness.asked)  # a state that overflows the message slots falls back


OTHER = """
class Node(Process):
    y: Annotated[int, Range(0, 2)] = durable(0)

    @action
    def go(self) -> None:
        require(self.y < 2)
        self.y += 1
"""
NAMESAKE = """
class Node(Process):
    x: bool = durable(False)

    @action
    def go(self) -> None:
        self.x = True


class Drawn(Protocol):
    a: Cluster[Node] = cluster(1)
    b: Cluster[other.Node] = cluster(1)

    @invariant
    def few(self) -> bool:
        return all(p.y < 2 for p in self.b)
"""


def test_process_classes_may_share_a_name(tmp_path: Path) -> None:
    other = load(tmp_path, HEAD + OTHER)
    check_lowering(load(tmp_path, f"{HEAD}import {other.__name__} as other\n{NAMESAKE}").Drawn())


COPIES = """
@message
class Ping:
    pass

class Node(Process):
    @action
    def ping(self) -> None:
        self.send(self.id, Ping())

    @receive
    def on_ping(self, m: Ping) -> None:
        pass

class Drawn(Protocol):
    nodes: Cluster[Node] = cluster(2)
    network = Bag(capacity=3, loses=True)
"""


def test_equal_copies_of_a_message_give_one_step_that_loses_it(tmp_path: Path) -> None:
    check_lowering(load(tmp_path, HEAD + COPIES).Drawn())
