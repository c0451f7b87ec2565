"""Network abstraction, and concretisation of abstract traces."""

from __future__ import annotations

import pickle
import re
from typing import Annotated, Any

import pytest

from quorate.checker import check
from quorate.checker.frontend import check_unused, compile_model
from quorate.checker.ir.printer import show
from quorate.checker.reduction.abstraction import abstract_network, concretise_trace
from quorate.checker.semantics import Kind, Outcome, System
from quorate.models.language import (
    Bag,
    Cluster,
    Crash,
    Faults,
    Fifo,
    MessageSet,
    Network,
    Process,
    Protocol,
    Range,
    StepInvariants,
    action,
    cluster,
    durable,
    ghost,
    history,
    invariant,
    message,
    receive,
    step_invariant,
)
from quorate.models.mutants import MUTANTS
from quorate.traces import Moment, Trace, needs, verify

from ..language.errors import raises_code
from ..zoo.agreement import check as check_by_both

Number = Annotated[int, Range(1, "cards")]


@message
class Card:
    number: Number


class Dealer(Process):
    deals: Annotated[int, Range(0, "deals")] = durable(0)

    @action
    def deal(self, number: Number) -> None:
        self.deals += 1
        self.broadcast(Card(number), to=Player)


class Player(Process):
    """Counts cards without detecting duplicates."""

    hand: Annotated[int, Range(0, "most")] = durable(0)

    @receive
    def on_card(self, m: Card) -> None:
        self.hand += 1


class Sure(Player):
    """Asserts that it receives at most one card."""

    @receive
    def on_card(self, m: Card) -> None:
        assert self.hand == 0
        self.hand += 1


class Table(Protocol):
    dealers: Cluster[Dealer] = cluster(1)
    players: Cluster[Player] = cluster(3)
    cards: int = 1
    deals: int = 1
    most: int = 2
    messages: Annotated[int, Range(1, 5)] = 1
    duplicates: int = 0
    network: Network = Bag(copies=1, duplicates="duplicates", capacity="messages")

    @invariant
    def somebody_waits(self) -> bool:
        return any(p.hand == 0 for p in self.players)

    @invariant
    def nobody_has_two(self) -> bool:
        return all(p.hand < 2 for p in self.players)

    @invariant
    def received_is_gone(self) -> bool:
        return not self.under_way(Card) or all(p.hand == 0 for p in self.players)


class Lossy(Table):
    """Has explicit loss steps, which change only the network."""

    network: Network = Bag(loses=True)


class Counted(Lossy):
    steps: Annotated[int, Range(0, "most")] = ghost(0)

    @history
    def count(self, before: Counted) -> None:
        self.steps += 1


class Busy(Lossy):
    @step_invariant
    def something_happens(self, after: Busy) -> bool:
        return any(p.hand < after.players[p.id].hand for p in self.players)


def nobody_loses_cards(before: Table, after: Table) -> bool:
    return all(p.hand <= after.players[p.id].hand for p in before.players)


class Fair(Lossy):
    step_invariants: StepInvariants = (nobody_loses_cards,)


def without_bounds(protocol: Protocol) -> Protocol:
    found = abstract_network(protocol)
    assert found is not None
    return found


def counterexample(protocol: Protocol, name: str) -> Trace:
    """Return the counterexample found on the unbounded network."""
    result = check(without_bounds(protocol), properties=[name], engine="reference", exactly=True)
    assert result.violation is not None
    return result.violation.trace


def run(protocol: Protocol, words: str) -> Trace:
    """Build an abstract trace from a script: `d1 r1` deals card 1 and then receives it."""
    system = System(without_bounds(protocol))
    moments = [Moment(step, (), tried.state) for step, tried in system.initial() if isinstance(tried, Outcome)]
    for word in words.split():
        assert moments[-1].state is not None
        taken = [
            Moment(step, tried.sent, tried.state)
            for step, tried in system.successors(moments[-1].state)
            if isinstance(tried, Outcome)
            and word in (f"d{''.join(map(str, step.arguments))}", f"r{step.envelope and step.envelope.message.number}")
        ]
        moments.append(taken[0])
    return Trace(system, tuple(moments))


