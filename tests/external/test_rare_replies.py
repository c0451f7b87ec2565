"""A node with threads may give one reply among thousands that it does not repeat."""

from itertools import count

import pytest

from quorate.checker import Verdict, check, with_node
from quorate.checker.engines.external import node_table
from quorate.checker.strategies.external.check import _Check
from quorate.models.language import ModelError

from ..tiers import thin
from .nodes import ALWAYS_YES, ELECTION, RETURN, Election, command, function

SEARCH, WALKS, ROUNDS = -1, 0, 1


@pytest.fixture(autouse=True)
def first_run(request, monkeypatch):
    """Start each run after the one before, so that the clock does not decide which of them gets a rare reply.

    Straight walks ask for only a few replies again, and may miss it.
    """
    position = getattr(request, "param", SEARCH)

    def queue(self, runs):
        first = runs[position]
        return [[first, *(run for run in runs if run is not first)]]

    monkeypatch.setattr(_Check, "_queue", queue)


def sometimes(rare, *edits):
    """Return nodes that grant the requests for a vote with these numbers, whatever their state."""
    usual, generous, asked = function(ELECTION, *edits), function(ELECTION, ALWAYS_YES), count()

    def reply(history):
        is_refusal = usual(history) != generous(history) and history[-1]["input"] == "receive"
        return generous(history) if is_refusal and rare(next(asked)) else usual(history)

    return with_node(Election, reply)()


@thin(sample=5)
@pytest.mark.parametrize("first_run", [SEARCH, WALKS, ROUNDS], ids=["search", "walks", "rounds"], indirect=True)
@pytest.mark.parametrize("numbers", [{0}, {0, 1}, {2}, {5}])
def test_a_rare_reply_is_shown_and_never_passes_once_it_is_seen(numbers):
    result = check(sometimes(numbers.__contains__), threads=1, exactly=True)
    assert result.verdict is Verdict.INCONCLUSIVE
    assert "did not repeat its reply" in result.reason
    assert all(words in result.warnings[0] for words in ('"yes":true', '"yes":false', "the request was"))


def test_frequent_differences_are_an_error():
    with pytest.raises(ModelError, match="nondeterministic-node"):
        check(sometimes(lambda number: number % 3 == 0), threads=1, exactly=True)


def test_a_bug_is_still_found_after_a_rare_reply():
    plain, is_first = function(ELECTION, ALWAYS_YES), iter([True])

    def reply(history):
        answer = plain(history)
        if history[-1]["input"] == "stand" and next(is_first, False):
            answer["sent"] = [{"to": 1 - history[0]["node"], "body": {"type": "Ask", "hurried": True}}]
        return answer

    assert check(with_node(Election, reply)(), threads=1, exactly=True).violation.name == "one_winner"


def once(marker, statement):
    test = f'sent and sent[0]["body"].get("yes") is False and not os.path.exists({str(marker)!r})'
    return [
        ("import json", "import os, json"),
        (RETURN, f"    if {test}:\n        open({str(marker)!r}, 'w').close(); {statement}\n{RETURN}"),
    ]


def test_the_log_of_the_node_comes_with_a_rare_reply(tmp_path):
    edits = once(tmp_path / "seen", 'sent[0]["body"]["yes"] = True')
    logs = "    for line in sys.stdin:", '    print("two goroutines", file=sys.stderr)\n    for line in sys.stdin:'
    result = check(
        with_node(Election, command(tmp_path / "node.py", ELECTION, *edits, logs))(), threads=1, exactly=True
    )
    assert result.verdict is Verdict.INCONCLUSIVE
    assert "two goroutines" in result.warnings[0]


def test_a_panic_that_does_not_repeat_is_an_error_with_its_log(tmp_path):
    edits = once(tmp_path / "seen", 'sys.exit("concurrent map writes")')
    with pytest.raises(ModelError, match="concurrent map writes"):
        check(with_node(Election, command(tmp_path / "node.py", ELECTION, *edits))(), threads=1, exactly=True)


def test_slots_that_share_a_node_are_an_error_at_the_first_difference(monkeypatch):
    monkeypatch.setattr(node_table, "MAX_UNREPEATED", 10**6)
    reply, kept = function(ELECTION), []

    def with_one_slot(request):
        kept[:] = [*kept, *request[1:]] if request[0]["input"] == "resume" else request
        return {**reply(kept), "resume": True}

    with pytest.raises(ModelError, match="another reply after a second slot was used"):
        check(with_node(Election, with_one_slot)(), exactly=True, threads=1)
