"""`every(...)` inside a value has the keys of the running check, in steps, properties, specifications and proofs."""

import pytest

from quorate.checker import check, prove
from quorate.checker.semantics import System
from quorate.models.language import ModelError

from ..codegen.lower.harness import load

POLLS = """\
from __future__ import annotations
import typing
from typing import Annotated
from quorate.models.language import *
Slot = Annotated[int, Range(0, "top")]
@record
class Poll:
    votes: Map[Slot, bool]
def fresh(vote: bool) -> Poll:
    return Poll(every(vote))
class Polls(typing.Protocol):
    poll: Poll
def is_unanimous(p: Has[Polls]) -> bool:
    return all(member.poll in (fresh(False), fresh(True)) for member in p.members)
class Node(Process):
    poll: Poll = durable(fresh(False))
    @action
    def flip(self) -> None:
        self.poll = fresh(not self.poll.votes[0])
class Model(Protocol):
    nodes: Cluster[Node] = cluster(2)
    top: int = 1
    invariants = (is_unanimous,)
    def is_reset(self) -> bool:
        return all(node.poll == Poll(every(False)) for node in self.nodes)
    def is_in_a_set(self) -> bool:
        return all(node.poll in {Poll(every(False))} for node in self.nodes)
class Switch(Protocol):
    top: int = 1
    poll: Poll = shared(fresh(False))
    @action
    def put(self, vote: bool) -> None:
        self.poll = Poll(every(vote))
class Refining(Protocol):
    top: int = 1
    vote: bool = shared(False)
    @action
    def flip(self) -> None:
        self.vote = not self.vote
    @refines(Switch)
    def is_a_switch(self, spec: Switch) -> None:
        spec.poll = Poll(every(self.vote))
class Settling(Switch):
    @invariant
    def has_votes(self) -> bool:
        return self.poll.votes[0] == self.poll.votes[self.top]
"""


def keys_after_a_step(system):
    ((_, start),) = system.initial()
    _, outcome = next(iter(system.attempts(start.state)))
    return list(outcome.state.processes[0][0].votes)


def test_systems_with_different_bounds_share_a_function(tmp_path):
    module = load(tmp_path, POLLS)
    small, large = System(module.Model(top=1)), System(module.Model(top=3))
    assert [keys_after_a_step(system) for system in (small, large, small)] == [[0, 1], [0, 1, 2, 3], [0, 1]]
    assert repr(module.fresh(True).votes) == "every(True)"


@pytest.mark.parametrize("engine", ["reference", "native"])
@pytest.mark.parametrize("name", ["Model", "Refining"])
def test_property_has_the_keys_too(name, engine, tmp_path):
    assert check(getattr(load(tmp_path, POLLS), name)(top=2), engine=engine, exactly=True)


def test_proof_lifts_the_bound_on_the_keys(tmp_path):
    proof = prove(load(tmp_path, POLLS).Settling(), any=["top"])
    assert proof


@pytest.mark.parametrize("method", ["is_reset", "is_in_a_set"])
def test_comparison_in_code_that_is_not_compiled_is_an_error(method, tmp_path):
    system = System(load(tmp_path, POLLS).Model())
    ((_, start),) = system.initial()
    with pytest.raises(ModelError) as raised:
        getattr(system.new_view().load(start.state), method)()
    assert raised.value.code == "unknown-call"
