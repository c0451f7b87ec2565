"""A second attempt at a log inherits nothing from the first, and a property never sees only part of a domain."""

from typing import Annotated

import pytest

from quorate.checker.semantics import System
from quorate.logs import Crashes, Takes, tracking
from quorate.models.language import (
    Cluster,
    LostDisk,
    Process,
    Protocol,
    Range,
    action,
    cluster,
    durable,
    initial,
    invariant,
)

from .helpers import outcome, validate

Count = Annotated[int, Range(0, 9)]


class Counter(Process):
    count: Count = durable(0)
    choice: bool | None = durable(None)
    is_armed: bool = durable(False)

    @action
    def add(self) -> None:
        self.count += 1

    @action
    def choose(self, choice: bool) -> None:
        self.choice = choice

    @action
    def arm(self) -> None:
        self.is_armed = True


class Counters(Protocol):
    nodes: Cluster[Counter] = cluster(2)


A, B = System(Counters()).refs


def test_a_fault_condition_reads_the_state_of_each_crash():
    class Wiped(Counters):
        faults = (LostDisk(times=2, when="is_empty"),)

        def is_empty(self, node: Counter) -> bool:
            return node.count == 0

    assert outcome(Wiped(), [Crashes(A), Takes(B, "add"), Crashes(A)]) == "accepted"
    assert outcome(Wiped(), [Crashes(A), Takes(A, "add"), Crashes(A)]) == ("fault", 3)


@pytest.mark.parametrize("roomy", [False, True])
def test_a_refusal_comes_from_the_initial_state_that_explains_most(roomy):
    class Limited(Counters):
        roomy: bool = False

        @initial
        def start(self, choice: bool) -> None:
            for node in self.nodes:
                node.choice = choice

        @invariant
        def stays_empty(self) -> bool:
            return all(node.choice == self.roomy or node.count == 0 for node in self.nodes)

        @invariant
        def stays_low(self) -> bool:
            return all(node.count < 3 for node in self.nodes)

    refusal = validate(Limited(roomy=roomy), [Takes(A, "add")] * 3).refusal
    assert (refusal.violated, refusal.line) == ("stays_low", 3)


@pytest.mark.parametrize("wanted", [False, True])
def test_an_unlogged_step_is_tried_with_the_choices_that_failed_without_it(wanted):
    class Armed(Counters):
        wanted: bool = False

        @invariant
        def counts_when_ready(self) -> bool:
            is_chosen = any(node.choice == self.wanted for node in self.nodes)
            return all(node.count == 0 or (node.is_armed and is_chosen) for node in self.nodes)

    events = [Takes(A, "choose"), Takes(B, "add")]
    assert outcome(Armed(wanted=wanted), events) == ("property", 2)
    assert outcome(Armed(wanted=wanted), events, unlogged=["arm"]) == "accepted"


def test_a_domain_that_is_too_large_is_not_cut_short(monkeypatch):
    class Enumerating(Counters):
        @invariant
        def leaves_room(self) -> bool:
            return all(node.count + other < 10 for node in self.nodes for other in self.domain(Count))

    monkeypatch.setattr(tracking, "MAX_DOMAIN", 10)
    assert outcome(Enumerating(), [Takes(A, "add")]) == ("property", 1)
    monkeypatch.setattr(tracking, "MAX_DOMAIN", 5)
    assert outcome(Enumerating(), [Takes(A, "add")]) == "inconclusive"
