"""Shrinking follows messages and names through a change, counts its work, and claims only the bounds it ruled out."""

from __future__ import annotations

import time
from dataclasses import replace
from typing import Annotated

import pytest

from quorate.checker import check, check_for, shrink
from quorate.checker.reporting import brief
from quorate.checker.semantics import Outcome, System
from quorate.checker.strategies.traces import local_search, shortest_trace, shrinking
from quorate.models.language import (
    Bag,
    Cluster,
    Partition,
    Process,
    Protocol,
    Range,
    Ref,
    Symbol,
    action,
    cluster,
    durable,
    fits,
    invariant,
    message,
    receive,
    require,
    shared,
)
from quorate.traces import Moment, Trace, verify
from quorate.traces.display.encoded_values import format_encoded_step
from quorate.traces.stored.steps import encode_step

Round = Annotated[int, Range(0, "rounds")]


class Colour(Symbol, size="colours"):
    pass


@message
class Ask:
    round: Round
    colour: Colour


@message
class Grant:
    round: Round


class Caller(Process):
    round: Round = durable(0)
    has_won: bool = durable(False)

    @action
    def call(self, colour: Colour) -> None:
        self.round += 1
        self.broadcast(Ask(self.round, colour), to=Judge)

    @receive
    def on_grant(self, m: Grant) -> None:
        if m.round == self.round:
            self.has_won = True


class Judge(Process):
    colours: set[Colour] = durable(set())

    @receive
    def on_ask(self, m: Ask, sender: Ref[Caller]) -> None:
        self.colours.add(m.colour)
        self.send(sender, Grant(m.round))


class Contest(Protocol):
    rounds: int = 1
    colours: int = 1
    callers: Cluster[Caller] = cluster(2)
    judges: Cluster[Judge] = cluster(1)
    network = Bag()
    faults = (Partition(times=1),)

    @invariant
    def nobody_wins(self) -> bool:
        return not any(caller.has_won for caller in self.callers)

    @invariant
    def one_wins(self) -> bool:
        return sum(caller.has_won for caller in self.callers) < 2

    @invariant
    def one_colour(self) -> bool:
        return all(len(judge.colours) < 2 for judge in self.judges)


def run(protocol, violated, *steps):
    """Return the trace that takes, for each text, the last enabled step whose headline contains it."""
    system = System(protocol)
    moments = [Moment.of(*next(system.initial()))]
    for text in steps:
        enabled = (attempt for attempt in system.successors(moments[-1].state) if isinstance(attempt[1], Outcome))
        matching = [attempt for attempt in enabled if text in format_encoded_step(encode_step(system, attempt[0]))]
        moments.append(Moment.of(*matching[-1]))
    trace = Trace(system, tuple(moments), "invariant", violated)
    verify(trace)
    return trace


def win(caller, colour=0):
    return f"callers[{caller}] call(colour=Colour[{colour}])", f"from callers[{caller}]", f"callers[{caller}] receives"


@pytest.fixture
def only_replays(monkeypatch):
    """Leave out the searches and the random edits, which could find the same trace in another way."""
    for search in ("_search_lower", "_search_shorter"):
        monkeypatch.setattr(shrinking._Shrinker, search, lambda self: False)
    monkeypatch.setattr(local_search, "MAX_PATIENCE", -1)


@pytest.mark.usefixtures("only_replays")
def test_a_wasted_round_goes_although_the_later_messages_change():
    shrunk = shrink(run(Contest(rounds=3), "nobody_wins", "callers[0] call", "callers[0] call", *win(0)))
    assert (shrunk.length, shrunk.takes) == (3, {})


@pytest.mark.usefixtures("only_replays")
def test_an_idle_process_goes_wherever_it_stands():
    shrunk = shrink(run(Contest(callers=4), "one_wins", *win(1), *win(3)))
    assert (shrunk.length, shrunk.takes) == (6, {})


@pytest.mark.usefixtures("only_replays")
def test_an_unused_symbol_goes_wherever_it_stands():
    shrunk = shrink(run(Contest(colours=4), "one_colour", *win(0, 2)[:2], *win(1, 3)[:2]))
    assert (shrunk.length, shrunk.takes) == (4, {"colours": 2})


class Ladder(Protocol):
    rungs: int = 1
    first: Annotated[int, Range(0, "rungs")] = shared(0)
    second: Annotated[int, Range(0, "rungs")] = shared(0)
    third: Annotated[int, Range(0, "rungs")] = shared(0)

    @action
    def place(self, rung: Annotated[int, Range(0, "rungs")]) -> None:
        require(rung > self.third)
        self.first, self.second, self.third = self.second, self.third, rung

    @invariant
    def has_no_pair_on_top(self) -> bool:
        return self.first == 0 or self.third != self.second + 1


