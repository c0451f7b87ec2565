"""A range or symbol that numbers voters is raised only if their threshold follows."""

from typing import Annotated

import pytest

from quorate.checker.frontend import compile_model
from quorate.checker.parameters import ParameterRole
from quorate.checker.strategies.bounds.facts import Bounds
from quorate.models.language import (
    Map,
    Protocol,
    Range,
    Symbol,
    action,
    every,
    fits,
    invariant,
    record,
    require,
    shared,
)

Seat = Annotated[int, Range(1, "seats")]
Motion = Annotated[int, Range(1, "motions")]


class Delegate(Symbol, size="seats"):
    """A voter."""


@record
class Ballot:
    seat: Seat
    motion: Motion


class Assembly(Protocol):
    seats: int = 4
    motions: int = 2
    needed: int = 3
    passed: frozenset[Motion] = shared(frozenset())

    @invariant
    def one_passes(self) -> bool:
        return len(self.passed) <= 1


class ByMap(Assembly):
    choice: Map[Seat, Motion | None] = shared(every(None))

    def is_enough(self, votes: int) -> bool:
        return votes >= self.needed

    @action
    def vote(self, seat: Seat, motion: Motion) -> None:
        require(self.choice[seat] is None)
        self.choice |= {seat: motion}
        if self.is_enough(sum(each == motion for each in self.choice.values())):
            self.passed |= {motion}


class ByRecords(Assembly):
    cast: frozenset[Ballot] = shared(frozenset())

    @action
    def vote(self, seat: Seat, motion: Motion) -> None:
        self.cast |= {Ballot(seat, motion)}
        if sum(1 for each in self.cast if each.motion == motion) >= self.needed:
            self.passed |= {motion}


class BySymbols(Assembly):
    ayes: frozenset[Delegate] = shared(frozenset())

    @action
    def vote(self, delegate: Delegate) -> None:
        self.ayes |= {delegate}
        if len(self.ayes) >= self.needed:
            self.passed |= {1}


class ByMajority(ByMap):
    def is_enough(self, votes: int) -> bool:
        return 2 * votes > self.seats


class Constrained(ByMap):
    @fits
    def quorums_intersect(self) -> bool:
        return 2 * self.needed > self.seats


class Window(Assembly):
    last: Annotated[int, Range(0, "seats")] = shared(0)
    open: frozenset[Seat] = shared(frozenset())

    @action
    def issue(self) -> None:
        require(len(self.open) < self.needed)
        self.last += 1
        self.open |= {self.last}


@pytest.mark.parametrize(
    ("model", "role"),
    [
        (ByMap, ParameterRole.RULE),
        (ByRecords, ParameterRole.RULE),
        (BySymbols, ParameterRole.RULE),
        (ByMajority, ParameterRole.CLUSTER),
        (Constrained, ParameterRole.BOUND),
        (Window, ParameterRole.BOUND),
    ],
)
def test_only_voters_with_a_constant_threshold_stay_fixed(model, role):
    roles = Bounds.of(compile_model(model), model()).roles
    assert (roles["seats"], roles["motions"]) == (role, ParameterRole.BOUND)
