"""A shop charges a card once, and repeats the charge until the bank confirms it."""

from __future__ import annotations

from typing import Annotated

from quorate.models.language import (
    Bag,
    Cluster,
    Fairness,
    Network,
    Process,
    Protocol,
    Range,
    Ref,
    StrongFairness,
    WeakFairness,
    action,
    cluster,
    durable,
    eventually,
    fits,
    invariant,
    lemma,
    message,
    receive,
    require,
    retransmission,
    timer,
)

__all__ = [
    "Asserts",
    "CountingBank",
    "Inflates",
    "InflatesLate",
    "Misdirects",
    "OnTimer",
    "Switches",
    "Uncompiled",
    "UncompiledWrong",
]

Amount = Annotated[int, Range(0, "most")]


@message
class Charge:
    amount: Amount


@message
class Receipt:
    pass


class Bank(Process):
    charged: Amount = durable(0)
    times: Annotated[int, Range(0, 9)] = durable(0)

    @receive
    def on_charge(self, m: Charge, sender: Ref[Till]) -> None:
        self.charged = m.amount
        self.count()
        self.send(sender, Receipt())

    def count(self) -> None:
        self.times = 1


class CountingBank(Bank):
    """Not idempotent."""

    def count(self) -> None:
        self.times = min(self.times + 1, 9)


class Till(Process):
    price: Amount = durable(0)
    bank: Ref[Bank] | None = durable(None)
    is_paid: bool = durable(False)

    @action
    def sell(self, price: Amount, bank: Ref[Bank]) -> None:
        require(self.bank is None and price > 0)
        self.price = price
        self.bank = bank
        self.send(bank, Charge(price))

    @retransmission
    def repeat(self) -> None:
        require(not self.is_paid)
        if self.bank is not None:
            self.send(self.bank, Charge(self.price))

    @receive
    def on_receipt(self, m: Receipt) -> None:
        self.is_paid = True


class Shop(Protocol):
    tills: Cluster[Till] = cluster(1)
    banks: Cluster[Bank] = cluster(2)
    most: int = 2
    repeats: int = 1
    network: Network = Bag(copies=1)

    @fits
    def has_one_till(self) -> bool:
        return len(self.tills) == 1

    @invariant
    def charges_the_price(self) -> bool:
        return all(b.times == 0 or (b.charged == t.price and t.bank == b.id) for b in self.banks for t in self.tills)

    @invariant
    def charges_once(self) -> bool:
        return all(bank.times <= self.repeats for bank in self.banks)


class ProvableShop(Shop):
    @lemma
    def charges_are_right(self) -> bool:
        return all(m.message.amount == t.price and t.bank == m.to for m in self.under_way(Charge) for t in self.tills)


class LossyShop(Shop):
    network: Network = Bag(copies=1, loses=True)
    fairness: Fairness = (WeakFairness("tills"), StrongFairness("banks"))

    @eventually
    def is_charged(self) -> bool:
        return any(bank.times > 0 for bank in self.banks)


class Inflates(Till):
    """Sends a message that was never sent before."""

    def repeat(self) -> None:
        if self.bank is not None:
            self.send(self.bank, Charge(self.price + 1))


class Misdirects(Till):
    def repeat(self) -> None:
        require(self.bank is not None)
        self.broadcast(Charge(self.price), to=Bank)


class InflatesLate(Till):
    """Wrong only above the declared bounds."""

    @retransmission
    def round_up(self, amount: Amount) -> None:
        require(amount > 2)
        if self.bank is not None:
            self.send(self.bank, Charge(amount))


class Switches(Till):
    """Changes a field."""

    def repeat(self) -> None:
        self.price = 0


class Asserts(Till):
    def repeat(self) -> None:
        assert not self.is_paid


class OnTimer(Till):
    @timer
    @retransmission
    def remind(self) -> None:
        self.broadcast(Charge(self.price), to=Bank)


class Uncompiled(Till):
    def repeat(self) -> None:
        if self.bank is not None:
            self.send(self.bank, Charge(int(str(self.price))))


class UncompiledWrong(Till):
    def repeat(self) -> None:
        if self.bank is not None:
            self.send(self.bank, Charge(int(str(self.price).replace("3", "1"))))
