"""Properties that read an unbounded network."""

from __future__ import annotations

import pytest

from quorate.checker import Verdict, check
from quorate.checker.strategies.exhaustive import Engine
from quorate.models.mutants import MUTANTS

from ..support.network_readers import Rally, Ring


@pytest.mark.parametrize("engine", ["reference", "native"])
def test_pruned_states_are_checked_with_every_message_set(engine: Engine) -> None:
    result = check(Rally(), any_messages=True, go_on=True, engine=engine, exactly=True)
    assert {violation.name for violation in result.violations} == {"no_ping", "no_pong"}


def test_a_message_that_is_counted_in_flight_is_consumed() -> None:
    result = check(Ring(), any_messages=True, exactly=True)
    assert (result.verdict, result.network_level, result.must_not_repeat) == (Verdict.HOLDS, "at-most-once", ("Ping",))


@pytest.mark.usefixtures("no_second_level")
def test_spurious_violation_falls_back_to_the_bounded_network() -> None:
    result = check(Ring(), any_messages=True, exactly=True)
    assert (result.verdict, result.any_messages, result.parameters["room"]) == (Verdict.HOLDS, False, 3)
    assert result.bounded


@pytest.mark.parametrize("name", ["raft-forgets-vote", "paxos-votes-unpromised", "raft-forgets-own-vote"])
def test_trace_reported_as_shortest_is_shortest(name: str) -> None:
    mutant = MUTANTS[name]
    wanted = [mutant.breaks or ""]
    found = check(mutant.instance(), any_messages=True, properties=wanted, exactly=True).violation
    assert found is not None
    assert found.shortest
    other = check(found.trace.system.protocol, properties=wanted, symmetry=True, exactly=True).violation
    assert other is not None
    assert other.length == found.length
