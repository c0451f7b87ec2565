"""`replay` and `export` of saved counterexamples."""

from __future__ import annotations

import json
import re
from collections.abc import Callable
from pathlib import Path

import networkx
import pytest
from click.testing import Result

from ..support.command_line import Quorate, mentions


@pytest.fixture
def trace(quorate: Quorate) -> str:
    assert quorate("check", "die-hard", "--exactly", "--trace", "it.json").exit_code == 1
    return "it.json"


@pytest.fixture
def counted(quorate: Quorate) -> str:
    assert quorate("check", "counter.py", "-p", "limit=6", "--trace", "counted.json").exit_code == 1
    return "counted.json"


def changed(folder: Path, old: str, new: str) -> str:
    """Write an edited copy of the counter and return its file name."""
    text = (folder / "counter.py").read_text()
    assert old in text
    (folder / "candidate.py").write_text(text.replace(old, new))
    return "candidate.py"


def test_bundled_model_needs_no_model_option(quorate: Quorate, trace: str) -> None:
    result = quorate("replay", trace)
    assert (result.exit_code, result.stderr) == (1, "")
    assert mentions(result.stdout, "it.json: reproduced: ", "not_solved", 6)


def test_violation_reproduces_on_a_named_model(quorate: Quorate, counted: str) -> None:
    result = quorate("replay", counted, "--model", "counter.py")
    assert result.exit_code == 1
    assert mentions(result.stdout, "counted.json: reproduced: ", "small", 6)


@pytest.mark.slow
def test_derived_parameters_are_recomputed(quorate: Quorate) -> None:
    result = quorate("check", "mutant:flexible-paxos-has-disjoint-quorums", "--trace", "apart.json")
    assert result.exit_code == 1
    assert quorate("replay", "apart.json").exit_code == 1
    assert quorate("replay", "apart.json", "-p", "acceptors=5").exit_code == 1
    assert quorate("replay", "apart.json", "-p", "acceptors=5", "-p", "quorum_one=3").exit_code == 2


def test_fixed_by_a_guard(quorate: Quorate, counted: str, folder: Path) -> None:
    candidate = changed(folder, "        self.count += 1", "        require(self.count < 4)\n        self.count += 1")
    result = quorate("replay", counted, "--model", candidate)
    assert result.exit_code == 0
    assert mentions(result.stdout, "counted.json: fixed: ", 5, "go_up()", "require(self.count < 4)")


def test_trace_of_another_protocol_is_rejected(quorate: Quorate, trace: str, counted: str) -> None:
    result = quorate("replay", counted, "--model", "die-hard")
    assert result.exit_code == 2
    assert mentions(result.stdout, "counted.json: not replayed: ", "counter.py", "die-hard")
    assert mentions(result.stderr, "because", "limit")


def test_trace_pruned_by_a_bound_is_stale(quorate: Quorate, counted: str) -> None:
    result = quorate("replay", counted, "--model", "counter.py", "-p", "limit=5")
    assert result.exit_code == 2
    assert mentions(result.stdout, "stale: ", 6, "go_up()", "limit")


def test_stale_because_only_the_property_has_changed(quorate: Quorate, counted: str, folder: Path) -> None:
    result = quorate("replay", counted, "--model", changed(folder, "self.count < 6", "self.count < 8"))
    assert result.exit_code == 2
    assert mentions(result.stdout, "counted.json: stale: ", "the states are as recorded")


@pytest.mark.parametrize(
    ("old", "new", "reason"),
    [
        ("go_up", "climb", "1 go_up() go_home"),
        ("def small", "def tiny", "small not_seven tiny"),
        ("limit: int", "limit: Annotated[int, Range(0, 5)]", "Counter limit=6"),
    ],
)
def test_renaming_makes_a_trace_stale(
    quorate: Quorate, counted: str, folder: Path, old: str, new: str, reason: str
) -> None:
    result = quorate("replay", counted, "--model", changed(folder, old, new))
    assert result.exit_code == 2
    assert mentions(result.stdout, "counted.json: stale: ", *reason.split())


def test_renamed_bound_is_raised_as_needed(quorate: Quorate, counted: str, folder: Path) -> None:
    result = quorate("replay", counted, "--model", changed(folder, "limit", "limits"))
    assert result.exit_code == 1
    assert mentions(result.stdout, "reproduced: ", "small", 6, "limits=6")


def test_trace_survives_a_new_default_and_a_renamed_field(quorate: Quorate, counted: str, folder: Path) -> None:
    changed(folder, "limit: int = search_bound(3)", "spare: bool = False\n    limit: int = search_bound(4)")
    (folder / "candidate.py").write_text((folder / "candidate.py").read_text().replace("count", "number"))
    assert "reproduced: small" in quorate("replay", counted, "--model", "candidate.py").stdout


