"""The levels of the unbounded network: which one a protocol reaches, what it must still find, and what is reported."""

from __future__ import annotations

import json
from dataclasses import replace
from typing import Annotated

import pytest

from quorate.checker import Scale, check, check_for, replay
from quorate.checker.core import COMPLETED
from quorate.checker.core.runs import Outcome, Search
from quorate.checker.reporting import brief, coverage_table
from quorate.checker.reporting.result_json import as_data
from quorate.checker.strategies import network_levels
from quorate.checker.strategies.auto_bounds import initial
from quorate.checker.strategies.vacuity import confirmation
from quorate.models.language import (
    Bag,
    Clocks,
    Cluster,
    Fifo,
    Network,
    Process,
    Protocol,
    Range,
    Timer,
    action,
    cluster,
    durable,
    invariant,
    message,
    receive,
    require,
    restart,
    vacuous_unless,
    volatile,
)

from ..tiers import thin
from .deliveries import Counted, Delivery, Depot, NeverThird, Parcel, Shop, Sorted, SortedLater
from .plans import intercept, keep_only

ENGINES = pytest.mark.parametrize("engine", ["reference", "native"])


class ResettingShop(Shop):
    @restart
    def reconnect(self) -> None:
        for depot in self.members(Depot):
            self.disconnect(depot)


class Resetting(Delivery):
    shops: Cluster[ResettingShop] = cluster(1)


def unbounded(protocol, engine="reference", **options):
    return check(protocol, any_messages=True, engine=engine, exactly=True, **options)


def rows(result):
    return brief.report(result, str)


@ENGINES
@pytest.mark.parametrize(
    ("model", "level", "row"),
    [
        (Delivery, "repeating", "does not rely on the Fifo"),
        (Resetting, "repeating", "does not rely on the Fifo"),
        (Counted, "at-most-once", "at most once: Parcel must not be repeated"),
        (Counted.with_network(Bag()), "at-most-once", "at most once: Parcel must not be repeated"),
        (Sorted, "declared", "in order: Parcel must keep its order"),
    ],
    ids=["any order", "reset", "once", "once on a bag", "in order"],
)
def test_a_pass_names_the_first_level_that_decides_it(model, level, row, engine):
    result = unbounded(model(), engine)
    assert (result.verdict, result.network_level, as_data(result)["network_level"]) == ("holds", level, level)
    assert as_data(result)["consumed"] == (["Parcel"] if level == "at-most-once" else [])
    assert row in rows(result)
    assert ("loses no queued message" in rows(result)) == (level == "declared")
    assert "number the messages" not in rows(result)


def test_a_reset_that_loses_a_message_is_found():
    assert unbounded(Sorted.with_process(ResettingShop)()).verdict == "violated"


class TimedShop(Shop):
    is_open: Timer | None = volatile(None)

    @action
    def open(self) -> None:
        require(self.is_open is None)
        self.is_open = Timer(5)


class TimedResettingShop(TimedShop, ResettingShop):
    pass


class TimedAnyOrder(Delivery):
    shops: Cluster[TimedShop] = cluster(1)
    faults = (*Delivery.faults, Clocks(drift=1))


class Timed(Sorted, TimedAnyOrder):
    pass


class TimedResetting(Timed):
    shops: Cluster[TimedResettingShop] = cluster(1)


@thin(sample=1)
@ENGINES
def test_timers_change_neither_the_level_nor_what_a_crash_does_to_the_queues(engine):
    assert unbounded(TimedAnyOrder(), engine).network_level == "repeating"
    result = unbounded(Timed(), engine)
    assert (result.verdict, result.network_level) == ("holds", "declared")
    assert "loses no queued message" in rows(result)
    result = unbounded(TimedResetting(), engine)
    assert (result.verdict, result.faults) == ("violated", ())


def test_a_counterexample_delivers_what_is_ahead_in_the_queue():
    result = unbounded(NeverThird())
    trace = result.violation.trace
    assert (result.any_messages, trace.system.protocol.network) == (True, Fifo())
    assert [each.step.envelope.message.number for each in trace.moments if each.step.envelope] == [1, 2, 3]


def test_a_counterexample_loses_what_a_lossy_queue_must_not_deliver():
    result = unbounded(SortedLater.with_network(Fifo(loses=True))(parcels=3))
    assert (result.verdict, result.any_messages) == ("violated", True)
    assert "lose" in [each.step.title for each in result.violation.trace.moments]


Digit = Annotated[int, Range(0, 3)]


@message
class Press:
    digit: Digit


class Finger(Process):
    @action
    def press(self, digit: Digit) -> None:
        self.broadcast(Press(digit), to=Keypad)


