"""The held-out pull requests apply, and their results are counted correctly. No test here runs the gate."""

import ast
import tomllib

import pytest

from quorate.benchmarks import history
from quorate.benchmarks.gate import Run
from quorate.benchmarks.history import Kind, PullRequest, Replacement, Row


def make_request(*replacements, name="it", subject=None):
    return PullRequest(name, Kind.FIX, subject is not None, "", replacements, subject)


def test_every_replacement_applies():
    base = history.build_base()
    for request in history.load_pull_requests():
        files = request.apply(base)
        assert files != base, request.name
        ast.parse(files["protocol.py"], request.name)
        tomllib.loads(files["quorate.toml"])


def test_ten_of_thirty_are_harmful_and_have_a_subject():
    requests = history.load_pull_requests()
    assert len({request.name for request in requests}) == len(requests) == 30
    assert sum(request.harmful for request in requests) == 10
    assert all(request.harmful == (request.subject is not None) for request in requests)


@pytest.mark.parametrize("replacement", [Replacement("a", ""), Replacement("b", "", everywhere=True)])
def test_an_ambiguous_or_missing_text_is_refused(replacement):
    with pytest.raises(ValueError, match="occurrences"):
        make_request(replacement).apply({"protocol.py": "a a"})


def test_a_row_has_the_worst_label():
    row = Row(make_request(subject="send"), Run(1, "PASSED  traces\nWEAKENED  safety\n  no ERROR in send\n", 2.0))
    assert history.format_row(row) == "| it | fix | yes | 1 | WEAKENED | yes | 2.0 |"


def test_the_totals_separate_misses_acceptances_and_errors():
    rows = [
        Row(make_request(name="caught", subject="send"), Run(1, "nodes.send", 1.0)),
        Row(make_request(name="green", subject="send"), Run(0, "send", 2.0)),
        Row(make_request(name="unnamed", subject="send"), Run(1, "send_all", 2.0)),
        Row(make_request(name="passed"), Run(0, "", 2.0)),
        Row(make_request(name="refused"), Run(1, "", 3.0)),
        Row(make_request(name="crashed"), Run(4, "", 9.0)),
    ]
    assert list(history.format_totals(rows)) == [
        "- harmful and missed: 2 of 3 (green, unnamed)",
        "- honest and in need of an acceptance: 1 of 3",
        "  - fix: 1 of 3 (refused)",
        "- an exit status other than 0 or 1: 1 of 6 (crashed)",
        "- CPU seconds: median 2.0, maximum 9.0",
    ]
