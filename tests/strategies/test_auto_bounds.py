"""Automatic bounds find bugs above the defaults and claim only the coverage that they achieved."""

from __future__ import annotations

import os
import re
import signal
import time
from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest

from quorate.checker import Limits, ModelFailed, Result, Verdict, check, check_for, simulate
from quorate.checker.core import NotSymmetric, Statistics
from quorate.checker.core.run_kinds import SearchKind
from quorate.checker.core.runs import Frontier, Outcome, Search, Walks
from quorate.checker.strategies.auto_bounds import driver, higher_bounds
from quorate.checker.strategies.auto_bounds.required import Required
from quorate.checker.strategies.perform import perform
from quorate.models.classic.peterson import Peterson
from quorate.models.language import Protocol

from ..budgets import nothing
from .models import Climb, Counting, Dividing, Endless, Forgetful, Ladders, Masked, Shaky, Strict
from .plans import NO_MEMORY, bounds_of, ended, intercept, keep_only, runs_of

AMPLE_SECONDS = 600.0
"""A budget that no test uses up."""


def required_parameters(result: Result) -> dict[str, object]:
    assert result.violation is not None
    return dict(result.violation.takes)


@pytest.mark.parametrize(
    ("protocol", "expected", "length"),
    [(Forgetful(), {"crashes": 1}, 3), (Climb(), {"height": 6}, 6), (Ladders(), {"height": 6}, 6)],
    ids=lambda value: type(value).__name__ if isinstance(value, Protocol) else "",
)
def test_finds_a_bug_hidden_by_the_default_bounds(protocol: Protocol, expected: dict[str, int], length: int) -> None:
    assert check(protocol, exactly=True).verdict is Verdict.HOLDS
    result = check_for(protocol, AMPLE_SECONDS)
    assert (result.verdict, required_parameters(result)) == (Verdict.VIOLATED, expected)
    assert result.violation is not None
    assert (result.violation.length, result.violation.shortest) == (length, True)
    assert result.parameters == {**protocol.parameters, **expected}


def test_stops_when_no_bound_can_be_raised() -> None:
    result = check_for(Peterson(), AMPLE_SECONDS)
    assert result.verdict is Verdict.HOLDS
    assert result.coverage is not None
    assert result.coverage.complete
    assert result.distinct_states == check(Peterson(), exactly=True).distinct_states


@pytest.mark.usefixtures("a_few_bounds")
def test_passing_result_matches_an_exhaustive_check_at_its_parameters() -> None:
    result = check_for(Endless(), 4.0)
    assert (result.verdict, result.coverage and result.coverage.seen) == (Verdict.HOLDS, result.parameters)
    again = check(Endless(**result.parameters), exactly=True)
    assert (again.verdict, again.distinct_states) == (Verdict.HOLDS, result.distinct_states)


@pytest.mark.usefixtures("a_few_bounds")
def test_vacuous_wider_search_keeps_the_earlier_verdict() -> None:
    # with a third caller no broadcast fits the network, so no step is enabled
    result = check_for(Counting(), 4.0)
    assert (result.verdict, result.parameters["callers"]) == (Verdict.HOLDS, 2)
    assert "calls_are_known" in result.bounded


def test_initial_state_violation_counts_only_at_the_given_bounds() -> None:
    result = check_for(Shaky(), AMPLE_SECONDS)
    assert (result.verdict, result.violations, result.unconfirmed.violated) == (Verdict.INCONCLUSIVE, (), "low")
    assert result.parameters == {"height": 3}
    assert check_for(Shaky(height=4), AMPLE_SECONDS).verdict is Verdict.VIOLATED


@pytest.mark.slow
def test_literal_range_overflow_at_wider_bounds_is_an_open_run() -> None:
    result = check_for(Strict(), AMPLE_SECONDS)
    assert (result.verdict, result.parameters) == (Verdict.INCONCLUSIVE, {"height": 2})
    assert any(re.search(r"shadow\b.*\b3\b.*height=", warning) for warning in result.warnings)


def test_literal_range_overflow_that_hides_a_violation_is_an_error() -> None:
    with pytest.raises(ModelFailed, match="shadow becomes 3") as raised:
        check_for(Masked(), AMPLE_SECONDS)
    assert "low is then violated" in raised.value.because


@pytest.mark.usefixtures("a_few_bounds")
def test_disabled_steps_stay_disabled_at_all_bounds() -> None:
    result = check_for(Forgetful(), 3.0, without=["crash"])
    assert (result.verdict, result.without) == (Verdict.HOLDS, ("crash",))


def test_asymmetric_model_is_searched_without_symmetry(monkeypatch: pytest.MonkeyPatch) -> None:
    def reject_symmetry(query, run, end):
        if query.symmetry:
            raise NotSymmetric("injected asymmetry")
        return perform(query, run, end)

    monkeypatch.setattr(driver, "perform", reject_symmetry)
    result = check_for(Forgetful(), AMPLE_SECONDS)
    assert required_parameters(result) == {"crashes": 1}
    assert any(warning.endswith("injected asymmetry") for warning in result.warnings)


