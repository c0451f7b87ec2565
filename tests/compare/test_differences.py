"""Transition differences between two versions of small protocols."""

from __future__ import annotations

from typing import Annotated

import pytest

from quorate.models.language import (
    Bag,
    Cluster,
    Crash,
    Fifo,
    Process,
    Protocol,
    Range,
    Ref,
    action,
    cluster,
    durable,
    initial,
    message,
    receive,
    require,
    shared,
    volatile,
)

from ..support.differences import find_differences, summarise


class Climb(Protocol):
    """A counter that increases by any amount, up to `top`."""

    top: int = 3
    at: Annotated[int, Range(0, "top")] = shared(0)

    @action
    def go(self, by: Annotated[int, Range(1, "top")]) -> None:
        self.at += by


class Careful(Climb):
    def go(self, by: Annotated[int, Range(1, "top")]) -> None:
        require(self.at + by <= self.top)
        self.at += by


class FartherFromOne(Climb):
    def go(self, by: Annotated[int, Range(1, "top")]) -> None:
        self.at += by + (1 if by == 3 or self.at == 1 else 0)


class Renamed(Climb):
    def go(self, by: Annotated[int, Range(1, "top")]) -> None:
        require(False)

    @action
    def leap(self, by: Annotated[int, Range(1, "top")]) -> None:
        self.at += by


class FromOne(Climb):
    at: Annotated[int, Range(0, "top")] = shared(1)


class FromAnywhere(Climb):
    @initial
    def begin(self, at: Annotated[int, Range(0, "top")]) -> None:
        self.at = at


class Asserting(Climb):
    def go(self, by: Annotated[int, Range(1, "top")]) -> None:
        assert self.at < 2
        self.at += by


def test_guard_equal_to_a_bound_is_not_a_difference() -> None:
    assert summarise(Climb(), Careful()) == []


def test_unpruned_divergence_is_preferred_to_a_shorter_pruned_one() -> None:
    assert summarise(Climb(), FartherFromOne()) == [("go", 2, "", "")]
    assert summarise(Climb(top=1), FartherFromOne(top=1)) == []
    # nothing but what leaves them
    assert summarise(Climb(top=2), FartherFromOne(top=2)) == [("go", 2, "", "it is pruned by the bound top")]


def test_renamed_action_is_removed_and_added() -> None:
    assert summarise(Climb(), Renamed()) == [
        ("go", 1, "", "the guard is not met"),
        ("leap", 1, "there is no such step", ""),
    ]


def test_changed_initial_state_diverges_at_length_zero() -> None:
    assert summarise(Climb(), FromOne()) == [("initial", 0, "", "")]
    assert summarise(Climb(), FromAnywhere()) == [
        ("initial", 0, "", "there is no such initial state"),
        ("begin", 0, "there is no such initial state", ""),
    ]


def test_failing_assertion_is_a_difference() -> None:
    (found,) = find_differences(Climb(), Asserting())
    assert (found.length, found.base.refused) == (2, "")
    assert found.candidate.refused.startswith("it fails with AssertionError: self.at < 2 at ")
    assert (found.base.run.length, found.candidate.run.length, found.shown_by) == (2, 1, found.base.run)


@message
class Order:
    number: Annotated[int, Range(0, 2)]


class Desk(Process):
    orders: Annotated[int, Range(0, 2)] = durable(0)
    busy: bool = volatile(False)

    @action
    def order(self, to: Ref[Desk]) -> None:
        require(to != self.id and self.orders < 2)
        self.orders += 1
        self.send(to, Order(self.orders))


class Clerk(Desk):
    @receive
    def on_order(self, m: Order) -> None:
        self.busy = True


class Sleepy(Clerk):
    busy: bool = durable(False)


class Typist(Desk):
    """A clerk with a renamed handler and an extra field."""

    typed: Annotated[int, Range(0, 9)] = durable(0)

    @receive
    def typing(self, m: Order) -> None:
        self.busy = True
        self.typed = m.number


class Office(Protocol):
    crashes: int = 1
    clerks: Cluster[Clerk] = cluster(2)
    network: Bag | Fifo = Bag(loses=True)
    faults = (Crash("crashes"),)


class Queueing(Office):
    network = Fifo(loses=True)


class Typing(Office):
    clerks: Cluster[Typist] = cluster(2)  # type: ignore[assignment]


WAITS = "the message Order(number=2) from clerks[0] to clerks[1] is behind another one in its queue"


@pytest.mark.parametrize(
    ("candidate", "found"),
    [
        (Office, []),
        (Typing, []),
        (Office.with_process(Sleepy), [("crash", 3, "", "")]),
        (Queueing, [("clerks.on_order", 3, "", WAITS), ("lose", 3, "", "")]),
    ],
)
def test_messages_and_faults_are_compared_by_content(candidate: type[Protocol], found: list[object]) -> None:
    assert summarise(Office(), candidate()) == found
