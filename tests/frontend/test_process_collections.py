"""Sequences of processes in properties, in a protocol whose process class has been replaced by a subclass."""

import pytest

from quorate.checker.frontend import compile_model
from quorate.models.language import ModelError

from ..codegen.lower.harness import load
from ..fuzz.differential import compare
from ..fuzz.source import HEADER

MODEL = """
class Base(Process):
    small: Small = durable(0)

    @action
    def step(self) -> None:
        self.small = 1

class Node(Base):
    pass

def total(nodes: tuple[Base, ...]) -> int:
    return sum(node.small for node in nodes)

class Model(Protocol):
    nodes: Cluster[Node] = cluster(3)

    def active(self) -> list[Base]:
        return [node for node in self.nodes if node.small > 0]

    @invariant
    def holds(self) -> bool:
        {}
"""


@pytest.mark.parametrize(
    "body",
    [
        "nodes: list[Base] = self.active(); return total(tuple(nodes)) < 3",
        "first: Base = next(node for node in self.nodes if rank(node.id) == 1); return first.small == 1",
        "return self.active()[0].small <= self.active()[-1].small",
    ],
)
def test_engines_match_cpython(body, tmp_path):
    result = compare(HEADER + MODEL.format(body), tmp_path)
    assert not result.failures
    assert result.counts["native passed"] == result.counts["z3 passed"] == 1, result.counts


def test_a_cluster_has_no_positions(tmp_path):
    with pytest.raises(ModelError, match=r"only\(p for p in self.nodes if rank\(p.id\) == 0\)"):
        compile_model(load(tmp_path, HEADER + MODEL.format("return self.nodes[0].small == 0")).Model)


def test_a_position_breaks_symmetry(tmp_path):
    program = compile_model(load(tmp_path, HEADER + MODEL.format("return self.active()[0].small == 1")).Model)
    assert program.asymmetric == {"nodes"}
