"""Domains too large to enumerate are rejected instead of hanging the search."""

from typing import Annotated

import pytest

from quorate.checker import bmc, check, prove, simulate
from quorate.models.language import Protocol, Range, action, initial, invariant, require, shared

from ..language.errors import raises_code

Number = Annotated[int, Range(0, "top")]
HUGE = 10**9


class Toggle(Protocol):
    top: int = 2
    on: bool = shared(False)
    last: bool = shared(False)

    @action
    def flip(self) -> None:
        self.on = not self.on

    @invariant
    def positive(self) -> bool:
        return self.top > 0


class AnyStart(Toggle):
    @initial
    def start(self, n: Number) -> None:
        self.last = n == self.top


class SetStart(Toggle):
    @initial
    def start(self, some: frozenset[Number]) -> None:
        self.last = all(n in some for n in self.domain(Number))

    @invariant
    def not_last(self) -> bool:
        return not self.last


class GuardedStart(Toggle):
    @initial
    def start(self, n: Number) -> None:
        require(n == self.top)


class NestedStart(Toggle):
    @initial
    def start(self, pair: tuple[Number, bool]) -> None:
        self.on = pair[1]


class DomainInProperty(Toggle):
    @invariant
    def bounded(self) -> bool:
        return all(n <= self.top for n in self.domain(Number))


class DomainInAction(Toggle):
    def flip(self) -> None:
        self.on = any(n > 1 for n in self.domain(Number))


@pytest.mark.parametrize("run", [check, simulate])
@pytest.mark.parametrize("model", [AnyStart, GuardedStart, NestedStart])
def test_too_many_initial_arguments_are_rejected(model, run):
    assert check(model(), engine="reference", exactly=True)
    with raises_code("input-limit", "start"):
        run(model(top=HUGE), engine="reference")


def test_native_search_rejects_too_many_initial_arguments():
    with raises_code("input-limit", "start"):
        check(AnyStart(top=HUGE), engine="native", exactly=True)


@pytest.mark.parametrize("engine", ["reference", None])
@pytest.mark.parametrize("model", [DomainInProperty, DomainInAction])
def test_oversized_domain_is_rejected_with_its_line(model, engine):
    assert check(model(), engine="reference", exactly=True)
    with raises_code("input-limit") as caught:
        check(model(top=HUGE), exactly=True, **({"engine": engine} if engine else {}))
    assert "self.domain(Number)" in caught.value.place.source()


def test_symbolic_engine_may_exceed_the_limit_on_initial_arguments():
    assert prove(SetStart(top=30), ["positive"], jobs=1)


def test_bmc_rejects_a_counterexample_that_it_cannot_confirm_by_enumeration():
    assert bmc(SetStart(), 0).violation.name == "not_last"
    with raises_code("input-limit", "start"):
        bmc(SetStart(top=30), 0)
