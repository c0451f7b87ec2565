"""Walks by views find what the reference engine confirms, on the code of the search and by counted work."""

from __future__ import annotations

import math
from dataclasses import replace
from typing import Annotated

import pytest

from quorate.checker import ModelFailed
from quorate.checker.core import Ceiling, Options
from quorate.checker.core.focus import Focus
from quorate.checker.core.run_kinds import Purpose
from quorate.checker.core.runs import Search
from quorate.checker.engines.native.views import search
from quorate.checker.strategies.auto_bounds.required import plan_views
from quorate.checker.strategies.perform import perform
from quorate.models.language import (
    Bag,
    Cluster,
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
    shared,
)

from ...strategies.plans import query_of
from ...support.grid import Grid
from ...support.published import CommitsOldTerm, WalKeepers


def share_code(protocol):
    query = query_of(protocol)
    return replace(query, options=Options(threads=1, ceiling=Ceiling(query.program, ())))


def walk(protocol, seconds=0.3, seed=0, query=None):
    run = replace(plan_views(protocol.parameters, Purpose.LEAN_BOUNDS), allowance=seconds, seed=seed)
    return perform(query or share_code(protocol), run, math.inf)


class Safe(Protocol):
    """It opens after twelve right digits in a row, which a uniform walk gets once in 4**12 attempts."""

    right: Annotated[int, Range(0, 12)] = shared(0)
    noise: Annotated[int, Range(0, 999)] = shared(0)

    @action
    def dial(self, digit: Annotated[int, Range(0, 3)]) -> None:
        require(self.right < 12)
        self.right = self.right + 1 if digit == self.right % 4 else 0
        self.noise = (7 * self.noise + digit + 1) % 1000

    @invariant
    def is_shut(self) -> bool:
        return self.right < 12


class Jams(Safe):
    def dial(self, digit: Annotated[int, Range(0, 3)]) -> None:
        assert self.right < 11
        super().dial(digit)


class Overflows(Safe):
    def dial(self, digit: Annotated[int, Range(0, 3)]) -> None:
        super().dial(digit)
        if self.right == 11:
            self.noise += 1000


class Open(Safe):
    def is_shut(self) -> bool:
        return self.right > 0


def test_saved_runs_lead_to_a_deep_violation():
    violation = walk(Safe()).result.violation
    assert violation.name == "is_shut"
    assert violation.length >= 12


def test_failing_steps_and_initial_states_are_findings():
    assert walk(Jams()).result.violation.kind == "assertion"
    assert walk(Open()).result.violation.length == 0
    with pytest.raises(ModelFailed, match="noise becomes"):
        walk(Overflows())


class JamsAndOpens(Safe):
    def dial(self, digit: Annotated[int, Range(0, 3)]) -> None:
        assert digit != (self.right + 1) % 4
        super().dial(digit)


def test_walks_that_skip_errors_go_past_them():
    query = share_code(JamsAndOpens())
    query = replace(query, options=replace(query.options, focus=Focus(skips_errors=True)))
    assert walk(JamsAndOpens(), query=query).result.violation.name == "is_shut"


def test_a_seed_gives_the_same_walks_for_the_same_work():
    first, again, other = (walk(Grid(top=9), 0.05, seed) for seed in (1, 1, 2))
    assert (first.result.actions, first.cost.seconds) == (again.result.actions, again.cost.seconds)
    assert first.result.actions != other.result.actions
    assert first.cost.seconds == pytest.approx(0.05, abs=0.001)
    assert first.share == 1


def test_walks_end_once_they_find_nothing_new():
    outcome = walk(Grid(top=1), seconds=100)
    assert outcome.cost.seconds < 1
    assert outcome.result.distinct_states >= 2**5


def test_a_full_archive_begins_a_new_epoch(monkeypatch):
    monkeypatch.setattr(search, "MAX_LINKS", 300)
    monkeypatch.setattr(search, "NODE_CELLS", 1000)
    assert walk(Grid(top=9), 0.05).result.generated_states > 3000
    assert walk(Safe(), 2).result.violation.name == "is_shut"


def test_the_walks_use_the_build_of_the_search():
    query = share_code(Grid())
    searched = perform(query, Search(Grid().parameters, "", limit=1000, allowance=1), math.inf)
    walked = walk(Grid(), 0.01, query=query)
    [own] = walked.cost.builds.keys() - searched.cost.builds.keys()
    assert own in walk(Safe()).cost.builds


@message
class Ping: ...


class Flooder(Process):
    sent: Annotated[int, Range(0, 30)] = durable(0)
    heard: Annotated[int, Range(0, 30)] = durable(0)

    @action
    def ping(self) -> None:
        require(self.sent < 30)
        self.sent += 1
        self.send(self.id, Ping())

    @receive
    def on_ping(self, m: Ping) -> None:
        self.heard += 1


class Flood(Protocol):
    nodes: Cluster[Flooder] = cluster(1)
    network = Bag()

    @invariant
    def keeps_up(self) -> bool:
        return all(node.sent - node.heard < 25 for node in self.nodes)


def test_walks_that_outgrow_the_slots_get_more():
    assert walk(Flood(), 2).result.violation.name == "keeps_up"


@pytest.mark.slow
def test_views_find_a_bug_of_four_terms_and_not_in_its_twin():
    found = [bool(walk(CommitsOldTerm(terms=4), 6, seed).result.violations) for seed in range(5)]
    assert sum(found) >= 3
    assert not walk(WalKeepers(terms=4), 6).result.violations
