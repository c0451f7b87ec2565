"""The cheap answers come first: a short turn for a `Fifo`, and lower bounds before the extended budget."""

from __future__ import annotations

import re
import subprocess
import sys
import time
from dataclasses import replace
from typing import Annotated

import psutil
import pytest

from quorate.checker import check, check_for
from quorate.checker.cli.progress import PlainMeter, format_progress
from quorate.checker.core import NotReducible, Statistics
from quorate.checker.core.run_kinds import Purpose, SearchKind
from quorate.checker.core.runs import Outcome, Search
from quorate.checker.pipeline.execute import run_check
from quorate.checker.pipeline.requests.request import CheckRequest
from quorate.checker.reporting.fallbacks import fallback_rows
from quorate.checker.runtime import resources
from quorate.checker.runtime.meter import Cost
from quorate.checker.strategies import network_levels
from quorate.checker.strategies.auto_bounds import extended_budget, initial
from quorate.checker.strategies.auto_bounds.budget import total_cost
from quorate.models.language import (
    AtMost,
    Cluster,
    Fifo,
    MessageSet,
    Process,
    Protocol,
    Range,
    action,
    cluster,
    durable,
    invariant,
    message,
    receive,
    require,
    search_bound,
)

from ..support.commands import quorate
from ..support.grid import Grid
from ..tiers import thin
from . import deliveries
from .deliveries import Backlog, Counted, Delivery, NeverThird, Sorted
from .plans import intercept, keep_only


@pytest.fixture
def only_declared(monkeypatch, no_walks):
    keep_only(monkeypatch, lambda run: False)


def check_fixed(protocol):
    """Check as `-p` does, which leaves the choice of the network open."""
    return run_check(protocol, CheckRequest(explicit=frozenset({"parcels"}), recovery=False))


def fail(*_, **__):
    pytest.fail("the unbounded network was searched")


@pytest.mark.usefixtures("only_declared")
def test_a_bug_on_the_queues_waits_for_no_unbounded_attempt(monkeypatch):
    monkeypatch.setattr(network_levels, "check_unbounded", fail)
    intercept(monkeypatch, lambda run, do: fail() if run.any_messages else do())
    assert check_fixed(NeverThird()).violation.name == "is_stocked"
    assert check_for(NeverThird()).violation.name == "is_stocked"


@pytest.mark.usefixtures("only_declared")
@pytest.mark.parametrize(("model", "level"), [(Delivery, "repeating"), (Counted, "at-most-once"), (Sorted, "declared")])
def test_a_short_turn_that_passes_leaves_the_level_as_it_is(model, level):
    for result in (check_fixed(model()), check_for(model())):
        assert (result.verdict, result.network_level) == ("holds", level)


def test_complete_queues_limit_the_attempt(monkeypatch):
    monkeypatch.setattr(network_levels, "OPTIONAL_ATTEMPT_SECONDS", 0.0)
    result = check_fixed(Delivery())
    expected = check(Delivery(), exactly=True, engine="reference")
    assert (result.verdict, result.network_level, result.warnings) == ("holds", "declared", ())
    assert result.distinct_states == expected.distinct_states
    assert "may rely on the Fifo" in dict(fallback_rows(result))["messages"]


def test_the_time_of_a_short_turn_includes_the_abandoned_attempt(monkeypatch):
    def give_up(*_, **__):
        time.sleep(0.3)
        raise NotReducible("it is too slow")

    monkeypatch.setattr(network_levels, "check_unbounded", give_up)
    assert check_fixed(Delivery()).elapsed_seconds >= 0.3


@pytest.mark.usefixtures("only_declared")
def test_a_short_turn_with_bounded_retransmissions_hides_no_violation(monkeypatch):
    monkeypatch.setattr(network_levels, "OPTIONAL_ATTEMPT_SECONDS", 0.0)
    assert check(Backlog(), exactly=True).verdict == "holds"
    assert (check_fixed(Backlog()).verdict, check_for(Backlog()).verdict) == ("violated", "violated")


@thin("Backlog")
@pytest.mark.usefixtures("only_declared")
@pytest.mark.parametrize("model", ["Backlog", "BacklogInBag"])
def test_the_rerun_command_allows_the_retransmissions_of_the_trace(model):
    printed = quorate(f"check {deliveries.__name__}:{model}").stdout
    assert quorate(re.search("rerun +quorate (.*)", printed).group(1)).exit_code == 1


class LongQueue(Delivery):
    """Its violation needs three parcels in flight."""

    parcels: int = 3
    messages: int = 1
    network = Fifo(capacity="messages")

    def is_right(self, shelf: list[int], sent: int) -> bool:
        return sent < 3 or len(shelf) > 0


