"""Steps that need more room than a message has, or look up a key that a local dict lacks, and advice on a repeat."""

from __future__ import annotations

from typing import Annotated

import pytest

from quorate.checker import ModelFailed, check
from quorate.checker.frontend import compile_model
from quorate.models.language import (
    Bag,
    Cluster,
    Map,
    MessageSet,
    Process,
    Protocol,
    Range,
    Ref,
    action,
    cluster,
    durable,
    invariant,
    message,
    receive,
    require,
)
from quorate.models.language.errors import place_of

Count = Annotated[int, Range(0, "records")]


@message
class Written:
    numbers: frozenset[Annotated[int, Range(1, "records")]]


class Writer(Process):
    last: Count = durable(0)
    seen: Count = durable(0)

    @action
    def write(self) -> None:
        self.last += 1
        self.broadcast(Written(frozenset({self.last})))

    @receive
    def on_written(self, m: Written) -> None:
        self.seen = max(m.numbers)


class Feed(Protocol):
    writers: Cluster[Writer] = cluster(2)
    records: int = 2
    network = MessageSet()

    @invariant
    def only_written_records(self) -> bool:
        return all(any(a.seen <= b.last for b in self.writers) for a in self.writers)


def test_tables_are_built_again_when_messages_get_more_room():
    native, reference = (
        check(Feed(), engine=engine, any_messages=True, exactly=True) for engine in ("native", "reference")
    )
    assert (native.verdict, native.engine, native.distinct_states) == ("holds", "native", reference.distinct_states)


class Looker(Process):
    acked: set[Ref[Looker]] = durable(set())
    is_ready: bool = durable(False)

    @action
    def ack(self) -> None:
        self.acked = {self.id}

    @action
    def look(self) -> None:
        require(len(self.acked) > 0)
        self.is_ready = self.judge()

    def judge(self) -> bool:
        fresh = {ref: True for ref in self.members(Looker) if ref in self.acked}
        return any(fresh[ref] for ref in self.members(Looker))


class InHelper(Looker):
    def fresh(self) -> Map[Ref[Looker], bool]:
        return Map({ref: True for ref in self.acked})

    def judge(self) -> bool:
        fresh = self.fresh()
        return any(fresh[ref] for ref in self.members(Looker))


class Total(Looker):
    def judge(self) -> bool:
        fresh = {ref: ref in self.acked for ref in self.members(Looker)}
        return any(fresh[ref] for ref in self.members(Looker))


class Lookups(Protocol):
    lookers: Cluster[Looker] = cluster(2)

    @invariant
    def is_acked(self) -> bool:
        return all(len(looker.acked) > 0 for looker in self.lookers if looker.is_ready)


@pytest.mark.parametrize("engine", ["reference", "native"])
@pytest.mark.parametrize("process", [Looker, InHelper])
def test_a_lookup_that_fails_in_some_order_is_an_error_under_symmetry(process, engine):
    model = Lookups if process is Looker else Lookups.with_process(process)
    with pytest.raises(ModelFailed, match="KeyError"):
        check(model(), engine=engine, symmetry=True, exactly=True)


def test_a_comprehension_over_all_keys_keeps_symmetry():
    assert not compile_model(Lookups.with_process(Total)).asymmetric


@message
class Deposit:
    pass


class Account(Process):
    paid: Count = durable(0)
    balance: Count = durable(0)

    @action
    def pay(self) -> None:
        self.paid += 1
        self.send(self.id, Deposit())

    @receive
    def on_deposit(self, m: Deposit) -> None:
        self.balance += 1


class Bank(Protocol):
    accounts: Cluster[Account] = cluster(1)
    records: int = 2
    network = Bag()

    @invariant
    def no_gift(self) -> bool:
        return all(account.balance <= account.paid for account in self.accounts)


def test_the_fallback_names_the_message_that_must_not_be_repeated():
    result = check(Bank(), any_messages=True, exactly=True)
    assert (result.verdict, result.bounded.split(",")[0]) == ("holds", "Deposit must not be repeated")
    assert "let on_deposit ignore a repeat" in result.bounded
    assert result.fallbacks[0].place == place_of(Account.on_deposit)
