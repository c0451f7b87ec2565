"""The cross-check catches a fault in the analysis of drawn arguments, although both engines share it."""

import pytest

from quorate.checker import Scale, SelfCheckFailed, Verdict, check, simulate
from quorate.checker.ir import facts
from quorate.checker.semantics import System
from quorate.checker.semantics.draws import Source

from ..codegen.lower.harness import load

OWNER = """
from typing import Annotated

from quorate.models.language import *

Number = Annotated[int, Range(0, {top})]

@record
class Job:
    number: Number
    attempt: Number

class {name}({base}):
    ticks: Annotated[int, Range(0, 20)] = {field}(0)
    urgent: Job | None = {field}(None)
    late: Job | None = {field}(None)
    is_done: bool = {field}(False)

    @action
    def tick(self) -> None:
        require(self.ticks < 20)
        self.ticks += 1
        self.urgent = Job(1, 2)
        if self.ticks == 15:
            self.late = Job(17, 13)

    @action
    def serve(self, job: Job) -> None:
        require({guard})
        self.is_done = True
"""

PROTOCOL = """
class Model(Protocol):
    nodes: Cluster[Node] = cluster(1)
    network = Bag(copies=1)
"""

PROPERTY = """
    @invariant
    def in_time(self) -> bool:
        return {test}
"""

SMALL, HUGE = 19, 999

FAULTS = {
    "forgotten source": ("job == self.urgent or job == self.late", "urgent"),
    "wrong source": ("job == self.late", "urgent"),
    "guard that needs no source": ("job == self.urgent or job.number < 3", "urgent"),
}
"""A guard, and the only field from which the faulty analysis draws."""


def build(folder, guard, top=SMALL, owner="protocol"):
    if owner == "protocol":
        source = OWNER.format(name="Model", base="Protocol", field="shared", top=top, guard=guard)
        source += PROPERTY.format(test="self.ticks <= 20")
    else:
        source = OWNER.format(name="Node", base="Process", field="durable", top=top, guard=guard) + PROTOCOL
        source += PROPERTY.format(test="all(node.ticks <= 20 for node in self.nodes)")
    return load(folder, source).Model()


def plant(monkeypatch, field):
    def find_wrong_draws(program, action):
        return {"job": (Source(field),)} if action.endswith("serve") else {}

    monkeypatch.setattr(facts, "find_draws", find_wrong_draws)


def search(protocol, **options):
    return check(protocol, exactly=True, engine="native", threads=1, **options)


@pytest.mark.parametrize("owner", ["protocol", "process"])
@pytest.mark.parametrize("top", [SMALL, HUGE])
@pytest.mark.parametrize("fault", FAULTS)
def test_a_planted_fault_is_caught(fault, top, owner, monkeypatch, tmp_path):
    guard, field = FAULTS[fault]
    plant(monkeypatch, field)
    with pytest.raises(SelfCheckFailed, match="leaves out the arguments"):
        search(build(tmp_path, guard, top, owner))


def test_a_single_value_that_is_stored_nowhere_is_found_in_the_whole_type(monkeypatch, tmp_path):
    plant(monkeypatch, "urgent")
    with pytest.raises(SelfCheckFailed, match="leaves out the arguments"):
        search(build(tmp_path, "job == self.urgent or job == Job(18, 11)"))


@pytest.mark.parametrize("run", ["simulation", "sharded"])
def test_other_searches_catch_it_too(run, monkeypatch, tmp_path):
    guard, field = FAULTS["forgotten source"]
    plant(monkeypatch, field)
    protocol = build(tmp_path, guard)
    runs = {
        "simulation": lambda: simulate(protocol, walks=200, engine="native"),
        "sharded": lambda: search(protocol, scale=Scale(disk=tmp_path / "disk")),
    }
    with pytest.raises(SelfCheckFailed, match="leaves out the arguments"):
        runs[run]()


@pytest.mark.parametrize("owner", ["protocol", "process"])
@pytest.mark.parametrize("top", [SMALL, HUGE])
def test_the_correct_analysis_passes(top, owner, tmp_path):
    protocol = build(tmp_path, FAULTS["forgotten source"][0], top, owner)
    assert System(protocol).shape.draws
    assert search(protocol).verdict is Verdict.HOLDS
