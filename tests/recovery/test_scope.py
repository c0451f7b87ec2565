"""Recovery with ignored requests, bounds that prune no step, and omitted steps."""

from __future__ import annotations

import json
from typing import Annotated

import pytest

from quorate import traces
from quorate.checker import check, check_for, replay
from quorate.checker.pipeline.execute import run_check
from quorate.checker.pipeline.requests.request import CheckRequest
from quorate.checker.semantics import System
from quorate.checker.strategies.recovery import runs, schedule
from quorate.models.language import (
    Bag,
    Cluster,
    Fifo,
    Network,
    Process,
    Protocol,
    Range,
    Symbol,
    action,
    cluster,
    derived,
    durable,
    fits,
    from_client,
    ghost,
    invariant,
    message,
    operator_action,
    parameter,
    receive,
    recovery_goal,
    require,
    shared,
)
from quorate.models.two_phase_sites import TwoPhaseSites

from ..support.recovery_warnings import own_warnings
from ..tiers import thin
from . import mirror
from .mirror import Mirroring

changed = Mirroring.with_process
Ticket = Annotated[int, Range(0, "tickets")]


def recover(model, **options):
    return check(model(), recovery=True, exactly=True, engine="reference", **options)


@message
class Order:
    """A customer's request."""


class Till(Process):
    sold: Ticket = durable(0)
    closed: bool = durable(False)

    @action
    @operator_action
    def close(self) -> None:
        self.closed = True

    def sell(self) -> None:
        if not self.closed:
            self.sold += 1


class DirectTill(Till):
    @action
    @from_client
    def order(self) -> None:
        self.sell()


class CountingTill(Till):
    asked: bool = ghost(False)

    @action
    @from_client
    def order(self) -> None:
        self.asked = True
        self.sell()


class RemoteTill(Till):
    @receive
    def on_order(self, m: Order) -> None:
        self.sell()


class Customer(Process):
    @action
    @from_client
    def order(self) -> None:
        self.broadcast(Order(), to=RemoteTill)


class Shop(Protocol):
    tickets: int = 1

    @recovery_goal(probe=True)
    def sells(self) -> bool:
        return True


class Direct(Shop):
    tills: Cluster[DirectTill] = cluster(1)


class Counted(Shop):
    tills: Cluster[CountingTill] = cluster(1)


class Remote(Shop):
    tills: Cluster[RemoteTill] = cluster(1)
    customers: Cluster[Customer] = cluster(1)
    network: Network = Bag(copies=1)


class Queued(Remote):
    network: Network = Fifo(capacity=1)


class Kiosk(Shop):
    sold: Ticket = shared(0)
    closed: bool = shared(False)
    asked: bool = ghost(False)

    @action
    @operator_action
    def close(self) -> None:
        self.closed = True

    @action
    @from_client
    def order(self) -> None:
        self.asked = True
        if not self.closed:
            self.sold += 1


IGNORING = [(Direct, "tills.close"), (Counted, "tills.close"), (Remote, "tills.close"), (Queued, "tills.close")]


@pytest.mark.parametrize(("model", "closing"), [*IGNORING, (Kiosk, "close")])
def test_ignored_request_is_not_progress(model, closing):
    result = recover(model)
    assert (result.violation.kind, result.violation.length, result.recovery[0].certain) == ("stuck", 1, True)
    assert recover(model, without=[closing]).verdict == "holds"


class Item(Symbol, size="items"):
    """Something to buy."""


class Basket(Protocol):
    items: int = 1
    held: frozenset[Item] = shared(frozenset())

    @action
    @from_client
    def add(self, item: Item) -> None:
        self.held |= {item}

    @recovery_goal(probe=True)
    def takes_more(self) -> bool:
        return True


class Office(Shop):
    sold: Ticket = shared(0)


class Pruned(Office):
    @action
    @from_client
    def order(self) -> None:
        self.sold += 1


class DerivedRange(Pruned):
    rolls: int = 1
    tickets: int = derived("2 * rolls")


class SumRange(Shop):
    tills: Cluster[Process] = cluster(1)
    sold: Annotated[int, Range(0, "tills + tickets")] = shared(0)

    @action
    @from_client
    def order(self) -> None:
        self.sold += 1


class InGuard(Pruned):
    def order(self) -> None:
        require(self.sold < self.tickets)
        super().order()


class InArgument(Office):
    @action
    @from_client
    def order(self, ticket: Ticket) -> None:
        require(ticket > self.sold)
        self.sold = ticket


class SourceInGuard(DerivedRange):
    def order(self) -> None:
        require(self.sold < self.rolls)
        super().order()


@pytest.mark.parametrize(
    ("model", "named"),
    [
        (DerivedRange, None),
        (SumRange, None),
        (InGuard, "tickets"),
        (InArgument, "tickets"),
        (SourceInGuard, "rolls"),
        (Basket, "items"),
    ],
)
def test_running_out_of_a_bound_is_not_being_stuck(model, named):
    result = recover(model)
    assert result.verdict == ("inconclusive" if named else "holds")
    assert [f"`{named}: int = design_limit" in warning for warning in own_warnings(result)] == ([True] if named else [])
    assert result.accept("recovery-needs-headroom").verdict == "holds"