def test_killed_simulations_do_not_stop_the_exhaustive_search(monkeypatch: pytest.MonkeyPatch) -> None:
    intercept(monkeypatch, lambda run, do: os.kill(os.getpid(), signal.SIGKILL) if isinstance(run, Walks) else do())
    assert required_parameters(check_for(Climb(), AMPLE_SECONDS)) == {"height": 6}


@pytest.mark.parametrize("number", [signal.SIGKILL, signal.SIGTERM])
@pytest.mark.parametrize(
    ("deaths", "verdict", "reason"), [(1, "violated", "violation"), (2, "inconclusive", "worker_lost")]
)
def test_killed_run_is_retried_once_and_never_passes(monkeypatch, tmp_path, number, deaths, verdict, reason):
    def killed(run, do):
        if run.parameters["crashes"] and len(list(tmp_path.iterdir())) < deaths:
            (tmp_path / str(os.getpid())).touch()
            os.kill(os.getpid(), number)
            time.sleep(AMPLE_SECONDS)
        return do()

    keep_only(monkeypatch, lambda run: run.purpose == "bounds together" and getattr(run, "limit", 0) == 300_000)
    intercept(monkeypatch, killed)
    result = check_for(Forgetful(), threads=2)
    assert (result.verdict, result.stop_reason) == (verdict, reason)


def test_violation_counts_even_if_its_trace_is_not_recovered(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> None:
    seen = tmp_path / "seen"

    def drop_trace(run, do):
        if isinstance(run, Walks) or seen.exists():
            return Outcome(run, stop=NO_MEMORY)
        seen.touch()
        result = do().result
        violations = tuple(replace(each, found=None) for each in result.violations)
        return Outcome(run, replace(result, violations=violations), is_untraced=True)

    intercept(monkeypatch, drop_trace)
    assert check_for(Climb(height=6)).verdict is Verdict.VIOLATED


def test_interrupt_returns_the_result_so_far() -> None:
    def interrupt(statistics: Statistics) -> None:
        if "=" in statistics.within:  # a bound has been raised
            raise KeyboardInterrupt

    result = check_for(Endless(), AMPLE_SECONDS, progress=interrupt)
    assert (result.verdict, result.interrupted) == (Verdict.INCONCLUSIVE, True)
    assert result.coverage.seen["height"] >= 2


def test_a_budget_that_ends_before_the_initial_search_is_inconclusive() -> None:
    result = check_for(Climb(), 0.0, limits=Limits(since=time.monotonic() - 60))
    assert (result.verdict, result.stop_reason) == (Verdict.INCONCLUSIVE, "time")


def summarise(result: Result) -> tuple[Any, ...]:
    found = result.violation and (result.violation.takes, result.violation.length)
    return result.distinct_states, result.generated_states, dict(result.actions), found


def test_wider_simulation_finds_a_bug_above_the_bounds() -> None:
    assert simulate(Forgetful()).verdict is Verdict.INCONCLUSIVE
    result = simulate(Forgetful(), wider=True)
    assert (required_parameters(result), result.violation and result.violation.length) == ({"crashes": 1}, 3)


@pytest.mark.parametrize("protocol", [Forgetful(), Endless()], ids=["found", "nothing"])
def test_seeded_simulation_is_independent_of_thread_count(protocol: Protocol) -> None:
    one, other = (simulate(protocol, wider=True, walks=60, seed=5, threads=threads) for threads in (1, 2))
    assert summarise(one) == summarise(other)


def test_simulation_without_violation_reports_its_coverage() -> None:
    result = simulate(Peterson(), wider=True, walks=10)
    assert (result.verdict, result.stop_reason) == (Verdict.INCONCLUSIVE, "walks")
    assert "10" in result.reason.split()
    assert result.coverage is not None
    assert (result.coverage.walked, result.coverage.seen) == (result.generated_states, None)


def test_model_error_names_the_raised_bounds() -> None:
    with pytest.raises(ModelFailed, match=r"\(with height="):
        check_for(Dividing(), AMPLE_SECONDS)


def test_only_other_cluster_sizes_are_searched_if_no_bound_can_add_a_state(monkeypatch) -> None:
    protocol = Forgetful()
    initial = Search(protocol.parameters, "initial", kind=SearchKind.INITIAL)
    higher = Search({**protocol.parameters, "crashes": 1}, "higher")
    resized = Search({**protocol.parameters, "voters": 1}, "resized")
    monkeypatch.setattr(higher_bounds, "find_frontier", lambda *_: Frontier({}, ()))
    monkeypatch.setattr(higher_bounds, "search_by_cost", nothing)
    required = Required((), (), [[higher], [resized]])
    series = higher_bounds.search_higher_bounds(bounds_of(protocol), ended(initial), required)
    assert [run.purpose for run in runs_of(series, ended)] == ["resized"]
