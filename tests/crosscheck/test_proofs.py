"""A proof needs an initial state, steps that never fail, and an encoding that agrees with the reference engine."""

from __future__ import annotations

from typing import Annotated

import pytest

from quorate.checker import Answer, ModelFailed, SelfCheckFailed, bmc, prove
from quorate.checker.engines.reference import sampling
from quorate.checker.engines.symbolic.code.frame import SymbolicFrame
from quorate.checker.engines.symbolic.code.properties import EncodedProperty
from quorate.checker.engines.symbolic.solving import induction
from quorate.models.language import (
    Bag,
    Cluster,
    Map,
    ModelError,
    Network,
    Process,
    Protocol,
    Range,
    Symbol,
    action,
    cluster,
    constraint,
    durable,
    every,
    ghost,
    history,
    initial,
    invariant,
    lemma,
    receive,
    require,
    search_bound,
    shared,
)

from .planted import SITES, Deep, Ping, mistranslate

Count = Annotated[int, Range(0, "top")]
Small = Annotated[int, Range(0, 3)]


class Counter(Protocol):
    top: int = search_bound(8)
    count: Count = shared(0)

    @action
    def tick(self) -> None:
        self.count += 1

    @invariant
    def safe(self) -> bool:
        return self.count >= 0


class Asserts(Counter):
    @action
    def step(self) -> None:
        require(self.count == 6)
        assert self.count < 6


class Raises(Counter):
    @action
    def step(self) -> None:
        require(self.count == 6)
        self.count = (1, 2)[self.count]


class LeavesRange(Counter):
    small: Small = shared(0)

    @action
    def step(self) -> None:
        require(self.count == 6)
        self.small += 4


class InHistory(Counter):
    seen: Small = ghost(0)

    @history
    def remember(self, before: InHistory) -> None:
        self.seen = 4 if self.count == 6 else 0


class InSet(Counter):
    pairs: frozenset[tuple[Count, Small]] = shared(frozenset())

    @action
    def step(self) -> None:
        require(self.count == 6)
        self.pairs |= {(self.count, 4)}


class Key(Symbol, size="top"):
    pass


class InMap(Counter):
    values: Map[Key, Small] = shared(every(0))

    @action
    def step(self, key: Key) -> None:
        require(self.count == 6)
        self.values |= {key: 4}


class InOmittedGuard(Counter):
    @action
    def step(self) -> None:
        require((0, 0, 0)[self.top] == 0)


class Initially(Counter):
    @initial
    def start(self, count: Count) -> None:
        assert count != 6


def proof(protocol, **options):
    return prove(protocol, ["safe"], jobs=1, **options)


@pytest.fixture
def short_survey(monkeypatch):
    """Put everything but the first state out of the reach of the reference search."""
    monkeypatch.setattr(sampling, "BUDGET", 1)


@pytest.mark.parametrize("budget", [1, 100])
def test_reachable_failure_is_reported_with_its_run(budget, monkeypatch):
    monkeypatch.setattr(sampling, "BUDGET", budget)
    found = proof(Asserts())
    assert not found
    assert (found.failure.trace.length, found.failure.trace.from_anywhere) == (7, False)
    for model, code in ((Raises, "failed-step"), (LeavesRange, "outside-domain")):
        with pytest.raises(ModelFailed) as raised:
            proof(model())
        assert raised.value.code == code


@pytest.mark.parametrize("model", [Asserts, Raises, LeavesRange, InHistory, InSet, InMap, InOmittedGuard, Initially])
def test_failure_beyond_the_small_instance_is_not_proved(model):
    assert proof(model(top=2))
    found = proof(model(top=2), unbounded=["top"])
    assert [outcome.obligation.part for outcome in found.failures] == ["execution"]


class Unreachable(Counter):
    broken: bool = shared(False)

    @action
    def step(self) -> None:
        assert not self.broken


class Helped(Unreachable):
    @lemma
    def intact(self) -> bool:
        return not self.broken


class Constrained(Asserts):
    @constraint
    def low(self) -> bool:
        return self.count < 5


def test_unreachable_failure_is_excluded_by_search_lemma_or_constraint(short_survey):
    assert proof(Unreachable()).answer == "proved"
    assert proof(Unreachable(), unbounded=["top"]).failure.trace.from_anywhere
    found = proof(Helped(), unbounded=["top"], lemmas=[])
    assert (found.answer, found.lemmas) == (Answer.PROVED, ("intact",))
    assert proof(Constrained(), unbounded=["top"])


class Sender(Process):
    sent: Annotated[int, Range(0, 1)] = durable(0)

    @action
    def ping(self) -> None:
        self.sent += 1
        self.send(self.id, Ping())

    @receive
    def on_ping(self, m: Ping) -> None:
        self.sent = 0


class FullNetwork(Counter):
    senders: Cluster[Sender] = cluster(1)
    messages: int = 1
    network: Network = Bag(capacity="messages")


@pytest.mark.parametrize("run", [proof, lambda model: bmc(model, 2)], ids=["prove", "bmc"])
def test_full_network_does_not_hide_a_failure(run, short_survey):
    with pytest.raises(ModelFailed) as raised:
        run(FullNetwork())
    assert raised.value.trace.length == 2


class Guarded(Counter):
    @initial
    def start(self, count: Count) -> None:
        require(count < 0)


class Excluded(Counter):
    @constraint
    def positive(self) -> bool:
        return self.count > 0


@pytest.mark.parametrize("run", [proof, lambda model: bmc(model, 2)], ids=["prove", "bmc"])
@pytest.mark.parametrize("model", [Guarded, Excluded])
def test_no_initial_state_is_an_error(model, run):
    with pytest.raises(ModelError) as raised:
        run(model())
    assert raised.value.code == "no-initial-state"


@pytest.mark.parametrize("site", SITES)
def test_deep_mistranslation_is_caught(site, monkeypatch, request):
    if "guard" not in site:  # only the reference search finds a step that the encoding lacks
        request.getfixturevalue("short_survey")
    mistranslate(monkeypatch, SymbolicFrame, site)
    with pytest.raises(SelfCheckFailed):
        proof(Deep())


def test_correct_translation_is_proved():
    found = proof(Deep())
    assert found
    assert min(found.checked_transitions, found.checked_states) > 2 * len(SITES)


class Violated(Counter):
    @invariant
    def low(self) -> bool:
        return self.count != 6


def test_mistranslated_property_is_caught(monkeypatch):
    monkeypatch.setattr(induction, "encode_property", lambda *arguments: EncodedProperty(True))
    with pytest.raises(SelfCheckFailed):
        prove(Violated(), ["low"], jobs=1)
