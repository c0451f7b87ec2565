"""Where going through a domain must stop a proof or a reduction."""

from __future__ import annotations

import pytest

from quorate.checker import prove
from quorate.checker.frontend import compile_model
from quorate.checker.ir.roles import only_on_messages
from quorate.models.language import Bag, ModelError, Protocol, invariant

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


def test_what_is_false_within_each_bound_is_not_proved_for_all() -> None:
    with pytest.raises(ModelError, match="goes through every int"):
        prove(Endless(), ["none_is_last"], (), unbounded=["top"], jobs=1)


def test_records_do_not_stand_side_by_side_with_the_symbols_in_them() -> None:
    assert compile_model(Zipped).asymmetric == {"Person"}


def test_a_bound_on_messages_that_ends_a_domain_is_more_than_that() -> None:
    assert only_on_messages(compile_model(Roomy)) == ()