def test_invalid_candidate_change_is_an_error(quorate: Quorate, counted: str, folder: Path) -> None:
    result = quorate("replay", counted, "--model", changed(folder, "self.count += 1", "self.cuont += 1"))
    assert result.exit_code == 2
    assert result.stderr.startswith("candidate.py:19:9: error[")


def test_bad_trace_does_not_stop_the_others(quorate: Quorate, trace: str, folder: Path) -> None:
    (folder / "corpus").mkdir()
    for name in ("a.json", "b.json"):
        (folder / "corpus" / name).write_text((folder / trace).read_text())
    (folder / "corpus" / "c.json").write_text("{}")
    result = quorate("replay", "corpus")
    assert result.exit_code == 1
    assert [line.split(":")[0] for line in result.stdout.splitlines() if line.startswith("corpus")] == [
        "corpus/a.json",
        "corpus/b.json",
        "corpus/c.json",
    ]
    assert result.stdout.endswith("\n2 reproduced, 1 not replayed\n")
    assert result.stderr.startswith("error[bad-trace]: corpus/c.json: ")


def test_a_bad_trace_is_an_error_even_if_no_other_is_reproduced(quorate: Quorate, counted: str, folder: Path) -> None:
    (folder / "bad.json").write_text("{}")
    assert quorate("replay", counted, "bad.json", "--model", "counter.py", "-p", "limit=5").exit_code == 2


def test_trace_without_a_violation_exits_with_0(quorate: Quorate, trace: str, folder: Path) -> None:
    data = json.loads((folder / trace).read_text()) | {"kind": "run", "violated": "", "why": []}
    (folder / "run.json").write_text(json.dumps(data))
    assert quorate("replay", "run.json").exit_code == 0
    assert quorate("replay", "run.json", trace).exit_code == 1


def test_as_json(quorate: Quorate, counted: str, folder: Path) -> None:
    (folder / "bad.json").write_text("{}")
    result = quorate("replay", counted, "bad.json", "--model", "counter.py", "--format", "json")
    data = json.loads(result.stdout)
    assert data["schema"] == "quorate.replay/2"
    good, bad = data["traces"]
    assert good == {
        "file": "counted.json",
        "outcome": "reproduced",
        "model": "counter.py",
        "kind": "invariant",
        "property": "small",
        "length": 6,
        "step": 6,
        "action": "go_up()",
        "reason": "",
        "differs_from": None,
        "difference": "",
        "raised": {},
        "remarks": ["with limit=6 from the trace, where the model has limit=3"],
    }
    assert (bad["file"], bad["outcome"]) == ("bad.json", "not replayed")
    assert bad["error"].startswith("error[bad-trace]: ")


@pytest.fixture
def voted(quorate: Quorate, folder: Path) -> Callable[..., Result]:
    """Return a function that edits the model and replays a saved trace on it."""
    assert quorate("check", "votes.py", "--engine", "reference", "--trace", "voted.json").exit_code == 1
    text = (folder / "votes.py").read_text()

    def replayed(*replaced: tuple[str, str]) -> Result:
        now = text
        for old, new in replaced:
            assert re.search(old, now)
            now = re.sub(old, new, now)
        (folder / "changed.py").write_text(now)
        return quorate("replay", "voted.json", "--model", "changed.py")

    return replayed


ONE_MORE = (
    ("    answer: Answer\n", "    answer: Answer\n    late: bool\n"),
    (r"answer\(sender\)\)", "answer(sender), False)"),
)


@pytest.mark.parametrize(
    "replaced",
    [
        [(r"\bvoted\b", "voted_for")],
        [(r"\bon_ask\b", "hear")],
        [(r"\bterm\b", "epoch")],
        ONE_MORE,
        [(r"class Voter((.*\n)*?)class Votes", r"class Citizen\1class Voter(Citizen):\n    pass\n\nclass Votes")],
    ],
    ids=["a field", "a handler", "a field of a message", "one more field", "a class, and one that extends it"],
)
def test_violation_reproduces_after_renames(voted: Quorate, replaced: list[tuple[str, str]]) -> None:
    assert mentions(voted(*replaced).stdout, "voted.json: reproduced: ", "one_winner", 6)


@pytest.mark.parametrize(
    ("replaced", "reason"),
    [
        ((r"\bAsk\b", "Request"), "Ask Request Reply"),
        ((r"\bYES\b", "AYE"), "Reply(answer=YES) Answer"),
        ((r"\bvoters\b", "people"), "voters people"),
    ],
)
def test_step_with_a_missing_name_is_stale(voted: Quorate, replaced: tuple[str, str], reason: str) -> None:
    result = voted(replaced)
    assert result.exit_code == 2
    assert mentions(result.stdout.partition("\n")[0], *reason.split())
    assert result.stdout.startswith("voted.json: stale: ")


