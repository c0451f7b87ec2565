"""The code that is generated for random walks, and the steering of walks."""

from __future__ import annotations

from pathlib import Path
from random import Random
from typing import Annotated

import pytest

from quorate.checker import Verdict, check, simulate
from quorate.checker.codegen.layout.network import PooledFifoLayout
from quorate.checker.codegen.lower.code import Code, lower_model
from quorate.checker.engines.native.walks.cells import FAMILY
from quorate.models.language import (
    Bag,
    Cluster,
    Process,
    Protocol,
    Range,
    action,
    assume,
    cluster,
    constraint,
    durable,
    invariant,
    message,
    receive,
    require,
    shared,
)
from quorate.models.raft import Raft
from quorate.models.zab import Zab

from ...codegen.lower.harness import LoweringHarness
from ...support.network_models import FAULTS, NETWORKS, QUEUE_QUERIES, build_protocol
from ...tiers import thin
from ...zoo import ZOO
from ...zoo.registry import ZooEntry


def compare_steps(protocol: Protocol, length: int) -> None:
    harness = LoweringHarness(protocol, walks=True)
    for state in (*harness.reached(3), *harness.walk(Random(0), length)):
        harness.check(state)
    assert harness.compared


@thin(sample=30)
@pytest.mark.parametrize("shown", ZOO.values(), ids=ZOO)
def test_moves_give_the_reference_steps_in_the_zoo(shown: ZooEntry) -> None:
    compare_steps(shown.model(), 10)


@pytest.mark.parametrize("number", range(len(NETWORKS)))
def test_moves_give_the_reference_steps_on_every_network(tmp_path: Path, number: int) -> None:
    compare_steps(build_protocol(tmp_path, NETWORKS[number], FAULTS[number % len(FAULTS)], "under way"), 30)


class PoolingHarness(LoweringHarness):
    def _lower(self, slots: int, walks: bool) -> Code:
        return lower_model(self.program, self.system, self.evaluator, slots=slots, walks=walks, may_pool=True)


def compare_pooled_steps(protocol: Protocol, length: int, slots: int = 16) -> PoolingHarness:
    harness = PoolingHarness(protocol, slots, walks=True)
    assert isinstance(harness.code.packing.layout.network, PooledFifoLayout)
    for state in (*harness.reached(3), *harness.walk(Random(0), length)):
        harness.check(state)
        assert not harness.fits(state) or harness.code.decode(harness.code.encode(state)) == state
    assert harness.compared
    return harness


@thin(sample=4)
@pytest.mark.parametrize(("number", "asked"), list(enumerate(QUEUE_QUERIES)))
@pytest.mark.parametrize("disconnects", [False, True])
def test_queues_that_share_slots_give_the_reference_steps(
    tmp_path: Path, number: int, asked: str, disconnects: bool
) -> None:
    compare_pooled_steps(build_protocol(tmp_path, "Fifo()", FAULTS[number + 1], asked, restart=disconnects), 40)


def test_a_full_pool_is_left_to_the_reference_engine(tmp_path: Path) -> None:
    assert compare_pooled_steps(build_protocol(tmp_path, "Fifo()", "", "plain"), 40, slots=1).asked


@pytest.mark.parametrize("protocol", [Raft(entries=2, requests=2, crashes=1, messages=4), Zab()], ids=["raft", "zab"])
def test_skipped_properties_agree_along_a_walk(protocol: Protocol) -> None:
    compare_steps(protocol, 40)


@message
class Note:
    pass


class Writer(Process):
    sent: Annotated[int, Range(0, 2)] = durable(0)

    @action
    def write(self) -> None:
        require(self.sent < 2)
        self.sent += 1
        self.send(self.id, Note())

    @receive
    def on_note(self, m: Note) -> None:
        pass


class Crowded(Protocol):
    """One process's step is pruned or allowed by what the others do."""

    writers: Cluster[Writer] = cluster(3)
    room: int = 1
    network = Bag(capacity="room")

    @invariant
    def bounded(self) -> bool:
        return all(writer.sent <= 2 for writer in self.writers)


class Constrained(Crowded):
    room: int = 6

    @constraint
    def level(self) -> bool:
        return all(a.sent <= b.sent + 1 for a in self.writers for b in self.writers)


class Assumed(Crowded):
    room: int = 6

    @assume
    def level(self) -> bool:
        return all(a.sent <= b.sent + 1 for a in self.writers for b in self.writers)


@pytest.mark.parametrize("model", [Crowded, Constrained, Assumed])
def test_a_step_that_other_processes_blocked_is_tried_again(model: type[Protocol]) -> None:
    # Every maximal execution has six writes and six deliveries, so a shorter first walk has lost a step.
    for seed in range(6):
        assert simulate(model(), walks=1, seed=seed, engine="native").generated_states == 13


def test_walks_reach_exactly_the_reachable_states() -> None:
    walked = simulate(Constrained(), walks=2 * FAMILY, engine="native")
    assert walked.distinct_states == check(Constrained(), engine="reference", exactly=True).distinct_states


Digit = Annotated[int, Range(0, 7)]
Turns = Annotated[int, Range(0, 3)]


class Safe(Protocol):
    """Twelve right digits in a row open it and a wrong one jams it, so one unsteered walk in 8**12 succeeds."""

    a: Turns = shared(0)
    b: Turns = shared(0)
    c: Turns = shared(0)
    d: Turns = shared(0)
    jammed: bool = shared(False)

    @action
    def dial(self, digit: Digit) -> None:
        require(not self.jammed and self.d < 3)
        if digit != (self.a + self.b + self.c + self.d) % 8:
            self.jammed = True
        elif self.a < 3:
            self.a += 1
        elif self.b < 3:
            self.b += 1
        elif self.c < 3:
            self.c += 1
        else:
            self.d += 1

    @invariant
    def closed(self) -> bool:
        return self.d < 3


def test_steering_follows_a_chain_of_rare_steps() -> None:
    assert simulate(Safe(), walks=FAMILY, engine="native").verdict is Verdict.VIOLATED


def test_steered_walks_do_not_depend_on_the_thread_count() -> None:
    runs = [simulate(Constrained(), walks=3 * FAMILY + 5, steps=9, engine="native", threads=n) for n in (1, 3)]
    one, other = ((run.generated_states, run.distinct_states, dict(run.actions)) for run in runs)
    assert one == other