@pytest.mark.usefixtures("only_replays")
def test_gaps_between_numbers_close():
    shrunk = shrink(run(Ladder(rungs=30), "has_no_pair_on_top", "rung=10)", "rung=29)", "rung=30)"))
    assert shrunk.takes == {"rungs": 3}


class Counter(Protocol):
    """Four steps of one reach the bug. With `top=3`, a detour of seven steps does."""

    top: int = 1
    level: Annotated[int, Range(0, "top")] = shared(0)
    waited: Annotated[int, Range(0, 4)] = shared(0)

    @action
    def climb(self) -> None:
        self.level += 1

    @invariant
    def is_low(self) -> bool:
        return self.level < 4 and self.waited < 4


class Detour(Counter):
    @action
    def wait(self) -> None:
        require(self.level >= 3 and self.waited < 4)
        self.waited += 1


class Even(Counter):
    top: int = 2

    @fits
    def is_even(self) -> bool:
        return self.top % 2 == 0


@pytest.mark.parametrize(("model", "requires"), [(Counter, ("top",)), (Even, ("top",)), (Detour, ())])
def test_a_bound_is_required_only_if_the_next_lower_one_has_no_violation(model, requires):
    shrunk = shrink(run(model(top=6), "is_low", *["climb"] * 4))
    assert (shrunk.length, shrunk.takes, shrunk.requires) == (4, {"top": 4}, requires)


def test_a_search_that_stops_early_rules_out_nothing(monkeypatch):
    monkeypatch.setattr(shortest_trace, "MAX_REFERENCE_STATES", 1)
    monkeypatch.setattr(shrinking, "SEARCH_SECONDS", -1)
    shrunk = shrink(run(Counter(top=6), "is_low", *["climb"] * 4))
    assert (shrunk.takes, shrunk.requires, shrunk.shortest) == ({"top": 4}, (), False)


def test_a_search_finds_a_trace_at_lower_bounds_that_no_edit_reaches(monkeypatch):
    monkeypatch.setattr(local_search, "MAX_PATIENCE", -1)
    steps = *win(0, 0)[:2], *win(0, 1)[:2]
    shrunk = shrink(run(Contest(rounds=2, colours=2), "one_colour", *steps))
    assert (shrunk.length, shrunk.takes, shrunk.requires) == (4, {"colours": 2}, ("colours",))


@pytest.mark.usefixtures("until_decided")
def test_the_summary_tells_required_bounds_from_the_others():
    result = check_for(Counter(), threads=1)
    assert "requires    top=4" in brief.report(result, lambda _: "").splitlines()
    unsure = replace(result, violations=(replace(result.violation, requires=()),))
    rows = brief.report(unsure, lambda _: "").splitlines()
    assert any(row.startswith("model") and "top=4" in row for row in rows)
    assert not any(row.startswith("requires") for row in rows)


def test_a_check_without_a_time_limit_shrinks_as_far_on_a_slow_machine(monkeypatch):
    found = check(Contest(rounds=3), properties=["nobody_wins"], exactly=True, engine="reference")
    long = run(Contest(rounds=3), "nobody_wins", "callers[0] call", "callers[0] call", *win(0))
    found = replace(found, violations=(replace(found.violation, found=long, shortest=False),))
    monkeypatch.setattr(shrinking, "SHRINK_SECONDS", 1.0)
    clock = iter(range(0, 10**9, 100))
    monkeypatch.setattr(time, "monotonic", lambda: next(clock))
    shrunk = shrinking.shrink_result(found, Contest().parameters, shrinking.Options())
    assert (shrunk.violation.length, shrunk.violation.shortest, shrunk.parameters["rounds"]) == (3, True, 1)


@pytest.mark.usefixtures("only_replays")
def test_a_shortened_trace_tells_one_exchange_at_a_time():
    first, second = win(0), win(1)
    interleaved = [step for pair in zip(first, second, strict=True) for step in pair]
    shrunk = shrink(run(Contest(rounds=2), "one_wins", "callers[0] call", *interleaved))
    callers = [moment.step.process for moment in shrunk.trace.moments[1:] if moment.step.process.cluster == "callers"]
    assert [caller.index for caller in callers] == [0, 0, 1, 1]


class Distant(Protocol):
    far: int = 2
    position: Annotated[int, Range(0, "far")] = shared(0)

    @action
    def jump(self) -> None:
        self.position = 100_003

    @invariant
    def stays(self) -> bool:
        return self.position == 0


def test_a_huge_bound_is_lowered_by_bisection():
    found = check(Distant(far=2**40), engine="reference", exactly=True).violation
    assert shrink(found).trace.system.protocol.far == 100_003