@pytest.mark.usefixtures("only_declared")
def test_a_short_turn_within_a_capacity_hides_no_violation(monkeypatch):
    monkeypatch.setattr(network_levels, "OPTIONAL_ATTEMPT_SECONDS", 0.0)
    assert check(LongQueue(), exactly=True, engine="reference").verdict == "holds"
    assert (check_fixed(LongQueue()).verdict, check_for(LongQueue()).verdict) == ("violated", "violated")


def test_the_short_turn_takes_nothing_from_the_budget_and_lean_bounds_do():
    runs = Search({}, Purpose.INITIAL, kind=SearchKind.SHORT_TURN), Search({}, Purpose.LEAN_BOUNDS)
    assert [total_cost([Outcome(run, cost=Cost(5.0))]) for run in runs] == [0, 5]


@pytest.fixture
def extended(monkeypatch, only_declared):
    for module in (initial, extended_budget):
        monkeypatch.setattr(module, "INITIAL_SECONDS", 0.03)
    monkeypatch.setattr(extended_budget, "EXTENDED_SECONDS", 0.6)


@pytest.mark.usefixtures("extended")
def test_lower_bounds_and_the_diagnosis_are_printed_before_the_extended_search(capsys):
    result = run_check(Grid(), CheckRequest(recovery=False), PlainMeter("grid"))
    printed = capsys.readouterr().err
    assert printed.count(f"no violation with top=4: all {5**6:,} states\nmost distinct values") == 1
    assert (result.verdict, result.distinct_states) == ("holds", 6**6)
    assert (result.coverage.passes_with, result.coverage.also_explored) == (None, ())


@pytest.mark.usefixtures("extended")
def test_lower_bounds_are_searched_once_if_the_extended_search_gives_up(monkeypatch):
    intercept(monkeypatch, lambda run, do: do(replace(run, limit=1)) if run.purpose is Purpose.EXTENDED else do())
    result = check_for(Grid())
    searches = [(run.purpose, run.parameters["top"]) for run in result.coverage.runs]
    assert searches == [("initial bounds", 5), *(("lean bounds", top) for top in (1, 2, 4)), ("overtime", 5)]
    assert (result.verdict, result.coverage.passes_with) == ("inconclusive", {"top": 4})


Digit = Annotated[int, Range(0, 3)]


@message
class Dial:
    digit: Digit


class Caller(Process):
    @action
    def dial(self, digit: Digit) -> None:
        require(digit < 3)
        self.broadcast(Dial(digit), to=Exchange)


class Exchange(Process):
    number: Annotated[list[Digit], AtMost("digits")] = durable([])

    @receive
    def on_dial(self, m: Dial) -> None:
        self.number.append(m.digit)


class Telephone(Protocol):
    """The exchange has nearly all of the state, and so many local states that the analysis only samples them."""

    callers: Cluster[Caller] = cluster(1)
    exchanges: Cluster[Exchange] = cluster(1)
    digits: int = search_bound(11)
    network = MessageSet()

    def is_allowed(self, number: list[int]) -> bool:
        return 3 not in number

    @invariant
    def is_valid(self) -> bool:
        return all(self.is_allowed(exchange.number) for exchange in self.exchanges)


class WrongNumber(Telephone):
    def is_allowed(self, number: list[int]) -> bool:
        return sum(number) < 22


@pytest.fixture
def small_tables(monkeypatch, only_declared):
    monkeypatch.setattr(initial, "MAX_TABLE_VALUES", 100)


@pytest.mark.usefixtures("small_tables")
@pytest.mark.parametrize(("model", "verdict"), [(Telephone, "holds"), (WrongNumber, "violated")])
def test_a_message_set_leaves_tables_that_outgrow_the_search(model, verdict):
    result = check_for(model())
    assert (result.verdict, result.warnings) == (verdict, ())
    assert [run.network_level for run in result.coverage.runs] == ["repeating", "declared"]


@pytest.mark.usefixtures("small_tables")
def test_the_tables_get_the_extended_budget_if_the_message_set_is_too_large(monkeypatch):
    intercept(monkeypatch, lambda run, do: do() if run.any_messages else do(replace(run, limit=1)))
    result = check_for(Telephone())
    assert (result.verdict, result.network_level) == ("holds", "repeating")
    assert result.distinct_states == sum(3**length for length in range(12))


def test_the_progress_line_shows_the_memory():
    assert "searching  1.5 GiB  00:" in format_progress("model", Statistics(within="searching", memory=3 * 2**29))


def test_the_memory_includes_the_children(monkeypatch):
    program = "import sys; held = b'x' * 2**26; print(flush=True); sys.stdin.read()"
    with subprocess.Popen([sys.executable, "-c", program], stdin=subprocess.PIPE, stdout=subprocess.PIPE) as child:
        child.stdout.readline()
        monkeypatch.setattr(psutil.Process, "children", lambda *_, **__: [psutil.Process(child.pid)])
        assert 2**26 < resources.memory_with_descendants() - resources.memory_used() < 2**27
