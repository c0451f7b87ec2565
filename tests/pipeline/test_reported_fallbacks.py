"""A search that leaves the native engine or loses a reduction says so, with the line of the model."""

from __future__ import annotations

import inspect
from typing import Annotated

import pytest

from quorate.checker import check, check_for
from quorate.checker.codegen.lower.errors import NotNative
from quorate.checker.reduction import builder
from quorate.checker.reporting import brief, text
from quorate.checker.reporting.result_json import as_data
from quorate.checker.strategies import exhaustive
from quorate.models.language import (
    Bag,
    Cluster,
    Fifo,
    MessageSet,
    Place,
    Process,
    Protocol,
    Range,
    Ref,
    action,
    cluster,
    durable,
    invariant,
    message,
    rank,
    receive,
    require,
)


@message
class Hello:
    pass


class Greeter(Process):
    greeted: bool = durable(False)
    heard: frozenset[Ref[Greeter]] = durable(frozenset())

    @action
    def greet(self) -> None:
        require(not self.greeted)
        self.greeted = True
        self.broadcast(Hello())

    @receive
    def on_hello(self, m: Hello, sender: Ref[Greeter]) -> None:
        self.heard |= {sender}


class Greeting(Protocol):
    greeters: Cluster[Greeter] = cluster(2)
    network = MessageSet()

    @invariant
    def hears_others(self) -> bool:
        return all(each.id not in each.heard for each in self.greeters)


class Counting(Greeting):
    @invariant
    def has_cause(self) -> bool:
        return all(not each.heard for each in self.greeters) or len(self.sent(Hello)) > 0


class Closing(Greeter):
    @action
    def close(self, peer: Ref[Greeter]) -> None:
        self.disconnect(peer)


class Queued(Greeting):
    greeters: Cluster[Closing] = cluster(2)
    network = Fifo()


class Limited(Greeting):
    messages: Annotated[int, Range(1, 9)] = 2
    network = Bag(capacity="messages")


class Ranked(Greeting):
    @invariant
    def has_first(self) -> bool:  # pragma: no cover
        return any(rank(each.id) == 0 for each in self.greeters)


def assert_reported(result, name, source):
    """Assert that the only fallback is at the line with this source text, in every format."""
    [fallback] = result.fallbacks
    assert fallback.name == name
    assert source in fallback.place.source()
    [data] = as_data(result)["fallbacks"]
    assert (data["name"], data["line"]) == (name, fallback.place.line)
    for report in (brief.report(result, str), text.report(result), str(result)):
        assert f"test_reported_fallbacks.py:{fallback.place.line}" in report


CAUSES = {
    "network read": (Counting, "network_reduction", "self.sent(Hello)"),
    "queues": (Queued, "network_reduction", "self.disconnect(peer)"),
    "rank": (Ranked, "symmetry", "rank(each.id)"),
}


@pytest.mark.parametrize(("model", "name", "source"), CAUSES.values(), ids=CAUSES)
def test_lost_reduction_is_reported_without_a_warning(model, name, source):
    result = check(model(greeters=2), any_messages=True, engine="reference", exactly=True)
    assert (result.verdict, result.warnings, result.bounded) == ("holds", (), "")
    assert_reported(result, name, source)


@pytest.mark.usefixtures("given_bounds")
@pytest.mark.parametrize(("model", "name", "source"), CAUSES.values(), ids=CAUSES)
def test_automatic_bounds_report_a_lost_reduction(model, name, source):
    assert_reported(check_for(model()), name, source)


@pytest.mark.parametrize("model", [Greeting, Limited])
def test_too_many_local_states_names_the_widest_field(model, monkeypatch):
    monkeypatch.setattr(builder, "MAX_DELIVERIES", 1)
    monkeypatch.setattr("quorate.checker.engines.native.tables.tabulation.tabulate", lambda *_: None)
    result = check(model(greeters=2), any_messages=True, engine="reference", exactly=True)
    assert (result.any_messages, bool(result.bounded)) == (False, model is Limited)
    assert_reported(result, "network_reduction", "heard: frozenset")


def test_requested_symmetry_is_mentioned_once():
    result = check(Ranked(), symmetry=True, engine="reference", exactly=True)
    assert_reported(result, "symmetry", "rank(each.id)")
    assert brief.report(result, str).replace("[symmetry-off:greeters]", "").count("symmetry") == 1


def test_reference_engine_is_a_fallback_and_a_warning(monkeypatch):
    def refuse(*_, **__):
        raise NotNative("too deep", Place(__file__, inspect.getsourcelines(Greeter)[1]))

    monkeypatch.setattr(exhaustive, "run_natively", refuse)
    result = check(Greeting(greeters=2), exactly=True)
    assert len(result.warnings) == 1
    assert_reported(result, "native_engine", "class Greeter")


@pytest.mark.parametrize("options", [{}, {"any_messages": True}, {"symmetry": True}])
def test_nothing_is_reported_if_nothing_is_lost(options):
    assert check(Greeting(), engine="reference", exactly=True, **options).fallbacks == ()
