"""Proofs for a cluster of any size with a lasting fault whose budget is zero."""

from __future__ import annotations

from typing import Annotated

import pytest

from quorate.checker import prove
from quorate.models.language import (
    Cluster,
    Crash,
    Faults,
    Partition,
    Process,
    Protocol,
    Range,
    action,
    cluster,
    durable,
    invariant,
)


class Node(Process):
    level: Annotated[int, Range(0, 1)] = durable(0)

    @action
    def advance(self) -> None:
        self.level = 1


class Partitioned(Protocol):
    nodes: Cluster[Node] = cluster(3)
    failures: int = 0
    faults: Faults = (Partition(times="failures"),)

    @invariant
    def low(self) -> bool:
        return all(node.level <= 1 for node in self.nodes)


class Stopped(Partitioned):
    faults: Faults = (Crash(times="failures", stays_down=True),)


@pytest.mark.parametrize("model", [Partitioned, Stopped])
def test_fault_without_a_budget_does_not_prevent_a_proof(model):
    proof = prove(model(), any=["nodes"], jobs=1)
    assert proof
    assert "failures=0" in proof.bounds