def test_declared_headroom_needs_no_warning():
    assert [warning for warning in recover(mirror.NeedsHeadroom).warnings if "headroom" in warning] == []


class Unraisable(Pruned):
    @fits
    def is_small(self) -> bool:
        return self.tickets == 1


class ConstantInGuard(Pruned):
    quota: int = 1

    def order(self) -> None:
        require(self.sold < self.quota)
        super().order()


class Batched(Office):
    """A limit that no run uses up, and that the last step depends on."""

    batch: int = 1
    jammed: bool = shared(False)

    @action
    def jam(self) -> None:
        self.jammed = True

    @action
    @from_client
    def order(self, count: Annotated[int, Range(1, "batch")]) -> None:
        require(count > 1 or not self.jammed)
        self.sold += 1


class Pool(Shop):
    """Nothing gives a ticket back."""

    taken: frozenset[Ticket] = shared(frozenset())

    @action
    @from_client
    def order(self, ticket: Ticket) -> None:
        require(ticket not in self.taken)
        self.taken |= {ticket}


class GuardedAndPausing(mirror.Pausing):
    versions: int = parameter("versions")

    def write(self) -> None:
        require(self.version < self.versions)
        super().write()


@pytest.mark.parametrize(
    ("model", "doubt"),
    [
        (Unraisable, "(suspected, not certain: tickets may have limited the search)"),
        (ConstantInGuard, "(suspected, not certain: quota may have limited the search)"),
        (Batched, "(suspected, not certain: batch may have limited the search)"),
        (Pool, "(suspected, not certain: tickets may have limited the search)"),
        (
            changed(GuardedAndPausing),
            "(suspected, not certain: raising versions by 6 does not help, and higher values were not tried)",
        ),
    ],
)
def test_state_is_not_certainly_stuck_if_a_parameter_limits_a_step(model, doubt):
    result = recover(model)
    trace = result.violation.trace
    assert (result.recovery[0].certain, trace.why[0].expression.endswith(doubt)) == (False, True)
    assert replay(trace.export("json"), model).why[0] == trace.why[0]


def test_stored_trace_that_only_ran_out_of_a_bound_is_fixed():
    stored = json.loads(recover(Unraisable).violation.trace.export("json"))
    assert replay(json.dumps(stored), InGuard).outcome == "fixed"


def test_replay_without_the_analysis_is_never_certain():
    trace = recover(Direct).violation.trace
    replayed = traces.replay(trace.export("json"), System(Direct()))
    assert (replayed.outcome, "(suspected" in replayed.why[0].expression) == ("reproduced", True)


@pytest.mark.parametrize(
    ("model", "step"), [(changed(mirror.Resuming), "writers.resume"), (Mirroring, "mirrors.on_update")]
)
def test_recovery_and_replay_cannot_use_a_step_that_is_left_out(model, step):
    text = recover(model, without=[step]).violation.trace.export("json")
    stored = json.loads(text)
    assert (stored.pop("without"), replay(text, model).outcome) == ([step], "reproduced")
    assert replay(json.dumps(stored), model).outcome == "fixed"
    assert replay(json.dumps({**stored, "without": ["renamed"]}), model).outcome == "stale"


class ExpectedToLag(mirror.Lossy):
    @invariant
    def is_unwritten(self) -> bool:
        return all(writer.version == 0 for writer in self.writers)


def test_expected_violation_does_not_hide_a_stuck_state():
    request = CheckRequest(exactly=True, recovery=True, engine="reference", expected="is_unwritten")
    assert [each.name for each in run_check(ExpectedToLag(), request).violations] == ["catches_up", "is_unwritten"]


@pytest.mark.slow
def test_sampler_leaves_the_step_out():
    model = changed(mirror.PausesAtTwo)()
    assert check_for(model, properties=["catches_up"], without=["writers.toggle"]).verdict == "holds"


class Jams(Pruned):
    def order(self) -> None:
        require(self.sold != 5)
        super().order()


def test_small_model_is_sampled_well_above_its_bounds():
    assert check_for(Jams(), properties=["sells"]).parameters == {"tickets": 5}


@thin("Mirroring-*")
@pytest.mark.parametrize(("model", "goal"), [(Mirroring, "catches_up"), (TwoPhaseSites, "all_decide")])
def test_partial_check_of_the_initial_bounds_warns_also_if_they_are_bundled(model, goal, monkeypatch):
    monkeypatch.setattr(schedule, "RECOVERY_INITIAL_SECONDS", runs.SETUP_SECONDS)
    result = check_for(model(), properties=[goal])
    assert (result.verdict, result.recovery[0].exhaustive, len(own_warnings(result))) == ("holds", False, 1)
