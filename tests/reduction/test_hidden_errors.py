"""Errors in properties that more messages would prevent."""

from __future__ import annotations

from typing import Annotated

import pytest

from quorate.checker import ModelFailed, check
from quorate.checker.reduction.network_reads import find_network_reads
from quorate.models.language import (
    Bag,
    Cluster,
    MessageSet,
    Process,
    Protocol,
    Range,
    Ref,
    action,
    cluster,
    durable,
    heard,
    invariant,
    message,
    only,
    receive,
    require,
    vacuous_unless,
)

from ..programs import compile_once

LIMITS = (1, 2)


@message
class Order:
    pass


@message
class Receipt:
    pass


class Shop(Process):
    orders: Annotated[int, Range(0, 1)] = durable(0)
    supplier: Ref[Shop] | None = durable(None)

    @action
    def order(self) -> None:
        require(self.orders == 0)
        self.orders = 1
        self.broadcast(Order())

    @receive
    def on_order(self, m: Order, sender: Ref[Shop]) -> None:
        self.send(sender, Receipt())

    @receive
    def on_receipt(self, m: Receipt, sender: Ref[Shop]) -> None:
        self.supplier = sender

    def share(self) -> int:
        return 1 // self.orders


class Bank(Process):
    is_open: bool = durable(True)


def _divides_by_receipts(p: Market) -> bool:
    _ = 1 // len(p.sent(Receipt))
    return True


class Market(Protocol):
    """More messages may prevent an error in the `hides_*` properties, but not in the `shows_*` ones."""

    shops: Cluster[Shop] = cluster(2)
    banks: Cluster[Bank] = cluster(1)
    network = Bag(copies=1)

    def served(self) -> frozenset[Ref[Shop]]:
        return frozenset(m.to for m in self.sent(Receipt))

    def is_open(self, who: Ref[Process]) -> bool:
        return self.banks[who].is_open

    @invariant
    def hides_key(self) -> bool:
        senders = {m.to: 1 for m in self.sent(Receipt)}
        _ = sum(senders[shop.id] for shop in self.shops if shop.orders)
        return True

    @invariant
    def hides_key_of_comprehension(self) -> bool:
        _ = sum({each: 1 for each in self.served()}[shop.id] for shop in self.shops)
        return True

    @invariant
    def hides_key_of_display(self) -> bool:
        _ = {True: 1}[len(self.served()) > 0]
        return True

    @invariant
    def hides_key_behind_test(self) -> bool:
        if self.served():
            return True
        buyers = {shop.id: 1 for shop in self.shops if shop.orders}
        _ = sum(buyers[shop.id] for shop in self.shops)
        return True

    @invariant
    def hides_index(self) -> bool:
        _ = sorted(1 for m in self.sent(Receipt))[0]
        return True

    @invariant
    def hides_negative_index(self) -> bool:
        limits, index = sorted(shop.orders for shop in self.shops), len(self.served()) - 3
        _ = limits[index] if index < len(limits) else 0
        return True

    @invariant
    def hides_division(self) -> bool:
        _ = 4 % len(self.served())
        return True

    @invariant
    def hides_maximum(self) -> bool:
        _ = max(self.shops[each].orders for each in self.served())
        return True

    @invariant
    def hides_only(self) -> bool:
        _ = only(self.served())
        return True

    @invariant
    def hides_zip(self) -> bool:
        _ = sum(a + b for a, b in zip(LIMITS, sorted(1 for each in self.served()), strict=True))
        return True

    @invariant
    def hides_none_behind_test(self) -> bool:
        _ = sum(self.shops[shop.supplier].orders for shop in self.shops if shop.id not in self.served())
        return True

    @invariant
    def hides_helper_behind_return(self) -> bool:
        if self.served():
            return True
        _ = sum(shop.share() for shop in self.shops)
        return True

    @invariant
    def hides_behind_any(self) -> bool:
        _ = any(self.shops[each].share() > 0 for each in self.served())
        return True

    @invariant
    def hides_in_receiver(self) -> bool:
        _ = sum(self.shops[a.id if self.served() else b.id].share() for a in self.shops for b in self.shops)
        return True

    @invariant
    def hides_other_cluster(self) -> bool:
        _ = all(self.is_open(shop.id) for shop in self.shops if not self.served())
        return True

    @invariant
    @vacuous_unless(_divides_by_receipts)
    def hides_in_witness(self) -> bool:
        return True

    @invariant
    def shows_for_each_message(self) -> bool:
        return all(self.shops[m.to].share() > 0 for m in self.sent(Receipt))

    @invariant
    def shows_or_is_violated(self) -> bool:
        for m in self.sent(Receipt):
            if m.to == m.sender:
                return False
        return len(self.served()) < 3 and all(shop.share() > 0 for shop in self.shops)

    @invariant
    def shows_nothing_if_tested(self) -> bool:
        limits, index = sorted(shop.orders for shop in self.shops), len(self.served()) - 3
        _ = limits[index] if 0 <= index < len(limits) else len(self.served()) // 2
        return True


NAMES = [name for name in vars(Market) if name.startswith(("hides", "shows"))]


@pytest.mark.parametrize("name", NAMES)
def test_only_an_error_that_messages_can_hide_prevents_the_reduction(name: str) -> None:
    reason = find_network_reads(compile_once(Market), [name]).why_not
    if name.startswith("hides"):
        assert reason.startswith(f"{name} may raise an error with some messages and not with more, at {__file__}:")
    else:
        assert not reason


def test_error_before_a_reply_is_reported() -> None:
    with pytest.raises(ModelFailed, match="hides_key raised KeyError"):
        check(Market(), properties=["hides_key"], any_messages=True, exactly=True)


class Buyer(Shop):
    @action
    def settle(self) -> None:
        prices = {each: 1 for each in heard(self, Receipt())}
        _ = sum(prices[each] for each in self.peers)
        require(len(heard(self, Receipt())) > 0)
        self.orders = 0


class Buyers(Protocol):
    shops: Cluster[Buyer] = cluster(2)
    network = MessageSet()

    @invariant
    def has_shops(self) -> bool:
        return len(self.shops) == 2


def test_step_with_a_lookup_that_needs_messages_fails() -> None:
    with pytest.raises(ModelFailed, match="KeyError"):
        check(Buyers(), exactly=True)
