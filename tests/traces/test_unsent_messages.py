"""A crash between a sync point and a later send, in searches, traces and logs."""

from __future__ import annotations

from typing import Annotated

import pytest

from quorate.checker import Verdict, check
from quorate.logs import Crashes, Receives, Sent, Takes
from quorate.logs.validator import LogValidator
from quorate.models.language import (
    Cluster,
    Crash,
    Fifo,
    MessageSet,
    Process,
    Protocol,
    Range,
    Ref,
    WeakFairness,
    action,
    cluster,
    durable,
    eventually,
    invariant,
    message,
    receive,
    record,
    recovery_goal,
    require,
    restart,
    sync,
    volatile,
)
from quorate.traces import Replay

from ..support.trace_files import replay_on
from ..zoo import agreement

Count = Annotated[int, Range(0, 2)]
SOURCE, SINK = Ref("sources", 0), Ref("sinks", 0)


@message
class Item:
    number: Count


class Sink(Process):
    received: Count = durable(0)
    has_gap: bool = durable(False)

    @receive
    def on_item(self, m: Item) -> None:
        self.has_gap = m.number > self.received + 1
        self.received = m.number


class Source(Process):
    saved: Count = durable(0)

    @action
    def emit(self) -> None:
        require(self.saved < 2)
        self.saved += 1
        self.announce()

    def announce(self) -> None:
        sync(self)
        self.broadcast(Item(self.saved), to=Sink)


class Stream(Protocol):
    sources: Cluster[Source] = cluster(1)
    sinks: Cluster[Sink] = cluster(1)
    network = Fifo(capacity=4)
    faults = (Crash(of=Source),)
    fairness = (WeakFairness("sources"), WeakFairness("sinks"))

    @invariant
    def no_gap(self) -> bool:
        return not any(each.has_gap for each in self.sinks)

    @eventually
    def all_arrive(self) -> bool:
        return all(each.received == 2 for each in self.sinks)

    @recovery_goal()
    def catches_up(self) -> bool:
        return all(each.received == 2 for each in self.sinks)

    def has_saved(self, source: Source) -> bool:
        return source.saved > 0


def gap():
    return check(Stream(), exactly=True, engine="reference", properties=["no_gap"]).violation.trace


@pytest.mark.parametrize("name", ["no_gap", "all_arrive", "catches_up"])
def test_every_kind_of_property_sees_a_write_that_was_never_announced(name):
    result = check(Stream(), exactly=True, engine="reference", properties=[name])
    assert result.violation.name == name
    assert "not sent: Item(number=" in str(result.violation.trace)


class Early(Source):
    def announce(self) -> None:
        self.broadcast(Item(self.saved), to=Sink)
        sync(self)


class Prefixed(Source):
    def announce(self) -> None:
        sync(self)
        if self.saved == 1:
            self.broadcast(Item(0), to=Sink)
        self.broadcast(Item(self.saved), to=Sink)


class TwoCrashes(Stream):
    faults = (Crash(of=Source, when="has_saved"), Crash(of=Source))


@pytest.mark.parametrize(
    ("model", "outcome"),
    [
        (Stream.with_process(Prefixed), Replay.REPRODUCED),
        (TwoCrashes, Replay.REPRODUCED),
        (Stream.with_process(Early), Replay.FIXED),
    ],
)
def test_replay_tries_every_fault_and_choice_of_unsent_messages(model, outcome):
    assert replay_on(gap(), model()).outcome is outcome


@pytest.mark.parametrize(("is_logged", "is_accepted"), [(False, True), (True, False)])
def test_a_log_can_skip_a_queued_message_only_if_it_was_not_logged_as_sent(is_logged, is_accepted):
    sent = [Sent(SOURCE, SINK, Item, {"number": 1})] if is_logged else []
    events = [Takes(SOURCE, "emit"), *sent, Crashes(SOURCE), Takes(SOURCE, "emit")]
    validator = LogValidator(Stream(), properties=False)
    events.append(Receives(SINK, SOURCE, Item, {"number": 2}))
    assert (all(map(validator.validate, events)) and validator.finish()) == is_accepted


@record
class Pair:
    first: Count
    second: Count


@message
class Part:
    pair: Pair


class Scatterer(Process):
    pairs: frozenset[Pair] = durable(frozenset({Pair(2, 1), Pair(1, 0), Pair(0, 2), Pair(1, 2)}))
    last: Pair | None = durable(None)

    @action
    def scatter(self) -> None:
        require(len(self.pairs) > 0)
        sync(self)
        for pair in self.pairs:
            self.send(self.id, Part(pair))
        self.pairs = frozenset()

    @receive
    def on_part(self, m: Part) -> None:
        self.last = m.pair


class Scattering(Protocol):
    scatterers: Cluster[Scatterer] = cluster(1)
    network = MessageSet()
    faults = (Crash(),)

    @invariant
    def invents_nothing(self) -> bool:
        return all(each.last != Pair(0, 0) for each in self.scatterers)


def test_the_engines_may_send_from_a_set_in_different_orders():
    assert agreement.check(Scattering()).verdict is Verdict.HOLDS
    assert check(Scattering(), any_messages=True, exactly=True).verdict is Verdict.HOLDS


class Greeter(Process):
    is_busy: bool = volatile(False)
    has_sent: bool = durable(False)

    @action
    def greet(self) -> None:
        require(not self.has_sent)
        self.is_busy = self.has_sent = True
        self.broadcast(Item(1), to=Sink)

    @restart
    def recover(self) -> None:
        self.broadcast(Item(0), to=Sink)


class Fragile(Greeter):
    @restart
    def recover(self) -> None:
        assert not self.has_sent


class Greetings(Protocol):
    greeters: Cluster[Greeter] = cluster(1)
    sinks: Cluster[Sink] = cluster(1)
    messages: int = 1
    network = Fifo(capacity="messages")
    faults = (Crash(of=Greeter), Crash(of=Greeter, stays_down=True))

    @invariant
    def stays_busy(self) -> bool:
        return all(each.is_busy == each.has_sent for each in self.greeters)


class FailsSecond(Greetings):
    greeters: Cluster[Fragile] = cluster(1)
    faults = (Crash(of=Greeter, stays_down=True), Crash(of=Greeter))


@pytest.mark.parametrize(("model", "names"), [(Greetings, {"stays_busy"}), (FailsSecond, {"stays_busy", "assertion"})])
def test_a_crash_replays_whichever_of_two_faults_caused_it(model, names):
    violations = check(model(), exactly=True, engine="reference", go_on=True).violations
    assert {each.name for each in violations} == names
    assert all(replay_on(each.trace, model()).outcome is Replay.REPRODUCED for each in violations)


class Flooder(Source):
    def announce(self) -> None:
        sync(self)
        for _ in range(7):
            self.broadcast(Item(self.saved), to=Sink)


class Flood(Stream):
    sources: Cluster[Flooder] = cluster(1)
    network = Fifo(capacity=14)


def test_more_messages_than_machine_code_can_lose_are_left_to_python_with_a_warning():
    options = {"properties": ["no_gap"]}
    native, reference = (
        check(Flood(), exactly=True, **options),
        check(Flood(), engine="reference", exactly=True, **options),
    )
    assert native.violation.trace.moments == reference.violation.trace.moments
    assert any("between two sync points" in each for each in native.warnings)
