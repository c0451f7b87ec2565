"""Automatic bounds raise a bound that prunes no step, and say "complete" only if no parameter limits the search."""

from __future__ import annotations

from typing import Annotated

import pytest

from quorate.checker import check, check_for
from quorate.checker.core.runs import Search
from quorate.checker.frontend import compile_model
from quorate.checker.strategies.bounds.facts import Bounds
from quorate.models.language import (
    Map,
    Protocol,
    Range,
    action,
    constraint,
    derived,
    every,
    fits,
    invariant,
    require,
    shared,
)
from quorate.models.raft import Raft

from ..tiers import thin
from .plans import keep_only, plan

Floor = Annotated[int, Range(0, "floors")]


class Lift(Protocol):
    """The display fails on the fourth floor."""

    floors: int = 2
    shown: bool = shared(True)
    used: bool = shared(False)

    def arrive(self, floor: int) -> None:
        self.used = True
        self.shown = floor != 4

    @invariant
    def is_shown(self) -> bool:
        return self.shown


class Argument(Lift):
    @action
    def call(self, floor: Floor) -> None:
        self.arrive(floor)


class Guard(Lift):
    at: Floor = shared(0)

    @action
    def climb(self) -> None:
        require(self.at < self.floors)
        self.at += 1
        self.arrive(self.at)


class Branch(Guard):
    def climb(self) -> None:
        self.at = min(self.at + 1, self.floors)
        self.arrive(self.at)


class Keys(Lift):
    lamps: Map[Floor, bool] = shared(every(False))

    @action
    def rise(self) -> None:
        self.arrive(len(self.lamps) - 1)


class OnlyOneUp(Keys):
    floors: int = 3


class Source(Lift):
    """The guard reads a parameter from which the range is derived."""

    top: int = derived("floors + 1")
    at: Annotated[int, Range(0, "top")] = shared(0)

    @action
    def climb(self) -> None:
        require(self.at < self.floors)
        self.at += 1
        self.arrive(self.at)


class Constrained(Lift):
    at: Annotated[int, Range(0, 9)] = shared(0)

    @action
    def climb(self) -> None:
        self.at += 1
        self.arrive(self.at)

    @constraint
    def is_low(self) -> bool:
        return self.at < self.floors + 1


class Even(Argument):
    @fits
    def is_even(self) -> bool:
        return self.floors % 2 == 0


class Coupled(Argument):
    stops: int = 2

    @action
    def wait(self, stop: Annotated[int, Range(0, "stops")]) -> None:
        self.used = stop > 0

    @fits
    def stops_everywhere(self) -> bool:
        return self.stops == self.floors


class Sum(Lift):
    """Pruned steps are counted under `cellars`, which cannot be raised."""

    cellars: int = 0
    at: Annotated[int, Range(0, "cellars + floors")] = shared(0)

    @fits
    def has_no_cellar(self) -> bool:
        return self.cellars == 0

    @action
    def climb(self) -> None:
        self.at += 1
        self.arrive(self.at)


class Capped(Argument):
    @fits
    def is_low(self) -> bool:
        return self.floors <= 2


class Constant(Lift):
    at: Annotated[int, Range(0, 9)] = shared(0)

    @action
    def climb(self) -> None:
        require(self.at < self.floors)
        self.at += 1
        self.arrive(self.at)


class Unreached(Lift):
    at: Floor = shared(0)

    @action
    def climb(self) -> None:
        self.at = 1
        self.arrive(self.at)


FAULTY = [Argument, Guard, Branch, Keys, OnlyOneUp, Source, Constrained, Even, Coupled, Sum]


def searched_sizes(protocol):
    return [run.parameters for run in plan(protocol).runs if isinstance(run, Search)]


@thin("Coupled", "Guard", "Argument", "Branch", "Even")
@pytest.mark.parametrize("model", FAULTY)
def test_a_required_search_has_the_bug(model):
    declared = check(model(), engine="reference", exactly=True)
    assert declared.verdict == "holds"
    assert Bounds.of(compile_model(model), model()).can_be_raised("floors", declared.cut)
    assert any(check(model(**each), engine="reference", exactly=True).violations for each in searched_sizes(model()))


def test_large_model_has_no_further_searches():
    assert all(run.purpose != "next sizes" for run in plan(Raft()).runs)


@pytest.mark.parametrize("model", [Argument, Source])
def test_bug_is_found_without_time_or_random_walks(model, monkeypatch):
    keep_only(monkeypatch, lambda run: isinstance(run, Search))
    result = check_for(model())
    assert (result.verdict, result.parameters) == ("violated", model(floors=4).parameters)


@thin(sample=1)
@pytest.mark.usefixtures("until_decided")
@pytest.mark.parametrize(
    ("model", "complete", "unraised"),
    [(Unreached, True, ()), (Capped, False, ("floors",)), (Constant, False, ("floors",))],
)
def test_search_is_complete_only_if_no_parameter_limits_it(model, complete, unraised):
    result = check_for(model())
    assert (result.verdict, result.coverage.complete, result.coverage.unraised) == ("holds", complete, unraised)
