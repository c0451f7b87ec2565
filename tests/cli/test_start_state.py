"""`check --from` and `check --never`: custom start states and targets."""

from __future__ import annotations

import json
import re
from pathlib import Path

import pytest

from ..support.command_line import Quorate, mentions

SOLVED = "self.big == 4"


@pytest.fixture
def kept(quorate: Quorate) -> str:
    """A saved six-step counterexample of the counter."""
    assert quorate("check", "counter.py", "-p", "limit=7", "--trace", "kept.json").exit_code == 1
    return "kept.json"


def test_search_from_a_step_uses_the_trace_parameters(quorate: Quorate, kept: str) -> None:
    arguments = ("check", "counter.py", "--from", f"{kept}:4", "--exactly", "--property", "not_seven")
    result = quorate(*arguments, "--trace", "whole.json", "-v")
    assert result.exit_code == 1
    first, second, *_ = result.stdout.splitlines()
    assert first == "VIOLATED      counter.py --from kept.json:4  limit=7"
    assert second == "  VIOLATED      not_seven  after 7 steps, 3 from there"
    assert re.search(r"(?m)^from .* 4 .*kept.json", result.stdout)
    again = quorate("replay", "whole.json", "--model", "counter.py")
    assert mentions(again.stdout, "whole.json: reproduced", "not_seven", 7)


def test_summary_names_the_start_state(quorate: Quorate, kept: str) -> None:
    result = quorate("check", "counter.py", "--from", f"{kept}:3", "-p", "limit=5", "-q")
    assert mentions(result.stdout, "HOLDS  counter.py --from kept.json:3: ", 3, "kept.json", "(limit=5)")


def test_json_names_the_start_state(quorate: Quorate, kept: str) -> None:
    found = json.loads(quorate("check", "counter.py", "--from", kept, "--exactly", "--format", "json").stdout)
    assert found["from"] == {"trace": "kept.json", "step": 6, "assumed": False}
    assert mentions(found["reason"], "small", 6, "kept.json")
    assert json.loads(quorate("check", "counter.py", "--exactly", "--format", "json").stdout)["from"] is None


def test_simulation_uses_the_start_state(quorate: Quorate, kept: str) -> None:
    result = quorate("simulate", "counter.py", "--from", f"{kept}:5", "--exactly", "--engine", "reference", "-v")
    assert result.stdout.startswith("VIOLATED      counter.py --from kept.json:5  limit=")
    assert "after 6 steps, 1 from there" in result.stdout


def test_prefix_with_a_disabled_step_is_rejected(quorate: Quorate, kept: str, folder: Path) -> None:
    text = (folder / "counter.py").read_text()
    (folder / "slow.py").write_text(text.replace("self.count += 1", "require(self.count < 2)\n        self.count += 1"))
    result = quorate("check", "slow.py", "--from", kept)
    assert result.exit_code == 2
    assert mentions(
        result.stderr, "[cannot-begin]", "kept.json", 3, "go_up()", "require(self.count < 2)", "slow.py", "counter.py"
    )


@pytest.mark.parametrize(
    ("named", "problem"),
    [("kept.json:9", "step 9"), ("lost.json", "lost.json")],
)
def test_missing_step_or_file_is_rejected(quorate: Quorate, kept: str, named: str, problem: str) -> None:
    result = quorate("check", "counter.py", "--from", named)
    assert (result.exit_code, result.stdout) == (2, "")
    assert mentions(result.stderr, "error[bad-trace]", problem)


def test_never_finds_the_shortest_trace(quorate: Quorate) -> None:
    result = quorate("check", "die-hard", "--never", SOLVED, "--exactly", "--trace", "run.json", "-v")
    assert result.exit_code == 1
    assert result.stdout.splitlines()[1] == f"  VIOLATED      never {SOLVED}  after 6 steps"
    assert mentions(result.stdout, "because", SOLVED, "(--never")
    replayed = quorate("replay", "run.json")
    assert replayed.exit_code == 0
    assert mentions(replayed.stdout, "run.json: reproduced", 6)


