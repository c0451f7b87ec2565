"""Confirmation, on the protocol's own network, of the witnesses that the unbounded network reaches."""

from __future__ import annotations

from typing import Annotated

import pytest

from quorate.checker import Limits, Scale, Verdict, check
from quorate.checker.core import Options, UnsoundReduction
from quorate.checker.strategies.problem import compile_problem
from quorate.checker.strategies.vacuity import confirmation as witnesses
from quorate.checker.strategies.vacuity import probes
from quorate.checker.strategies.vacuity.probes import Probe
from quorate.models.language import (
    Bag,
    Cluster,
    MessageSet,
    Network,
    Process,
    Protocol,
    Range,
    action,
    cluster,
    durable,
    fits,
    invariant,
    message,
    receive,
    recovery_goal,
    require,
    vacuous_unless,
)


@message
class Coin:
    pass


@message
class Receipt:
    pass


class Payer(Process):
    paid: Annotated[int, Range(0, "coins")] = durable(0)

    @action
    def pay(self) -> None:
        self.paid += 1
        self.broadcast(Coin(), to=Machine)

    @receive
    def on_receipt(self, m: Receipt) -> None:
        """Has no effect, so its message is dead."""
        assert self.paid > 0


class Machine(Process):
    """Vends for two coins."""

    credit: Annotated[int, Range(0, 2)] = durable(0)
    vended: bool = durable(False)

    @receive
    def on_coin(self, m: Coin) -> None:
        self.credit = min(2, self.credit + 1)

    @action
    def vend(self) -> None:
        require(self.credit == 2 and not self.vended)
        self.vended = True
        self.broadcast(Receipt(), to=Payer)


class Vending(Protocol):
    """With one coin, only a duplicate gets the machine to vend."""

    payers: Cluster[Payer] = cluster(1)
    machines: Cluster[Machine] = cluster(1)
    coins: int = 1
    network: Network = Bag()

    def has_vended(self) -> bool:
        return any(m.vended for m in self.machines)

    @invariant
    @vacuous_unless(has_vended)
    def vends_for_credit(self) -> bool:
        return all(m.credit == 2 or not m.vended for m in self.machines)

    @invariant
    def credit_was_paid(self) -> bool:
        return any(p.paid > 0 for p in self.payers) or all(m.credit == 0 for m in self.machines)


class MustVend(Vending):
    def is_served(self) -> bool:
        return self.has_vended()

    @invariant
    @vacuous_unless(is_served, required=True)
    def serves_payers(self) -> bool:
        return not self.has_vended() or any(p.paid > 0 for p in self.payers)


class Duplicating(Vending):
    again: int = 0
    network: Network = Bag(duplicates="again")


class NeverDuplicating(Duplicating):
    @fits
    def is_reliable(self) -> bool:
        return self.again == 0


class Roomy(Vending):
    room: int = 0
    network: Network = Bag(capacity="room")


class Resender(Payer):
    @action
    def repeat(self) -> None:
        require(self.paid > 0)
        self.broadcast(Receipt(), to=Payer)


class Resending(MustVend):
    """Its network grows for ever, so no search of it is complete."""

    payers: Cluster[Resender] = cluster(1)


def unbounded(protocol, engine="reference", **options):
    result = check(protocol, any_messages=True, engine=engine, exactly=True, **options)
    assert result.any_messages
    return result


def claims(result):
    return result.verdict, result.properties, {name for name, times in result.actions.items() if not times}


def coverage_warnings(result):
    return {text for text in result.warnings if any(word in text for word in ("taken", "vacuous", "effect"))}


ENGINES = ["reference", "native"]


@pytest.mark.parametrize("coins", [1, 2])
@pytest.mark.parametrize("network", [Bag(), Bag(duplicates=1), Bag(copies=1), Bag(capacity=1), MessageSet()], ids=repr)
def test_claims_equal_those_of_the_exact_search(network, coins):
    protocol = Vending.with_network(network)(coins=coins)
    assert claims(unbounded(protocol)) == claims(check(protocol, engine="reference", exactly=True))


@pytest.mark.parametrize("engine", ENGINES)
def test_witness_and_steps_that_need_a_forbidden_duplicate_are_not_reached(engine):
    result = unbounded(Vending(), engine)
    assert result.properties == {"vends_for_credit": Verdict.INCONCLUSIVE, "credit_was_paid": Verdict.HOLDS}
    assert coverage_warnings(result) == {
        "machines.vend was never taken",
        "payers.on_receipt was never taken",
        "vends_for_credit is vacuous: no reachable state exercises it",
    }


