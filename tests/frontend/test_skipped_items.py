"""An item that an iteration skips can fail in every kind of method, and then fails on both engines."""

import pytest

from quorate.checker import check
from quorate.checker.core import ModelFailed

from ..codegen.lower.harness import load

SOURCE = """
from __future__ import annotations
from typing import Annotated
from quorate.models.language import *
def has_gap(node: Node) -> bool:
    return any(not node.log[index] for index in node.acked)  # CPython stops at index 0
class Node(Process):
    log: Annotated[tuple[bool, ...], AtMost(2)] = durable((False,))
    acked: frozenset[Annotated[int, Range(0, 1)]] = durable(frozenset())
    done: bool = durable(False)
    @action
    def ack(self) -> None:
        self.acked = frozenset({{0, 1}})
{process}
class Model(Protocol):
    nodes: Cluster[Node] = cluster(1)
    seen: bool = ghost(False)
    faults = (Crash(times=1),)
    @invariant
    def anything(self) -> bool:
        return all(len(node.log) == 1 for node in self.nodes)
{protocol}
"""

SOME = "any(has_gap(node) for node in self.nodes)"

PLACES = {
    "restart": ("@restart", "(self) -> None: self.done = has_gap(self)", True),
    "after a sync": ("@action", "(self) -> None: self.done = True; sync(self); self.done = has_gap(self)", True),
    "before a sync": ("@action", "(self) -> None: self.done = has_gap(self); sync(self)", True),
    "protocol action": ("@action", f"(self) -> None: require({SOME})", False),
    "history": ("@history", f"(self, before: Model) -> None: self.seen = {SOME}", False),
    "constraint": ("@constraint", f"(self) -> bool: return {SOME} or True", False),
}


@pytest.mark.parametrize("engine", ["reference", "native"])
@pytest.mark.parametrize(("decorator", "rest", "is_in_process"), PLACES.values(), ids=PLACES)
def test_the_failure_is_found(decorator, rest, is_in_process, engine, tmp_path):
    method = f"    {decorator}\n    def added{rest}"
    parts = {"process": method, "protocol": ""} if is_in_process else {"process": "", "protocol": method}
    with pytest.raises(ModelFailed, match="IndexError"):
        check(load(tmp_path, SOURCE.format(**parts)).Model(), engine=engine, exactly=True)
