"""The budget for properties on long logs."""

from __future__ import annotations

from typing import Annotated

import pytest

from quorate.logs import Looks, Takes, Verdict, budget
from quorate.models.language import (
    Cluster,
    Process,
    Protocol,
    Range,
    Ref,
    action,
    cluster,
    durable,
    ghost,
    history,
    invariant,
)

from .helpers import outcome, validate

Count = Annotated[int, Range(0, "most")]


class Store(Process):
    items: frozenset[Count] = durable(frozenset())
    broken: bool = durable(False)

    @action
    def add(self) -> None:
        self.items |= {len(self.items)}

    @action
    def flip(self) -> None:
        self.broken = not self.broken


class Expensive(Protocol):
    stores: Cluster[Store] = cluster(1)
    most: int = 1

    @invariant
    def costly(self) -> bool:
        return all(len(s.items) == 0 or not s.broken for s in self.stores)


class Recorded(Expensive):
    early: bool = ghost(False)
    seen: frozenset[Count] = ghost(frozenset())
    late: Count = ghost(0)

    @history
    def record(self, before: Recorded) -> None:
        self.early = any(s.broken for s in self.stores)
        self.seen |= frozenset(item for s in self.stores for item in s.items)
        self.count()

    def count(self) -> None:
        self.late = sum(len(s.items) for s in self.stores)

    @invariant
    def cheap(self) -> bool:
        return not self.early

    @invariant
    def counted(self) -> bool:
        return self.late == sum(len(s.items) for s in self.stores)


STORE = Ref("stores", 0)
ADD, FLIP = Takes(STORE, "add"), Takes(STORE, "flip")
GROW = [ADD] * 100


@pytest.fixture
def small_budget(monkeypatch):
    monkeypatch.setattr(budget, "FREE_STATES", 0)
    monkeypatch.setattr(budget, "INITIAL_CREDIT", 300)
    monkeypatch.setattr(budget, "CREDIT_PER_STATE", 2)


def test_short_log_is_checked_in_full(small_budget):
    assert outcome(Expensive(), [*GROW[:68], FLIP, FLIP]) == ("property", 69)


def test_skipped_states_are_reported_and_can_be_forced(small_budget):
    log = [*GROW, FLIP, FLIP, Looks(STORE, {"broken": False})]
    result = validate(Expensive(), log)
    assert result.coverage.skipped == {"costly": 30}
    assert result.verdict is Verdict.INCONCLUSIVE
    assert ["costly" in warning for warning in result.warnings] == [True]
    assert outcome(Expensive(), log, every_state=True) == ("property", 101)


def test_final_state_is_checked(small_budget):
    assert outcome(Expensive(), [*GROW, FLIP, ADD, Looks(STORE, {"broken": True})]) == ("property", 102)


def test_lasting_violation_is_found_before_the_end(small_budget):
    code, line = outcome(Expensive(), [*GROW, FLIP, *GROW * 2])
    assert code == "property"
    assert 101 < line < 301


def test_cheap_property_and_its_history_are_always_checked(small_budget):
    refusal = validate(Recorded(), [*GROW, FLIP, FLIP]).refusal
    assert (refusal.violated, refusal.line) == ("cheap", 101)


def test_stale_history_is_reported_instead_of_evaluated(small_budget):
    result = validate(Recorded(), GROW)
    assert result.verdict is Verdict.INCONCLUSIVE
    assert result.coverage.abandoned == ("counted",)
    assert any("counted" in warning for warning in result.warnings)
    assert validate(Recorded(), GROW, every_state=True).coverage.skipped == {}


def test_brief_violation_late_in_a_long_log_is_found():
    assert outcome(Expensive(), [*GROW * 15, FLIP, FLIP]) == ("property", 1501)
    assert validate(Recorded(), GROW * 15).verdict is Verdict.ACCEPTED


class Nested(Expensive):
    @invariant
    def pairs(self) -> bool:
        return all(one + other >= 0 for s in self.stores for one in s.items for other in s.items)


def test_budget_counts_the_lines_that_a_property_runs(monkeypatch):
    monkeypatch.setattr(budget, "INITIAL_CREDIT", 20_000)
    monkeypatch.setattr(budget, "CREDIT_PER_STATE", 0)
    assert validate(Nested(), GROW).verdict is Verdict.ACCEPTED
    monkeypatch.setattr(budget, "FREE_STATES", 0)
    assert list(validate(Nested(), GROW).coverage.skipped) == ["pairs"]


class Asserts(Protocol):
    stores: Cluster[Store] = cluster(1)
    most: int = 1
    seen: frozenset[Count] = ghost(frozenset())

    @history
    def record(self, before: Asserts) -> None:
        self.seen |= frozenset(item for s in self.stores for item in s.items)
        assert not any(s.broken for s in self.stores)


def test_assertion_of_a_dropped_history_method_prevents_acceptance(small_budget):
    result = validate(Asserts(), [*GROW, FLIP, FLIP])
    assert (result.verdict, "record" in result.reason) == (Verdict.INCONCLUSIVE, True)
