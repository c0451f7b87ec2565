"""Checks on an unbounded network, concretised counterexamples and the fallback to bounded messages."""

from __future__ import annotations

import re

import pytest

from quorate.checker import Limits, Result, Verdict, check, check_for, replay
from quorate.checker.core import ANY, NotSymmetric, Symmetry
from quorate.checker.core.runs import TOO_MANY_STATES, Outcome
from quorate.checker.semantics import PropertyEvaluator, State
from quorate.models.language import Bag, Fifo, Protocol
from quorate.traces import Replay, needs

from .models import Hearing, Listening, Once, Shelved
from .plans import NO_MEMORY, intercept


def check_unbounded(protocol: Listening, *properties: str, go_on: bool = False) -> Result:
    return check(protocol, properties=properties, go_on=go_on, any_messages=True, engine="reference", exactly=True)


def test_passing_result_has_no_message_bounds() -> None:
    result = check_for(Hearing(), 600.0)
    assert (result.verdict, result.any_messages) == (Verdict.HOLDS, True)
    assert result.parameters == {"listeners": 2, "room": ANY, "again": ANY, "most": 2}
    assert result.exhaustive
    assert result.coverage is not None
    assert (result.coverage.complete, result.coverage.seen) == (True, result.parameters)


def test_counterexample_has_the_required_message_bounds_and_replays() -> None:
    assert check(Listening(), engine="reference", exactly=True).verdict is Verdict.INCONCLUSIVE
    found = check_unbounded(Listening(), "heard_once").violation
    assert found is not None
    assert (found.takes, found.length, re.findall(r"\d+", needs(found.trace))) == (
        {"room": 1, "again": 1},
        3,
        ["1", "1"],
    )
    assert replay(found.trace, Listening).outcome is Replay.REPRODUCED


def test_several_violations_have_the_same_parameters() -> None:
    result = check_unbounded(Listening(), "heard_once", "silent", go_on=True)
    assert [violation.takes for violation in result.violations] == [{"room": 1, "again": 1}] * 2
    assert result.parameters == {"listeners": 2, "room": 1, "again": 1}


@pytest.mark.usefixtures("no_second_level")
def test_spurious_counterexample_falls_back_to_bounded_messages() -> None:
    result = check_unbounded(Once(room=1), "heard_once")
    assert (result.verdict, result.any_messages, result.parameters["room"]) == (Verdict.HOLDS, False, 1)
    assert "counterexample" in result.bounded


@pytest.mark.parametrize(
    ("protocol", "deadlock", "cause"),
    [
        (Hearing(), True, "deadlock"),  # safe, or the safety search would end the check first
        (Shelved(), False, "room"),
    ],
    ids=["deadlock", "shared bound"],
)
def test_fallback_reports_its_reason(protocol: Protocol, deadlock: bool, cause: str) -> None:
    result = check(protocol, deadlock=deadlock, any_messages=True, engine="reference", exactly=True)
    assert not result.any_messages
    assert cause in result.bounded


@pytest.mark.usefixtures("no_second_level")
def test_network_without_capacity_reports_no_fallback() -> None:
    result = check_unbounded(Listening.with_network(Fifo())(), "heard_once")
    assert (result.verdict, result.any_messages, result.bounded) == (Verdict.HOLDS, False, "")


def test_asymmetric_model_falls_back_to_bounded_messages(monkeypatch: pytest.MonkeyPatch) -> None:
    def reject_symmetry(symmetry: Symmetry, state: State, evaluator: PropertyEvaluator) -> None:
        if symmetry.names:
            raise NotSymmetric("renaming listeners changes what a state can do")

    monkeypatch.setattr(Symmetry, "check", reject_symmetry)
    result = check_unbounded(Listening(), "heard_once")
    assert (result.any_messages, result.symmetry) == (False, ())
    assert result.bounded == "renaming listeners changes what a state can do"


def test_memory_exhaustion_falls_back_to_bounded_messages_only_after_the_usual_work(monkeypatch) -> None:
    def lacks_memory(run):
        return getattr(run, "any_messages", False) and not any(name.endswith("_excess") for name in run.parameters)

    intercept(monkeypatch, lambda run, do: Outcome(run, stop=NO_MEMORY) if lacks_memory(run) else do())
    monkeypatch.setattr("quorate.checker.strategies.auto_bounds.driver.random_walks", lambda *_: ())
    assert check_for(Hearing.with_network(Bag(capacity=1))(), 600.0).verdict is Verdict.INCONCLUSIVE
    monkeypatch.setattr("quorate.checker.strategies.auto_bounds.extended_budget.MAX_UNBOUNDED_STATES", 0)
    result = check_for(Hearing.with_network(Bag(capacity=1))(), 600.0)
    assert (result.verdict, result.any_messages) == (Verdict.HOLDS, False)
    assert result.coverage is not None
    assert (result.coverage.is_final, result.coverage.literals) == (True, ("Bag(capacity=1)",))
    assert result.bounded == TOO_MANY_STATES.reason


def test_time_limit_applies_before_the_first_state() -> None:
    result = check(Listening(), any_messages=True, engine="reference", limits=Limits(seconds=0), exactly=True)
    assert (result.verdict, result.stop_reason, result.distinct_states) == ("inconclusive", "time", 0)
