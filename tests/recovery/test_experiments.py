"""The test that a stall names is confirmed by experiment, and the attempt to recover is a trace."""

from __future__ import annotations

import json
import pickle
from itertools import islice
from typing import Annotated

import networkx
import pytest

from quorate.checker import check, replay
from quorate.checker.loading.model import load
from quorate.checker.semantics import Outcome, System
from quorate.checker.semantics.traversal import BreadthFirst
from quorate.models.language import (
    Bag,
    Cluster,
    Process,
    Protocol,
    Range,
    Ref,
    action,
    cluster,
    durable,
    initial,
    message,
    present,
    receive,
    recovery_goal,
    require,
)
from quorate.traces.explanation.stalls.probing import Probe
from quorate.traces.moments import StallPart
from quorate.traces.stored.decoding import read

Page = Annotated[int, Range(0, 2)]


@message
class Offer:
    page: Page


@message
class Receipt:
    is_taken: bool


class Printer(Process):
    is_warm: bool = durable(False)
    page: Page = durable(1)

    @action
    def warm_up(self) -> None:
        require(not self.is_warm)
        self.is_warm = True

    @action
    def offer(self) -> None:
        require(self.is_warm)
        self.broadcast(Offer(self.page), to=Binder)

    @receive
    def on_receipt(self, m: Receipt) -> None:
        if m.is_taken:
            self.page = 2


class Binder(Process):
    """It takes the first page, and then refuses the second for ever."""

    has_room: bool = durable(False)
    pages: Page = durable(0)
    is_bound: bool = durable(False)

    @receive
    def on_offer(self, m: Offer, sender: Ref[Printer]) -> None:
        if m.page == 1 or self.has_room:
            self.pages = max(self.pages, m.page)
            self.send(sender, Receipt(True))
        else:
            self.send(sender, Receipt(False))

    @action
    def bind(self) -> None:
        require(self.pages == 2)
        self.is_bound = True


class Shop(Protocol):
    printers: Cluster[Printer] = cluster(1)
    binders: Cluster[Binder] = cluster(1)
    network = Bag(copies=1)

    @recovery_goal()
    def binds(self) -> bool:
        return all(binder.is_bound for binder in self.binders)


def find_trace(model):
    return check(model(), recovery=True, exactly=True, engine="reference").violation.trace


def list_parts(trace, part):
    return [reason.expression for reason in trace.why if reason.part is part]


@pytest.fixture(scope="module")
def trace():
    return find_trace(Shop)


def test_the_cause_comes_before_the_guard_that_waits_for_it_and_a_finished_action_is_none(trace):
    assert list_parts(trace, StallPart.OBSTACLE) == ["m.page == 1 or self.has_room", "self.pages == 2"]
    assert list_parts(trace, StallPart.EXPERIMENT) == ["without the first test, recovery reaches the goal"]


def test_experiments_leave_the_model_as_it_is(trace):
    assert replay(trace.export("json"), Shop).outcome == "reproduced"


class Apprentice(Binder):
    is_apprentice: bool = durable(False)

    @action
    def improvise(self) -> None:
        require(not self.is_apprentice)
        self.is_bound = True


class School(Shop):
    binders: Cluster[Apprentice] = cluster(1)

    @initial
    def enrol(self) -> None:
        for binder in self.binders:
            binder.is_apprentice = True


def test_a_role_is_no_cause_although_recovery_succeeds_without_it():
    trace = find_trace(School)
    assert list_parts(trace, StallPart.OBSTACLE)[0] == "m.page == 1 or self.has_room"
    assert "self.is_apprentice" in list_parts(trace, StallPart.OTHER_OBSTACLE)


class Unequipped(Binder):
    has_glue: bool = durable(False)
    has_thread: bool = durable(False)
    has_room: bool = durable(True)

    def bind(self) -> None:
        require(self.has_glue)
        require(self.has_thread)
        super().bind()


def test_a_guard_that_hides_another_is_confirmed_with_it():
    trace = find_trace(Shop.with_process(Unequipped))
    assert list_parts(trace, StallPart.OBSTACLE) == ["self.has_glue"]
    assert list_parts(trace, StallPart.EXPERIMENT) == ["without that test and 1 later one, recovery reaches the goal"]


class Coverless(Binder):
    cover: Page | None = durable(None)

    def bind(self) -> None:
        self.is_bound = present(self.cover) > 0


def test_without_a_confirmed_cause_the_guard_nearest_to_the_goal_is_named():
    trace = find_trace(Shop.with_process(Coverless))
    assert list_parts(trace, StallPart.OBSTACLE) == ["self.cover is not None"]
    assert list_parts(trace, StallPart.EXPERIMENT) == ["no test was found whose removal lets recovery get further"]


class Looping(Binder):
    def bind(self) -> None:
        require(self.has_room)
        while not self.has_room:
            self.pages = 0
        self.is_bound = True


def test_a_loop_that_an_experiment_makes_endless_is_stopped():
    trace = find_trace(Shop.with_process(Looping))
    assert list_parts(trace, StallPart.OBSTACLE) == ["self.has_room"]


def test_the_attempt_is_a_trace_with_states(trace):
    actions = [step["action"] for step in trace.attempt.steps[1:]]
    assert actions[:4] == ["warm_up", "offer", "on_offer", "on_receipt"]
    assert trace.attempt.steps[3]["state"]["processes"]["binders[0]"]["pages"] == 1
    assert "pages  0 -> 1" in trace.export("text")
    assert pickle.loads(pickle.dumps(trace)).attempt.steps == trace.attempt.steps


def test_a_saved_trace_has_the_attempt_as_a_trace_that_replays(trace):
    saved = json.loads(trace.export("json"))
    assert replay(json.dumps(saved["attempt"]), Shop).outcome == "reproduced"
    assert read(json.dumps(saved), trace.system).attempt.steps == saved["attempt"]["steps"]


class Reliable(Shop):
    @recovery_goal(reliable=True, when=lambda shop: any(binder.pages == 1 for binder in shop.binders))
    def binds(self) -> bool:
        return super().binds()


def test_both_graphs_go_on_with_the_attempt():
    trace = find_trace(Reliable)
    actions = [step["action"] for step in (*trace.steps[2:], trace.attempt.steps[1])]
    assert actions == ["offer", "on_offer", "on_receipt"]
    path, events = trace.to_networkx(), trace.causality()
    assert networkx.is_path(path, range(trace.length + trace.attempt.length + 1))
    for graph in (path, events):
        marked = [number for number, is_attempt in graph.nodes(data="attempt") if is_attempt]
        assert marked == list(range(4, 4 + trace.attempt.length))
    assert {(source, kind) for source, _, kind in events.in_edges(4, data="kind")} == {(2, "program"), (3, "message")}


def list_outcomes(system, state):
    return [(step, tried) for step, tried in system.attempts(state) if isinstance(tried, Outcome)]


@pytest.mark.parametrize("name", ["raft", "zab", "pbft", "raft.timed_lease"])
def test_probed_copies_take_the_same_steps_as_the_model(name):
    model = load(name, []).model
    plain, probed, probe = System(model()), System(model()), Probe({})
    probed.moves.substitute = probe.substitute

    def list_successors(state):
        expected = list_outcomes(plain, state)
        assert list_outcomes(probed, state) == expected
        return [outcome.state for _, outcome in expected]

    assert len(list(islice(BreadthFirst([None], list_successors), 60))) == 60
    assert probe.seen
