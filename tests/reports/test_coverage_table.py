"""A pass of several searches is one table, which keeps all that narrows it."""

from dataclasses import replace

import pytest

from quorate.checker import check
from quorate.checker.core import ANY, Coverage
from quorate.checker.core.results.coverage import PartialSearch
from quorate.checker.core.results.recovery import RecoveryResult
from quorate.checker.reporting import brief, text
from quorate.checker.reporting.formats.case import ReportCase
from quorate.checker.reporting.formats.markdown import markdown
from quorate.models.classic.peterson import Peterson

SEEN = {"hubs": 1, "servers": 3, "terms": 3, "entries": 2, "messages": ANY, "crashes": ANY}
LOW = {**SEEN, "terms": 2, "entries": 1, "crashes": 1}


@pytest.fixture(scope="module")
def passed():
    others = (
        PartialSearch({"servers": 5, "terms": 2, "crashes": 0}, 88_116, 9, "repeating"),
        PartialSearch({"terms": 4, "entries": 1, "crashes": 0}, 49_795, 9, "repeating"),
        PartialSearch({"servers": 4, "entries": 1, "crashes": 0}, 700, 9, "repeating"),
    )
    widest = {"hubs": 1, "servers": 7, "terms": 15, "entries": 8, "messages": 30, "crashes": 15}
    coverage = Coverage(LOW, SEEN, (), 5_000_000, widest, {"terms": 4}, (), (), network_level="repeating")
    coverage = replace(coverage, also_explored=others, on_messages=("messages",), walked_beyond=4_800_000)
    coverage = replace(coverage, sparse={"servers": (3, 7)}, left_out=("exhaustive searches at terms=5",))
    goals = tuple(RecoveryResult(name, LOW, 1_393, exhaustive=True) for name in ("elects", "commits"))
    result = check(Peterson(), engine="reference", exactly=True)
    return replace(
        result, parameters=SEEN, coverage=coverage, recovery=goals, distinct_states=355_392, any_messages=True
    )


def lines_of(result):
    return brief.report(result, str).splitlines()[:-1]


def test_each_bound_is_named_once(passed):
    assert lines_of(passed) == [
        "            servers  terms  entries  crashes",
        "exhaustive        3      3        2      any  355,392 states",
        "                  5      2        2        0   88,116 states",
        "                  3      4        1        0   49,795 states",
        "            and 1 more search, all with hubs=1 and any number of messages",
        "recovery          3      2        1        1    1,393 states, 2 goals",
        "simulated       3,7     15        8       15      4.8 million steps",
        "left out    exhaustive searches at terms=5",
        "            to check these too, set bounds with -p, or give more --time",
    ]


def test_the_full_report_has_every_search(passed):
    assert "                  4      3        1        0      700 states" in text.report(passed).splitlines()


def test_the_limits_of_a_row_stay(passed):
    search = PartialSearch({"servers": 5, "messages": 2}, 10, 9, "declared")
    goals = (passed.recovery[0], RecoveryResult("commits", {**LOW, "messages": 4}, 9, undecided=2, capacity=6))
    lines = lines_of(replace(passed, coverage=replace(passed.coverage, also_explored=(search,)), recovery=goals))
    assert [line.strip() for line in lines if line.strip().startswith(("(", "all"))] == [
        "(on the declared network, with messages=2)",
        "all with hubs=1, any number of messages unless noted",
        "(for elects)",
        "(for commits, with messages=4, only the first 9 states, up to 6 messages in flight, 2 undecided)",
    ]


def test_a_narrow_terminal_loses_the_counts_and_then_the_table(passed, monkeypatch):
    monkeypatch.setenv("COLUMNS", "60")
    assert lines_of(passed)[1] == "exhaustive        3      3        2      any"
    monkeypatch.setenv("COLUMNS", "40")
    labels = [line.split("  ")[0] for line in lines_of(passed)]
    assert labels[:7] == ["exhaustive", "also", "also", "also", "recovery", "recovery", "simulated"]


def test_a_single_search_is_a_plain_line(passed):
    single = replace(passed, coverage=replace(passed.coverage, also_explored=()))
    assert lines_of(single)[0].startswith("exhaustive  hubs=1 servers=3 terms=3 entries=2")


def test_the_markdown_report_has_the_table(passed):
    assert "\n".join(lines_of(passed)) in markdown([ReportCase("mine", "quorate check mine.py", passed, 1.0)])