class Keypad(Process):
    right: Annotated[int, Range(0, 6)] = durable(0)

    @receive
    def on_press(self, m: Press) -> None:
        require(self.right < 6)
        self.right = self.right + 1 if m.digit == 3 - self.right % 4 else 0


class Safe(Protocol):
    fingers: Cluster[Finger] = cluster(1)
    keypads: Cluster[Keypad] = cluster(1)
    network = Fifo(capacity=1)

    @invariant
    def is_locked(self) -> bool:
        return all(keypad.right < 6 for keypad in self.keypads)


def test_a_counterexample_sends_in_the_order_of_its_deliveries_and_as_often():
    result = unbounded(Safe())
    assert (result.verdict, result.any_messages, result.violation.length) == ("violated", True, 12)


class Backlog(NeverThird):
    network: Network = Fifo(capacity=1)

    def is_right(self, shelf: list[int], sent: int) -> bool:
        return sent < 3 or len(shelf) > 0


def test_a_literal_capacity_of_a_queue_is_raised_for_a_counterexample_and_its_replay():
    assert check(Backlog(), exactly=True, engine="reference").verdict == "holds"
    result = unbounded(Backlog())
    assert (result.verdict, result.violation.trace.system.protocol.network) == ("violated", Fifo(capacity=3))
    assert replay(result.violation.trace.export("json"), Backlog).outcome == "reproduced"


Small = Annotated[int, Range(0, 3)]


@message
class Bell:
    pass


@message
class Key:
    pass


class Visitor(Process):
    rings: Small = durable(0)
    has_left: bool = durable(False)

    @action
    def ring(self) -> None:
        require(self.rings < 2 and not self.has_left)
        self.rings += 1
        self.broadcast(Bell(), to=Porter)

    @action
    def leave(self) -> None:
        require(not self.has_left)
        self.has_left = True
        self.broadcast(Key(), to=Porter)


class Porter(Process):
    keys: Small = durable(0)
    bells: Small = durable(0)

    @receive
    def on_key(self, m: Key) -> None:
        require(self.keys < 3)
        self.keys += 1

    @receive
    def on_bell(self, m: Bell) -> None:
        require(self.keys > 0 and self.bells < 3)
        self.bells += 1


class Door(Protocol):
    """A repeated key is spurious, and leads to the second level. There, two bells wait together."""

    visitors: Cluster[Visitor] = cluster(1)
    porters: Cluster[Porter] = cluster(1)
    network: Network = Bag()

    def most_bells(self) -> int:
        return 1

    @invariant
    def is_quiet(self) -> bool:
        return all(porter.keys < 2 and porter.bells <= self.most_bells() for porter in self.porters)


class Patient(Door):
    def most_bells(self) -> int:
        return 3


class KeepingPorter(Porter):
    @receive(keeps=True)
    def on_bell(self, m: Bell) -> None:
        require(self.keys > 0 and self.bells < 3)
        self.bells += 1


class RingsOnce(Visitor):
    @action
    def ring(self) -> None:
        require(self.rings < 1 and not self.has_left)
        self.rings += 1
        self.broadcast(Bell(), to=Porter)


class Keeping(Door):
    visitors: Cluster[RingsOnce] = cluster(1)
    porters: Cluster[KeepingPorter] = cluster(1)


class Remembered(Door):
    """The violation needs the record of a bell that has been received."""

    visitors: Cluster[RingsOnce] = cluster(1)

    def is_quiet(self) -> bool:
        has_rung = len(self.sent(Bell)) > 0
        return all(porter.keys < 2 and not (porter.bells > 0 and has_rung) for porter in self.porters)


@ENGINES
@pytest.mark.parametrize(
    "model",
    [Door, Keeping, Door.with_network(Bag(duplicates=1)), Remembered],
    ids=["second copy", "keeps", "duplicates", "sent"],
)
def test_the_second_level_hides_no_violation(model, engine):
    assert check(model(), exactly=True, engine="reference").verdict == "violated"
    assert unbounded(model(), engine).verdict == "violated"


@ENGINES
def test_a_class_with_two_copies_in_flight_may_repeat_while_the_others_are_consumed(engine):
    result = unbounded(Patient(), engine)
    assert (result.verdict, result.consumed) == ("holds", ("Key",))


def test_a_bag_that_merges_copies_stays_a_literal_bound_on_the_second_level():
    result = unbounded(Door.with_network(Bag(copies=1))())
    assert (result.verdict, result.consumed, result.literals) == ("holds", ("Bell", "Key"), ("Bag(copies=1)",))


