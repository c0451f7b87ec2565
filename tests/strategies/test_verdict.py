"""One function gives every verdict and all coverage, from a log of runs."""

import ast
import re
from dataclasses import replace
from functools import cache
from pathlib import Path

import pytest

import quorate.checker
from quorate.checker import check
from quorate.checker.core import Doubt, Limits, Statistics, Stop, StopReason, decide
from quorate.checker.core.results.verdict import as_finished, as_sample, restate
from quorate.checker.core.run_kinds import SearchKind, SearchNetwork
from quorate.checker.core.runs import Log, NetworkFallback, Outcome, Search, Walks
from quorate.checker.strategies.bounds.frontier import build_scope
from quorate.models.language.diagnostics import Code, Diagnostic

from .models import Climb, Endless
from .plans import NO_MEMORY, bounds_of

CHECKER = Path(quorate.checker.__file__).parent


@cache
def calls():
    """Return the calls in the checker that could build or change a result."""
    found = []
    for path in CHECKER.rglob("*.py"):
        text = path.read_text("utf-8")
        if re.search("verdict|doubts|exhaustive|Result|Coverage", text):
            nodes = (node for node in ast.walk(ast.parse(text)) if isinstance(node, ast.Call))
            found += [(path.relative_to(CHECKER).as_posix(), ast.unparse(node.func), node) for node in nodes]
    return found


def test_no_other_file_sets_a_verdict_or_builds_coverage():
    verdicts, searches, results, coverage = set(), set(), set(), set()
    for file, name, call in calls():
        given = {each.arg: ast.unparse(each.value) for each in call.keywords}
        if given.get("verdict", "UNDECIDED") != "UNDECIDED":
            verdicts.add(file)
        if name == "SearchResult":
            searches.add(file)
        if name == "Result":
            results.add(file)
        if name == "Coverage":
            coverage.add(file)
    assert (verdicts, searches, results, coverage) == (
        {"core/results/verdict.py"},
        {"core/results/report.py"},
        {"pipeline/results/building.py"},
        {"core/results/claims.py"},
    )


def test_no_other_package_removes_a_doubt_or_declares_a_search_finished():
    files = set()
    for file, _, call in calls():
        given = {each.arg: ast.unparse(each.value) for each in call.keywords}
        if "doubts" in given or given.get("exhaustive") == "True":
            files.add(file)
    # The reference engine says that of its own survey, which is no result.
    assert files == {"core/results/verdict.py", "engines/reference/sampling.py"}


def test_a_search_that_did_not_finish_is_no_pass_even_without_its_doubt():
    stopped = check(Endless(height=9), engine="reference", exactly=True, limits=Limits(states=3))
    assert decide(replace(stopped, doubts=())).verdict == "inconclusive"
    assert decide(as_sample(explored(2))).verdict == "inconclusive"
    assert decide(as_sample(stopped), passes_on_sample=True).verdict == "holds"
    assert [decide(as_finished(stopped, each)).verdict for each in ([], [Statistics()])] == 2 * ["inconclusive"]
    assert restate(stopped, [Doubt("other")]).reason == "other"


def test_a_violation_in_any_run_prevents_a_pass():
    found = check(Climb(height=6), engine="reference", exactly=True)
    result = decided(Outcome(Walks(explored(2).parameters, "walks"), found))
    assert (result.verdict, found.violation.name in result.reason) == ("inconclusive", True)


@cache
def explored(height):
    return check(Endless(height=height), engine="reference", exactly=True)


def decided(*others):
    first = Outcome(Search({"height": 2}, "initial", kind=SearchKind.INITIAL), explored(2))
    return decide(explored(2), (), Log([first, *others]), build_scope(bounds_of(Endless())))


def test_coverage_comes_from_the_result_and_not_from_the_request():
    result = decided(Outcome(Search({"height": 9}, "higher"), explored(3)))
    assert result.coverage.seen == {"height": 3, "width": 1}


def test_a_required_run_that_did_not_finish_is_no_pass():
    result = decided(Outcome(Walks({"height": 3}, "walks"), stop=NO_MEMORY))
    assert (result.verdict, result.coverage.minimum_met) == ("inconclusive", False)
    assert "memory ran out" in result.reason


def test_an_optional_run_may_run_out_of_time_but_not_lose_its_worker():
    run = Walks({"height": 3}, "walks", is_required=False)
    stops = Stop("late", StopReason.TIME), Stop("lost", StopReason.WORKER_LOST)
    assert [decided(Outcome(run, stop=each)).verdict for each in stops] == ["holds", "inconclusive"]


def test_skipped_and_weakened_runs_are_warnings():
    skipped = Outcome(Search({"height": 3}, "higher"), invalid="skipped")
    weakened = Outcome(Walks({"height": 3}, "walks", shortfall=Diagnostic("fewer", Code.UNFINISHED_SEARCH)))
    assert decided(skipped, weakened).warnings == ("skipped", "fewer")


@pytest.mark.parametrize(
    ("capacity", "height", "verdict"), [(5, 3, "holds"), (4, 3, "inconclusive"), (5, 4, "inconclusive")]
)
def test_only_a_search_at_its_bounds_with_enough_room_refutes_a_counterexample(capacity, height, verdict):
    trace = check(Climb(height=6), engine="reference", exactly=True).violation.trace
    spurious = Outcome(
        Search({"height": 3}, "", network=SearchNetwork.UNBOUNDED, kind=SearchKind.INITIAL),
        fallback=NetworkFallback("spurious"),
        unconfirmed=trace,
        needs=5,
    )
    result = decided(spurious, Outcome(Search({"height": height}, "", capacity=capacity), explored(height)))
    assert (result.verdict, result.unconfirmed is trace) == (verdict, verdict != "holds")


def test_at_raised_bounds_such_a_counterexample_is_a_warning_with_its_steps():
    trace = check(Climb(height=6), engine="reference", exactly=True).violation.trace
    result = decided(
        Outcome(
            Search({"height": 3}, "", network=SearchNetwork.UNBOUNDED),
            fallback=NetworkFallback("spurious"),
            unconfirmed=trace,
        )
    )
    assert result.verdict == "holds"
    (warning,) = [warning for warning in result.warnings if "if the network can repeat messages" in warning]
    assert warning.startswith("skipped these bounds: low fails (with height=3)")
    assert f"({trace.length}) " in warning


def test_a_doubt_withdraws_every_property_and_stays():
    doubted = decide(explored(2), [Doubt("no progress")])
    for each in (doubted, decide(doubted)):
        assert (each.verdict, each.reason, set(each.properties.values())) == (
            "inconclusive",
            "no progress",
            {"inconclusive"},
        )


def test_a_violation_outranks_a_doubt_unless_it_is_expected():
    found = check(Climb(height=6), engine="reference", exactly=True)
    verdicts = [decide(replace(found), [Doubt("open")], expected=each).verdict for each in ("", found.violation.name)]
    assert verdicts == ["violated", "inconclusive"]