def network_usage(trace: Trace) -> tuple[int, list[int]]:
    """Parse `needs` into the peak of messages in flight and the delivery count of each duplicated message."""
    peak, *repeats = map(int, re.findall(r"\d+", needs(trace).replace("twice", "2")))
    return peak, [times for count, times in zip(repeats[::2], repeats[1::2], strict=True) for _ in range(count)]


def processes(trace: Trace) -> list[Any]:
    return [moment.state and moment.state.processes for moment in trace.moments]


def raised_bounds(trace: Trace | None, protocol: Protocol) -> dict[str, Any] | None:
    """Return the trace's parameters that differ from the protocol's."""
    if trace is None:
        return None
    return {n: v for n, v in trace.system.protocol.parameters.items() if v != protocol.parameters[n]}


@pytest.mark.parametrize(
    "protocol", [Table(messages=2), Table.with_process(Sure)(players=2)], ids=["written", "with_process"]
)
def test_abstraction_changes_only_the_network(protocol: Protocol) -> None:
    free, network = without_bounds(protocol), type(protocol).network
    program = compile_model(free)
    assert show(program) == show(compile_model(protocol)).replace(f"network {network!r}", "network MessageSet()")
    assert program.place == compile_model(protocol).place
    assert check_unused(program) == check_unused(compile_model(protocol))
    assert (type(free).__name__, free.parameters) == (type(protocol).__name__, protocol.parameters)


def test_engines_agree_on_the_abstract_protocol() -> None:
    result = check_by_both(without_bounds(Table()), properties=["somebody_waits"])
    assert result.violation is not None
    assert result.violation.trace.length == 4


def test_abstract_protocol_can_be_pickled() -> None:
    free = without_bounds(Table.with_process(Sure)(messages=2))
    again = pickle.loads(pickle.dumps(free))
    assert (type(again), again.parameters) == (type(free), free.parameters)


def test_abstraction_still_requires_a_declared_network() -> None:
    class Unsaid(Protocol):
        dealers: Cluster[Dealer] = cluster(1)
        players: Cluster[Player] = cluster(1)
        cards: int = 1
        deals: int = 1
        most: int = 1

    with raises_code("no-network", "Unsaid"):
        compile_model(without_bounds(Unsaid()))


def test_message_set_protocol_is_unchanged() -> None:
    protocol = Table.with_network(MessageSet())()
    assert abstract_network(protocol) is protocol
    trace = counterexample(protocol, "nobody_has_two")
    assert concretise_trace(trace, protocol) is trace
    assert needs(trace) == ""


def test_fifo_is_abstracted_to_a_set() -> None:
    assert isinstance(abstract_network(Table.with_network(Fifo())()).network, MessageSet)


@pytest.mark.parametrize("sees_steps", [Counted, Busy, Fair])
def test_observable_loss_prevents_abstraction(sees_steps: type[Protocol]) -> None:
    assert abstract_network(sees_steps()) is None
    assert abstract_network(sees_steps.with_network(Bag())()) is not None
    assert abstract_network(Lossy()) is not None


@pytest.mark.parametrize(
    ("copies", "words", "needed"),
    [
        (1, "d1 r1", (1, [])),
        (1, "d1 r1 r1", (1, [2])),
        (1, "d1 r1 d1 r1", (1, [])),
        (1, "d1 r1 r1 d1 r1", (1, [2])),
        (1, "d1 r1 r1 r1 d2 r2 r2", (1, [2, 3])),
        (1, "d1 d2 r1 d1 d3 r1", (3, [])),
        (1, "d1 d1 r1 r1", (1, [2])),
        (2, "d1 d1 r1 r1", (2, [])),
        (2, "d1 d1 d1 r1 r1 r1", (2, [2])),
        (None, "d1 d1 d1 r1 r1 r1", (3, [])),
        ("messages", "d1 d1 d2", (3, [])),
    ],
)
def test_only_messages_needed_again_are_duplicated(copies: int | str | None, words: str, needed: tuple) -> None:
    network = Bag(copies=copies, duplicates="duplicates", capacity="messages")
    protocol = Table.with_network(network)(players=1, cards=3, deals=4, most=6)
    trace = run(protocol, words)
    found = concretise_trace(trace, protocol)
    assert found is not None
    assert network_usage(found) == needed
    duplicates = sum(moment.step.kind is Kind.DUPLICATE for moment in found.moments)
    assert found.system.protocol.parameters["duplicates"] == duplicates
    assert found.system.protocol.parameters["messages"] == needed[0]
    assert processes(found) == processes(trace)


