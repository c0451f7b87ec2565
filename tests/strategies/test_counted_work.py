"""Costly properties and shrinking count their work, so that both end at the same point on every machine."""

from __future__ import annotations

from typing import Annotated

import pytest

from quorate.checker import check, shrink, simulate
from quorate.checker.core.property_price import PropertyPrice
from quorate.checker.pipeline.planning import plan
from quorate.checker.runtime.meter import allowing, charge, check_allowance, exempt_from_allowances, measuring
from quorate.checker.strategies.traces import shrinking
from quorate.models.language import Bag, Protocol, Range, action, invariant, shared
from quorate.testing import assert_holds

from ..recovery import mirror


class Cheap(Protocol):
    rounds: int = 1
    left: Annotated[int, Range(0, 99)] = shared(0)
    right: Annotated[int, Range(0, 99)] = shared(0)

    @action
    def turn_left(self) -> None:
        self.left = (self.left + 1) % 10

    @action
    def turn_right(self) -> None:
        self.right = (self.right + 1) % 100

    @invariant
    def is_low(self) -> bool:
        return sum(self.left for _ in range(self.rounds)) < 9 * self.rounds


def count_work(work):
    with measuring() as cost:
        work()
    return cost.seconds


@pytest.mark.parametrize("search", [check, simulate])
def test_a_costly_invariant_is_charged_on_the_reference_engine(search):
    cheap, costly = (count_work(lambda r=rounds: search(Cheap(rounds=r), engine="reference")) for rounds in (1, 20_000))
    assert costly > 3 * cheap


def test_a_usual_property_costs_nothing_more():
    price = PropertyPrice()

    def evaluate():
        for _ in range(20):
            with price:
                sum(number for number in range(500))

    assert count_work(evaluate) == 0


def test_shrinking_ends_at_its_allowance_and_the_command_goes_further(monkeypatch):
    monkeypatch.setattr(shrinking, "ALLOWANCE_SECONDS", 0.0)
    found = simulate(Cheap(), engine="reference", seed=3).violation
    assert found.length > 9
    monkeypatch.setattr(shrinking, "ALLOWANCE_SECONDS", 0.01)
    monkeypatch.setattr(shrinking, "EXPLICIT_EFFORT", 1000)
    assert shrink(found).length == 9


def test_only_the_spent_allowance_ends():
    with allowing(10) as outer:
        with allowing(1) as inner, measuring():
            with exempt_from_allowances():
                charge(5)
                check_allowance()
            check_allowance()
            charge(2)
            check_allowance()
            pytest.fail("the block went on")
        assert (inner.is_spent, outer.is_spent, round(outer.remaining)) == (True, False, 8)
        with allowing(100):
            charge(9)
            check_allowance()
        pytest.fail("the outer block went on")
    assert outer.is_spent


@pytest.mark.usefixtures("given_bounds")
def test_the_optional_search_ends_at_a_count(monkeypatch):
    monkeypatch.setattr(plan, "OPTIONAL_WORK", 0.0)
    with pytest.warns(Warning, match="unbounded network did not finish"):
        result = assert_holds(Bounded(versions=2))
    assert "unfinished-search:unbounded" in [warning.name for warning in result.warnings]


class Bounded(mirror.Mirroring):
    messages: int = 2
    network = Bag(capacity="messages")
