"""The changes that fail `compare --fail-on-weakening`."""

import pytest

from quorate.checker.frontend import compile_model
from quorate.checker.workflows.compare.definitions import Definitions
from quorate.checker.workflows.compare.weakening import list_lower_bounds, list_weaker_definitions

from ..native.lowering import load

SOURCE = """\
from __future__ import annotations
from typing import Annotated
from quorate.models.language import *

class Node(Process):
    stride: int = parameter("stride")
    count: Annotated[int, Range(0, "top")] = durable(0)

    @action
    def add(self, times: Annotated[int, Range(1, 3)]) -> None:
        self.count += times * self.stride

class Model(Protocol):
    nodes: Cluster[Node] = cluster(3)
    top: int = 4
    stride: int = 2
    network = Bag(loses=True, capacity=3)
    faults = (Crash(times=2),)
    fairness = (WeakFairness("nodes.add"),)

    @invariant
    def is_even(self) -> bool:
        return all(node.count % 2 == 0 for node in self.nodes)

    @eventually
    def moves(self) -> bool:
        return any(node.count > 0 for node in self.nodes)
"""

ASSUMPTION = "    @assume\n    def is_low(self) -> bool:\n        return self.top < 9\n\n    @invariant"


@pytest.mark.parametrize(
    ("old", "new", "expected"),
    [
        ("% 2 == 0", "% 2 <= 1", "changed property is_even"),
        ("    @invariant\n", "", "removed property is_even"),
        ("node.count > 0", "node.count >= 0", "changed property moves"),
        ("    @invariant", ASSUMPTION, "added assumption is_low"),
        ("WeakFairness", "StrongFairness", "added assumption strong fairness of nodes.add"),
        ("top: int = 4", "top: int = 2", "lowered top from 4 to 2"),
        ("cluster(3)", "cluster(2)", "lowered nodes from 3 to 2"),
        ('Range(0, "top")', 'Range(0, "top - 1")', "lowered the range of Node.count from 4 to 3"),
        ("Range(1, 3)", "Range(1, 1)", "lowered the range of times in Node.add from 3 to 1"),
        ("capacity=3", "capacity=1", "lowered the capacity of the network from 3 to 1"),
        ("times=2", "times=1", "lowered the budget for crash of nodes from 2 to 1"),
        ("(Crash(times=2),)", "()", "removed the fault crash of nodes"),
        ("Bag(", "Fifo(", "narrowed the network from Bag to Fifo"),
        ("loses=True", "loses=False", "the network no longer loses messages"),
        ("is_even", "has_parity", None),
        ("top: int = 4", "top: int = 6", None),
        ("stride: int = 2", "stride: int = 0", None),
        ("times * self.stride", "self.stride * times", None),
        ("    @invariant", ASSUMPTION.replace("@assume", "@invariant"), None),
    ],
)
def test_only_a_change_that_makes_a_pass_say_less_is_listed(tmp_path, old, new, expected):
    assert old in SOURCE
    base, candidate = (load(tmp_path, source).Model for source in (SOURCE, SOURCE.replace(old, new)))
    programs, parameters = (compile_model(base), compile_model(candidate)), base().parameters
    found = [
        *list_weaker_definitions(*(Definitions(program, parameters) for program in programs)),
        *list_lower_bounds(*programs, (parameters, parameters)),
    ]
    assert found == ([expected] if expected else [])
