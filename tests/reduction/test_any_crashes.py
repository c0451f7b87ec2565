"""A state covers the same state after more crashes, if nothing depends on their number."""

from __future__ import annotations

from typing import Annotated

import pytest

from quorate.checker.core import ANY, ModelFailed, Options, Verdict
from quorate.checker.reduction.crashes import uncounted_faults, unlimited_crash_bounds
from quorate.checker.semantics import Kind, System
from quorate.checker.strategies.exhaustive import explore
from quorate.checker.strategies.problem import compile_problem
from quorate.checker.strategies.unbounded_network import check_unbounded
from quorate.models.language import (
    Bag,
    Cluster,
    Crash,
    MessageSet,
    Partition,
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
    require,
    restart,
    volatile,
)

from ..programs import compile_once

ENGINES = ["reference", "native"]


@message
class Ticket:
    pass


class Kiosk(Process):
    """Forgets in a crash that it has sold its ticket."""

    has_sold: bool = volatile(False)
    sold: Annotated[int, Range(0, 4)] = durable(0)

    @action
    def offer(self) -> None:
        self.send(self.id, Ticket())

    @receive
    def on_ticket(self, m: Ticket) -> None:
        require(not self.has_sold and self.sold < 4)
        self.has_sold, self.sold = True, self.sold + 1


class Fair(Protocol):
    kiosks: Cluster[Kiosk] = cluster(1)
    crashes: int = 1
    most: int = 4
    network = MessageSet()
    faults = (Crash(times="crashes"),)

    @invariant
    def few(self) -> bool:
        return all(each.sold <= self.most for each in self.kiosks)


class Posted(Fair):
    messages: int = 1
    duplicates: int = 0
    network = Bag(capacity="messages", duplicates="duplicates")


class Frail(Kiosk):
    @restart
    def recover(self) -> None:
        self.sold += 0 // (3 - self.sold)


class Broken(Fair):
    kiosks: Cluster[Frail] = cluster(1)


def checked(protocol, engine="reference", any_crashes=True):
    def run(problem, options):
        return explore(engine, problem, options)

    compiled = compile_problem(protocol, None)
    return check_unbounded(compiled, run, Options(), native=engine == "native", any_crashes=any_crashes)


@pytest.mark.parametrize("engine", ENGINES)
def test_a_pass_covers_any_number_of_crashes(engine):
    result = checked(Fair(), engine)
    assert (result.verdict, result.parameters["crashes"], result.distinct_states) == (Verdict.HOLDS, ANY, 9)


@pytest.mark.parametrize("engine", ENGINES)
@pytest.mark.parametrize("model", [Fair, Posted])
def test_a_counterexample_gets_the_crashes_that_it_needs(model, engine):
    assert checked(model(most=3), engine, any_crashes=False).verdict is Verdict.HOLDS
    result = checked(model(most=3), engine)
    trace = result.violation.trace
    assert sum(moment.step.kind is Kind.CRASH for moment in trace.moments) == 3
    assert result.parameters["crashes"] == trace.system.protocol.parameters["crashes"] == 3


@pytest.mark.parametrize("engine", ENGINES)
def test_a_failing_restart_counts_as_a_crash(engine):
    with pytest.raises(ModelFailed) as failed:
        checked(Broken(), engine)
    assert failed.value.found.system.protocol.parameters["crashes"] == 3


class Caller(Process):
    """Loses nothing in a crash, and sends only when it restarts."""

    is_called: bool = durable(False)

    @restart
    def recover(self) -> None:
        self.send(self.id, Ticket())

    @receive
    def on_ticket(self, m: Ticket) -> None:
        self.is_called = True


class Calling(Protocol):
    callers: Cluster[Caller] = cluster(2)
    crashes: int = 1
    network = MessageSet()
    faults = (Crash(times="crashes"),)

    @invariant
    def one_is_quiet(self) -> bool:
        return not all(each.is_called for each in self.callers)


@pytest.mark.parametrize("engine", ENGINES)
def test_a_crash_that_changes_no_field_still_sends(engine):
    assert checked(Calling(), engine, any_crashes=False).verdict is Verdict.HOLDS
    assert checked(Calling(), engine).parameters["crashes"] == 2


def test_no_crashes_stay_no_crashes():
    result = checked(Fair(crashes=0))
    assert (result.parameters["crashes"], result.distinct_states) == (0, 2)


class Reading(Fair):
    @invariant
    def few(self) -> bool:
        return all(each.sold <= self.crashes + 1 for each in self.kiosks)


class Fitting(Fair):
    @fits
    def rare(self) -> bool:
        return self.crashes != 2


class Lasting(Fair):
    faults = (Crash(times="crashes"), Crash(times="crashes", stays_down=True))


class Splitting(Fair):
    faults = (Crash(times="crashes"), Partition(times="crashes"))


class Derived(Fair):
    faults = (Crash(times="crashes + 1"),)


class Ranged(Fair):
    crashes: Annotated[int, Range(0, 2)] = 1


@pytest.mark.parametrize("model", [Reading, Fitting, Lasting, Splitting, Derived, Ranged])
def test_a_bound_with_another_meaning_stays_counted(model):
    assert unlimited_crash_bounds(compile_once(Fair())) == ("crashes",)
    assert uncounted_faults(compile_once(model()), System(model())) == {}
