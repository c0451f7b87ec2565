"""Uses of `domain` that prevent a proof or a reduction."""

from __future__ import annotations

from quorate.checker import prove
from quorate.checker.frontend import compile_model
from quorate.checker.parameters.subjects import message_only_bounds
from quorate.models.language import Bag, Protocol, invariant

from ..language.errors import raises_code
from .values import Item, Listed, Number, Person


class Endless(Listed):
    @invariant
    def none_is_last(self) -> bool:
        return all(any(a < b for b in self.domain(Number)) for a in self.domain(Number))


class Zipped(Listed):
    @invariant
    def side_by_side(self) -> bool:
        pairs = zip(self.domain(Item), self.domain(Person), strict=False)
        return all(item.who is None for item, who in pairs if who in self.met)


class Roomy(Protocol):
    top: int = 2
    network = Bag(capacity="top")

    @invariant
    def few(self) -> bool:
        return len(self.domain(Number)) < 4


def test_unbounded_proof_rejects_iteration_over_an_unbounded_domain() -> None:
    with raises_code("no-symbolic-meaning", "int"):
        prove(Endless(), ["none_is_last"], (), unbounded=["top"], jobs=1)


def test_zipping_records_with_their_symbols_breaks_symmetry() -> None:
    assert compile_model(Zipped).asymmetric == {"Person"}


def test_capacity_that_also_bounds_a_domain_is_not_only_a_message_bound() -> None:
    assert message_only_bounds(compile_model(Roomy)) == ()