@pytest.mark.parametrize("engine", ENGINES)
def test_handler_without_an_effect_counts_as_taken(engine):
    result = unbounded(Vending(coins=2), engine)
    assert (result.verdict, coverage_warnings(result)) == (Verdict.HOLDS, set())
    assert result.actions["payers.on_receipt"] > 0


def test_required_witness_must_be_concrete():
    assert unbounded(MustVend()).verdict is Verdict.INCONCLUSIVE
    assert unbounded(MustVend(coins=2)).verdict is Verdict.HOLDS


def test_only_property_is_vacuous():
    result = unbounded(Vending(), properties=["vends_for_credit"])
    assert (result.verdict, result.reason) == (Verdict.INCONCLUSIVE, "every property is vacuous")


def test_witness_may_raise_a_parameter_as_a_counterexample_does():
    assert set(unbounded(Duplicating()).properties.values()) == {Verdict.HOLDS}
    assert set(unbounded(Roomy(coins=2)).properties.values()) == {Verdict.HOLDS}
    assert unbounded(Roomy()).properties["vends_for_credit"] is Verdict.INCONCLUSIVE
    assert unbounded(NeverDuplicating()).properties["vends_for_credit"] is Verdict.INCONCLUSIVE


def test_witness_is_checked_beside_a_violation():
    result = unbounded(
        Vending(), never="any(p.paid > 0 for p in self.payers)", properties=["vends_for_credit"], go_on=True
    )
    assert (result.verdict, result.properties["vends_for_credit"]) == (Verdict.VIOLATED, Verdict.INCONCLUSIVE)


def test_never_expression_is_not_reached_by_a_forbidden_duplicate():
    result = check(Vending(), never="self.has_vended()", any_messages=True, engine="reference", exactly=True)
    assert (result.verdict, result.network_level) == (Verdict.HOLDS, "at-most-once")


def _use_probes(monkeypatch, *chosen):
    monkeypatch.setattr(witnesses, "SHORT_WALKS", Probe("reference", 1, walks=True))
    monkeypatch.setattr(witnesses, "LONG_WALKS", Probe("reference", 1, walks=True))
    monkeypatch.setattr(witnesses, "exhaustive_probes", lambda engine: chosen)


def test_undecided_witness_does_not_hold(monkeypatch):
    _use_probes(monkeypatch, Probe("reference", 200))
    result = unbounded(Resending())
    assert result.verdict is Verdict.INCONCLUSIVE
    assert any(text.startswith("serves_payers may be vacuous") for text in result.warnings)


@pytest.mark.slow
def test_unfinished_native_probe_confirms_a_witness(monkeypatch):
    _use_probes(monkeypatch, Probe("native", 2_000))
    result = unbounded(Resending.with_network(Bag(copies=10**6))(coins=2))
    assert (result.verdict, coverage_warnings(result)) == (Verdict.HOLDS, set())


def test_time_limit_during_the_confirmation_is_inconclusive():
    protocol = Vending(coins=2)
    result = witnesses.confirm_witnesses(
        unbounded(protocol), compile_problem(protocol, None), Options(Limits(seconds=0))
    )
    assert (result.verdict, result.stop_reason, result.exhaustive) == (Verdict.INCONCLUSIVE, "time", False)


class Broken(Machine):
    @action
    def jam(self) -> None:
        assert self.credit == 0


def test_violation_that_only_a_probe_finds_is_an_internal_error():
    compiled = compile_problem(Vending.with_process(Broken)(coins=2), None)
    with pytest.raises(UnsoundReduction):
        probes.pursue(probes.Targets(["machines.vend"], []), compiled, [Probe("reference", 100)], Options(), ())


@pytest.mark.parametrize(("coins", "verdict"), [(1, Verdict.INCONCLUSIVE), (2, Verdict.HOLDS)])
def test_sharded_search_has_the_same_claims(coins, verdict, tmp_path):
    result = unbounded(MustVend(coins=coins), "native", scale=Scale(checkpoint=str(tmp_path / "run"), shards=2))
    assert result.verdict is verdict
    assert claims(result) == claims(check(MustVend(coins=coins), engine="reference", exactly=True))


class Recovering(Vending):
    @recovery_goal(when=Vending.has_vended)
    def stays_served(self) -> bool:
        return self.has_vended()


@pytest.mark.parametrize(("coins", "verdict"), [(1, Verdict.INCONCLUSIVE), (2, Verdict.HOLDS)])
def test_precondition_of_a_goal_must_be_concrete(coins, verdict):
    result = unbounded(Recovering(coins=coins), properties=["stays_served"])
    assert result.verdict is verdict
    assert any(each.lacks_progress for each in result.doubts) == (verdict is Verdict.INCONCLUSIVE)