@pytest.mark.parametrize(
    ("name", "bounds"),
    [("somebody_waits", {"messages": 3}), ("nobody_has_two", {"messages": 3, "duplicates": 1})],
)
def test_bounds_are_raised_to_the_minimum_that_the_trace_needs(name: str, bounds: dict[str, int]) -> None:
    found = concretise_trace(counterexample(Table(), name), Table())
    assert found is not None
    assert raised_bounds(found, Table()) == bounds
    assert found.violated == name
    verify(found)
    for bound, value in bounds.items():
        lower = Table(**{**bounds, bound: value - 1})
        assert check(lower, properties=[name], engine="reference", exactly=True).violation is None


def test_given_bounds_are_not_lowered() -> None:
    protocol = Table(messages=5, duplicates=2)
    assert raised_bounds(concretise_trace(counterexample(protocol, "nobody_has_two"), protocol), protocol) == {}


@pytest.mark.parametrize(
    ("network", "parameters", "is_possible"),
    [
        (Bag(duplicates=0), {}, False),
        (Bag(duplicates=1), {}, True),
        (Bag(duplicates=1, capacity=2), {}, False),
        (Bag(duplicates=1, capacity=3), {}, True),
        (Bag(duplicates=1, capacity="2 * messages"), {"messages": 1}, False),
        (Bag(duplicates=1, capacity="2 * messages"), {"messages": 2}, True),
        # Raising a cluster size would change the protocol.
        (Bag(duplicates=1, capacity="dealers"), {}, False),
        # The range of `messages` ends at 5.
        (Bag(duplicates=1, capacity="messages"), {"players": 6}, False),
        (Fifo(), {}, False),
    ],
)
def test_only_plain_parameter_bounds_are_raised(
    network: Network, parameters: dict[str, int], is_possible: bool
) -> None:
    trace = counterexample(Table(**parameters), "nobody_has_two")
    protocol = Table.with_network(network)(**parameters)
    assert raised_bounds(concretise_trace(trace, protocol), protocol) == ({} if is_possible else None)


def test_trace_may_end_in_a_failing_step() -> None:
    protocol = Table.with_process(Sure)(players=1)
    found = concretise_trace(counterexample(protocol, "nobody_has_two"), protocol)
    assert found is not None
    assert (found.kind, found.moments[-1].state, network_usage(found)) == (
        "assertion",
        None,
        (1, [2]),
    )
    assert raised_bounds(found, protocol) == {"duplicates": 1}


def test_spurious_violation_is_not_concretised() -> None:
    protocol = Table(players=1)
    assert concretise_trace(counterexample(protocol, "received_is_gone"), protocol) is None


class Frail(Table):
    """A crashed player may restart or stay down."""

    faults: Faults = (Crash(of=Player), Crash(of=Player, stays_down=True))


def test_concretisation_preserves_the_kind_of_crash() -> None:
    protocol = Frail(players=1)
    trace = run(protocol, "d1")
    assert trace.moments[-1].state is not None
    crashes = [each for each in trace.system.successors(trace.moments[-1].state) if each[0].kind is Kind.CRASH]
    for step, tried in crashes:
        assert isinstance(tried, Outcome)
        crashed = Trace(trace.system, (*trace.moments, Moment(step, tried.sent, tried.state)))
        found = concretise_trace(crashed, protocol)
        assert found is not None
        assert found.moments[-1].state is not None
        assert found.moments[-1].state.faults == tried.state.faults
    assert len(crashes) == 2


@pytest.mark.parametrize("name", ["raft-votes-for-less", "multi-paxos-takes-half"])
def test_mutant_counterexamples_are_concretised(name: str) -> None:
    mutant = MUTANTS[name]
    assert mutant.breaks is not None
    protocol = mutant.instance()
    found = concretise_trace(counterexample(protocol, mutant.breaks), protocol)
    assert found is not None
    assert (found.length, found.violated, raised_bounds(found, protocol)) == (mutant.length, mutant.breaks, {})