def test_the_most_similar_message_is_named(voted: Quorate) -> None:
    result = voted(("return Answer.YES", "return Answer.YES if self.voted in (None, sender) else Answer.NO"))
    assert result.exit_code == 0
    assert "Reply(term=1, answer=NO)" in result.stdout.splitlines()[0]


def test_message_bound_is_raised_for_a_fix_that_sends_more(quorate: Quorate, folder: Path) -> None:
    text = (folder / "votes.py").read_text()
    text = text.replace("network = Bag(copies=1)", 'messages: int = 2\n    network = Bag(capacity="messages")')
    (folder / "votes.py").write_text(text)
    quorate("check", "votes.py", "--exactly", "--engine", "reference", "--trace", "voted.json")
    text = text.replace("return Answer.YES", "return Answer.NO")
    text = text.replace("self.send(sender, R", "self.send(sender, Ask(0))\n        self.send(sender, R")
    (folder / "votes.py").write_text(text)
    result = quorate("replay", "voted.json", "--model", "votes.py")
    assert result.exit_code == 0
    assert mentions(result.stdout, "Reply(term=1, answer=NO)", "messages=4")
    assert quorate("replay", "voted.json", "--model", "votes.py", "-p", "messages=2").exit_code == 2


def test_removed_argument_makes_a_trace_stale(quorate: Quorate, folder: Path) -> None:
    own = (folder / "counter.py").read_text()
    (folder / "counter.py").write_text(own.replace("go_up(self)", "go_up(self, by: Annotated[int, Range(1, 2)])"))
    quorate("check", "counter.py", "-p", "limit=6", "--engine", "reference", "--trace", "counted.json")
    (folder / "counter.py").write_text(own.replace("        self.count += 1", "        require(self.count < 4)"))
    result = quorate("replay", "counted.json", "--model", "counter.py")
    assert result.exit_code == 2
    assert mentions(result.stdout.partition("\n")[0], "counted.json: stale: ", 1, "go_up(by=1)", " by")


def test_ambiguous_message_makes_a_trace_stale(voted: Quorate) -> None:
    both = "for late in (False, True):\n            self.send(sender, Reply(m.term, self.answer(sender), late))"
    guard = ("Answer.YES\\)\n", "Answer.YES and m.late)\n")
    result = voted(ONE_MORE[0], (r"self\.send\(.*\)", both), guard)
    assert result.exit_code == 2
    assert mentions(result.stdout, "stale: ", 2, "Reply(term=1, answer=YES, late=False), Reply(")


@pytest.mark.parametrize(
    ("form", "start"),
    [
        ("json", '{\n  "schema": "quorate.trace/1"'),
        ("itf", "{"),
        ("text", "   0  initial"),
        ("mermaid", "sequenceDiagram"),
        ("dot", "digraph"),
        ("graphml", "<?xml"),
        ("graphml-events", "<?xml"),
    ],
)
def test_export(quorate: Quorate, trace: str, folder: Path, form: str, start: str) -> None:
    result = quorate("export", trace, "--format", form)
    assert (result.exit_code, result.stderr) == (0, "")
    assert result.stdout.startswith(start)
    assert quorate("export", trace, "--format", form, "--output", "out").stdout == ""
    assert (folder / "out").read_text() == result.stdout


def test_export_as_json_is_the_trace_itself(quorate: Quorate, trace: str, folder: Path) -> None:
    assert quorate("export", trace, "--format", "json").stdout == (folder / trace).read_text()


def test_export_as_graphml_can_be_read(quorate: Quorate, trace: str) -> None:
    quorate("export", trace, "--format", "graphml", "--output", "it.graphml")
    assert networkx.read_graphml("it.graphml").number_of_nodes() == 7


def test_export_of_a_user_model_needs_the_model_option(quorate: Quorate, counted: str) -> None:
    assert quorate("export", counted, "--format", "text").exit_code == 2
    assert quorate("export", counted, "--format", "text", "--model", "counter.py").exit_code == 0


@pytest.mark.slow
def test_mutant_trace_is_fixed_on_the_original_protocol(quorate: Quorate) -> None:
    assert quorate("check", "mutant:raft-forgets-vote", "--trace", "it.json").exit_code == 1
    assert quorate("replay", "it.json").exit_code == 1
    result = quorate("replay", "it.json", "--model", "raft")
    assert result.exit_code == 0
    assert "it.json: fixed: " in result.stdout