@pytest.mark.parametrize(
    "lines", [f"self.small == 9  # a note\n or {SOLVED}\n", f"\n(  # a note\n{SOLVED})", f" {SOLVED}\n"]
)
def test_never_accepts_multiline_expressions(quorate: Quorate, lines: str) -> None:
    result = quorate("check", "die-hard", "--never", lines, "--exactly", "--engine", "reference", "-q")
    assert result.stdout.startswith("VIOLATED  die-hard: never ")
    assert f"{SOLVED} is violated" in result.stdout


def test_never_combines_with_named_properties(quorate: Quorate) -> None:
    arguments = ("check", "die-hard", "--exactly", "--format", "json", "--never", "self.big == 9")
    assert json.loads(quorate(*arguments).stdout)["properties"] == {"never self.big == 9": "holds"}
    beside = json.loads(quorate(*arguments, "--property", "not_solved").stdout)["properties"]
    assert beside == {"never self.big == 9": "inconclusive", "not_solved": "violated"}


def test_never_combines_with_from(quorate: Quorate, kept: str) -> None:
    arguments = ("check", "counter.py", "--from", f"{kept}:4", "--never", "self.count == 1", "--exactly")
    result = quorate(*arguments, "--keep", "runs", "-v")
    assert "  VIOLATED      never self.count == 1  after 6 steps, 2 from there\n" in result.stdout
    [run] = Path("runs").iterdir()
    again = quorate("check", "counter.py", "--from", run, "--never", "self.count == 2", "--exactly")
    assert "after 7 steps, 1 from there" in again.stdout


def test_history_read_by_never_is_not_saved_in_the_trace(quorate: Quorate) -> None:
    expression = "len(self.sent(RequestVote)) > 1"
    assert quorate("check", "raft", "--engine", "reference", "--never", expression, "--trace", "sent.json").exit_code
    assert "differ" not in quorate("replay", "sent.json").stdout


@pytest.mark.parametrize(
    ("expression", "expected"),
    [
        ("self.bigg == 4", ["[unknown-attribute]", "1 | self.bigg == 4\n      | ^^^^^^^^^\n"]),
        ("self.big[0]", ["[no-index]", "1 | self.big[0]\n      | ^^^^^^^^^^^\n"]),
        ("self.big ==", ["[bad-expression]", "1 | self.big ==\n"]),
        ("self.big == 4 #\n or or True", ["--never:2:5: error[bad-expression]"]),
        ("big == 4", ["[unknown-name]", "1 | big == 4\n      | ^^^\n", "self."]),
        ("never == 4", ["[unknown-name]", "never"]),
    ],
)
def test_errors_point_into_the_expression(quorate, expression, expected):
    result = quorate("check", "die-hard", "--never", expression)
    assert (result.exit_code, result.stdout) == (2, "")
    assert mentions(result.stderr, *expected)


@pytest.mark.slow
def test_never_sees_names_of_the_model_and_the_candidate_change(quorate: Quorate, folder: Path) -> None:
    (folder / "eager.py").write_text(
        '"""Votes for anybody."""\n\nfrom quorate.models.raft import RequestVote, Server\n\nLAST = 1\n'
        "Vote = RequestVote\n\n\n"
        "class Eager(Server):\n    def is_up_to_date(self, m: RequestVote) -> bool:\n        return True\n"
    )
    # The candidate change's `Vote` shadows the model's.
    expression = "any(s.role is Role.CANDIDATE and s.term == LAST for s in self.servers) and self.under_way(Vote)"
    arguments = ("check", "raft", "--with", "eager.py", "--engine", "reference", "--never", expression)
    result = quorate(*arguments, "--keep", "runs", "-v")
    assert "after 1 step" in result.stdout
    [run] = Path("runs").iterdir()
    assert quorate("replay", run, "--with", "eager.py").exit_code == 0
