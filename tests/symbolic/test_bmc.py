"""Bounded model checking finds the same shortest violations as the reference engine."""

from __future__ import annotations

import tempfile
from dataclasses import replace
from typing import Any

import pytest
from hypothesis import given
from hypothesis import strategies as st

from quorate.checker import Limits, Result, Verdict, bmc, check
from quorate.models.language import Protocol, step_invariant
from quorate.models.mutants import MUTANTS
from quorate.traces import verify

from ..examples import examples
from ..reference.family import Drawn, protocols
from ..support.generated_protocols import protocol_of
from ..tiers import thin
from ..zoo.properties import BadProperty, Broken

QUICK = (
    "paxos-has-disjoint-quorums",
    "raft-forgets-own-vote",
    "raft-takes-half-of-two",
    "viewstamped-returns-to-earlier-view",
    "election-compares-loosely",
    "paxos-sets-tells-promise",
    "multi-paxos-reuses-slot",
    "two-phase-commit-by-majority",
    "two-phase-commit-times-out",
    "paxos-proposes-default",
    "paxos-counts-each-accepted",
    "raft-compacts-whole-log",
)


def violation_length(result: Result) -> int | None:
    """Replay the violation, if any, and return its length."""
    if not result.violations:
        assert result.verdict is Verdict.INCONCLUSIVE
        return None
    violation = result.violations[0]
    verify(violation.trace)
    assert violation.trace.length == violation.length
    return violation.length


def reference_length(protocol: Protocol, depth: int, properties: list[str] | None = None) -> int | None:
    """Return the length of the reference engine's violation within `depth` steps, if any."""
    result = check(protocol, engine="reference", properties=properties, limits=Limits(depth=depth + 1), exactly=True)
    return next((v.length for v in result.violations if v.length <= depth), None)


@thin(sample=2)
@pytest.mark.parametrize("name", QUICK)
def test_mutant_is_found_at_its_shortest_length(name: str) -> None:
    mutant = MUTANTS[name]
    assert mutant.length is not None
    assert mutant.breaks
    assert violation_length(bmc(mutant.instance(), mutant.length + 1, properties=[mutant.breaks])) == mutant.length
    if mutant.length:
        assert violation_length(bmc(mutant.instance(), mutant.length - 1, properties=[mutant.breaks])) is None


class Hasty(BadProperty):
    """The step to 3 violates a step invariant before the invariant is evaluated there."""

    @step_invariant
    def slowly(self, after: Hasty) -> bool:
        return after.at != 3


def test_step_invariant_is_checked_before_the_successor_state() -> None:
    assert violation_length(bmc(Hasty(), 2, properties=["slowly", "known"])) == 2
    assert reference_length(Hasty(), 2, ["slowly", "known"]) == 2


def test_time_limit_is_inconclusive() -> None:
    result = bmc(MUTANTS["raft-forgets-vote"].instance(), 7, time_limit=0.01)
    assert (result.verdict, result.violations) == (Verdict.INCONCLUSIVE, ())
    assert "0.01 s" in result.reason


def test_interrupt_is_inconclusive() -> None:
    def interrupt(statistics: Any) -> None:
        if statistics.depth == 2:
            raise KeyboardInterrupt

    result = bmc(Broken(), 4, properties=["off_five"], progress=interrupt)
    assert (result.verdict, result.violations) == (Verdict.INCONCLUSIVE, ())


@given(protocols(), st.integers(1, 4))
@examples(25)
def test_random_protocols_match_the_reference_engine(drawn: Drawn, depth: int) -> None:
    with tempfile.TemporaryDirectory() as folder:
        protocol = protocol_of(replace(drawn, limit=2), folder)
        assert violation_length(bmc(protocol, depth)) == reference_length(protocol, depth)