def test_a_step_that_only_another_order_enables_is_not_taken():
    result = unbounded(Patient.with_network(Fifo())())
    assert (result.verdict, result.any_messages, result.actions["porters.on_bell"]) == ("holds", True, 0)
    assert any("on_bell was never taken" in warning for warning in result.warnings)


class Witnessed(Delivery):
    def is_full(self) -> bool:
        return any(len(shop.shelf) == 2 for shop in self.shops)

    @vacuous_unless(is_full)
    @invariant
    def is_never_overfull(self) -> bool:
        return all(len(shop.shelf) <= 2 for shop in self.shops)


def test_a_witness_that_no_probe_finds_is_decided_on_the_queues(monkeypatch):
    monkeypatch.setattr(confirmation, "pursue", lambda *_: COMPLETED)
    result = unbounded(Witnessed())
    assert (result.properties["is_never_overfull"], result.network_level) == ("holds", "declared")


class Waiting(Delivery):
    @invariant
    def first_never_waits(self) -> bool:
        return all(each.message.number > 1 for each in self.under_way(Parcel, skip=1))


def test_a_property_that_reads_the_order_stays_on_the_queues():
    result = unbounded(Waiting())
    assert (result.verdict, result.network_level) == ("holds", "declared")
    assert "first_never_waits reads the order of the queues" in rows(result)


def test_deadlocks_are_searched_on_the_queues():
    result = unbounded(Patient.with_network(Fifo())(), deadlock=True)
    assert (result.violation.name, result.network_level) == ("deadlock", "declared")


@pytest.mark.parametrize(("model", "level"), [(Resetting, "repeating"), (Counted, "declared")])
def test_a_checkpoint_names_its_level_and_resumes_there(model, level, tmp_path):
    for resume in (False, True):
        result = unbounded(model(), "native", scale=Scale(checkpoint=tmp_path, resume=resume))
        manifest = json.loads(max(tmp_path.glob("checkpoint-*.json")).read_text())
        assert (result.verdict, result.network_level, manifest["network_level"]) == ("holds", level, level)


@pytest.mark.parametrize(("own_states", "level"), [(10**6, "declared"), (3, "repeating")])
def test_fixed_bounds_alternate_between_an_unbounded_attempt_and_the_queues(own_states, level, monkeypatch):
    monkeypatch.setattr(network_levels, "FIRST_ATTEMPT_SECONDS", 0.0)
    monkeypatch.setattr(network_levels, "OWN_STATES", own_states)
    result = unbounded(Delivery())
    assert (result.verdict, result.network_level) == ("holds", level)


def searched(result, level):
    """Return the bounds of the exhaustive searches on one level."""
    runs = (run for run in result.coverage.runs if run.kind == "search" and run.outcome.startswith("all"))
    return [run.parameters for run in runs if run.network_level == level]


@pytest.mark.slow
@pytest.mark.usefixtures("no_walks")
def test_an_unbounded_attempt_that_is_too_large_costs_the_queues_nothing(monkeypatch):
    before = check_for(Delivery(), any_messages=False)
    monkeypatch.setattr(initial, "FIRST_ATTEMPT_SECONDS", 1e-6)
    after = check_for(Delivery())
    assert (after.verdict, searched(after, "declared")) == ("holds", searched(before, "declared"))


@pytest.mark.slow
@pytest.mark.usefixtures("no_walks")
def test_the_queues_keep_their_budget_if_the_attempts_use_up_theirs(monkeypatch):
    before = check_for(Delivery(), any_messages=False)

    def exhaust(run, do):
        outcome = do()
        if isinstance(run, Search) and run.is_unbounded_attempt and not run.is_initial:
            return Outcome(run, is_skipped=True, cost=replace(outcome.cost, seconds=1000.0))
        return outcome

    intercept(monkeypatch, exhaust)
    after = check_for(Delivery())
    assert all(parameters in searched(after, "declared") for parameters in searched(before, "declared"))


@pytest.mark.slow
@pytest.mark.usefixtures("no_walks")
def test_a_protocol_that_needs_order_at_higher_bounds_says_so_without_a_warning():
    result = check_for(SortedLater())
    assert (result.verdict, result.warnings, result.network_level) == ("holds", (), "declared")
    assert result.parameters["parcels"] > 3
    assert all(text in rows(result) for text in ("must keep its order", "loses no queued message"))
    assert "which may repeat" in str(coverage_table.tabulate(result, in_full=True))


def test_a_counterexample_that_needs_a_duplicate_is_settled_at_raised_bounds(monkeypatch):
    keep_only(monkeypatch, lambda run: isinstance(run, Search))
    result = check_for(Counted.with_network(Bag())(parcels=1))
    assert (result.verdict, result.warnings, result.fallbacks) == ("holds", (), ())
    assert searched(result, "at-most-once")
