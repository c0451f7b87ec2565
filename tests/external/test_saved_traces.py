"""Saved traces of external nodes: reproduced, fixed or stale, from Python and in each command."""

import json
import subprocess
from pathlib import Path

import pytest

from quorate import testing
from quorate.checker import check, replay, shrink, with_node
from quorate.checker.workflows.ci.changes import changed_since
from quorate.checker.workflows.ci.configuration import load_configuration
from quorate.traces import EXPORTERS, Replay

from .nodes import ALWAYS_YES, ELECTION, RAFT, RAFT_BUGS, RETURN, Election, command, election, function

RENAMED = [('"Ask"', '"Poll"'), ('"Answer"', '"Ballot"')]
SWAPPED = [('"Ask"', '"_"'), ('"Answer"', '"Ask"'), ('"_"', '"Answer"')]
NEW_MEMBER = [('"yes"', '"granted"')]
EXTRA_MESSAGE = [
    (RETURN, f'    sent[:0] = [{{"to": each["to"], "body": {{"type": "Ping"}}}} for each in sent]\n{RETURN}')
]
NEW_ROUND = [
    ('"body": {"type": "Ask"}}]', '"body": {"type": "Hello"}}]\n        elif kind == "Hello":\n'
     '            sent = [{"to": 1 - me, "body": {"type": "Hi"}}]\n        elif kind == "Hi":\n'
     '            sent = [{"to": 1 - me, "body": {"type": "Ask"}}]'),
    *RENAMED,
]  # fmt: skip


@pytest.fixture(scope="module")
def saved():
    return check(election(ALWAYS_YES), threads=1, exactly=True).violation.trace.export("json")


def outcome(trace, *edits):
    return replay(trace, with_node(Election, function(ELECTION, *edits))).outcome


def test_a_trace_is_reproduced_on_the_bug_and_fixed_on_its_correction(saved):
    assert outcome(saved, ALWAYS_YES) is Replay.REPRODUCED
    assert outcome(saved) is Replay.FIXED


@pytest.mark.parametrize("edits", [RENAMED, SWAPPED, NEW_MEMBER, [*RENAMED, *EXTRA_MESSAGE]])
def test_other_messages_with_the_same_effect_still_reproduce_it(saved, edits):
    assert outcome(saved, ALWAYS_YES, *edits) is Replay.REPRODUCED


@pytest.mark.parametrize("edits", [RENAMED, [ALWAYS_YES, *NEW_ROUND]])
def test_a_trace_that_renamed_messages_do_not_reproduce_is_stale(saved, edits):
    assert outcome(saved, *edits) is Replay.STALE


def test_a_panic_is_reproduced_after_a_renaming_and_fixed_without_it():
    panics = ('won = won or each["body"]["yes"]', "1 / 0")
    trace = check(election(panics), threads=1, exactly=True).violation.trace.export("json")
    assert [outcome(trace, panics, *RENAMED), outcome(trace)] == [Replay.REPRODUCED, Replay.FIXED]


def test_a_trace_with_an_input_that_the_node_now_declines_is_stale():
    panics = ('elif kind == "crash":\n            pass', 'elif kind == "resign":\n            1 / 0')
    opts_in = (RETURN, f'    answer["inputs"] = ["resign"]; answer["fields"]["resigned"] = False\n{RETURN}')
    trace = check(election(panics, opts_in), threads=1, exactly=True).violation.trace.export("json")
    assert [outcome(trace, panics), outcome(trace, opts_in)] == [Replay.STALE, Replay.FIXED]


@pytest.mark.parametrize(
    "body", ["0", "[me]", '"text"', '{"type": 7}', '{"type": "Packet"}', '{"type": "A", "\\n": 1.5}']
)
def test_any_body_survives_a_trace_file(body):
    node = [('{"type": "Ask"}', body), ('each["body"]["type"] if', "1 / 0 if")]
    trace = check(election(*node), threads=1, exactly=True).violation.trace
    assert outcome(trace.export("json"), *node) is Replay.REPRODUCED


def test_shrinking_lowers_the_bounds(saved):
    wide = replay(saved, with_node(Election, function(ELECTION, ALWAYS_YES)), {"tries": 3, "crashes": 2}).trace
    shrunk = shrink(wide)
    assert (shrunk.takes, shrunk.length, shrunk.shortest) == ({}, 6, False)


def test_the_pytest_assertions_check_and_replay(tmp_path):
    with pytest.raises(AssertionError, match="one_winner"):
        testing.assert_holds(election(ALWAYS_YES), exactly=True, keep=tmp_path)
    with pytest.raises(AssertionError, match="reproduced"):
        testing.replay(tmp_path, type(election(ALWAYS_YES)))
    testing.replay(tmp_path, type(election()))


@pytest.mark.slow
def test_the_commands_work_on_a_program(quorate):
    good, bad = command("good.py", RAFT), command("bad.py", RAFT, RAFT_BUGS["votes-twice"])
    checked = quorate("check", "raft.external", "--node", bad, "--exactly", "--threads", 1, "--trace", "t.json")
    assert checked.exit_code == 1
    assert checked.stdout.count("--node") == 2
    reports = [word for form in ("html", "junit", "sarif", "markdown") for word in ("--report", f"{form}=r.{form}")]
    assert quorate("check", "raft.external", "--node", bad, "--exactly", "-v", *reports).exit_code == 1
    assert "vote_once" in Path("r.sarif").read_text()
    assert "bad.py" not in Path("t.json").read_text()
    assert [quorate("replay", "t.json", "--node", node).exit_code for node in (bad, good)] == [1, 0]
    without = quorate("replay", "t.json")
    assert (without.exit_code, "no-node" in without.stderr) == (2, True)
    assert quorate("shrink", "t.json", "--node", bad).exit_code == 1
    assert quorate("traces", "update", "t.json", "--node", bad).exit_code == 0
    for form in EXPORTERS.keys() - {"history-edn", "history-json"}:
        assert quorate("export", "t.json", "--format", form).exit_code == 0
    simulated = quorate("simulate", "raft.external", "--node", good, "--walks", 4, "--threads", 1, "--format", "json")
    assert (simulated.exit_code, json.loads(simulated.stdout)["stop_reason"]) == (3, "walks")


@pytest.mark.parametrize("name", ["prove", "bmc", "cost", "graph", "ir", "layout", "explore"])
def test_commands_that_read_a_model_say_so(quorate, name):
    result = quorate(
        name, "raft.external", *["--depth", 2] * (name == "bmc"), *["--output", "g.svg"] * (name == "graph")
    )
    assert result.exit_code == 2
    assert "error[external-model]" in result.stderr


@pytest.mark.parametrize(
    "arguments", [["compare", "raft.external", "raft"], ["follow", "l.jsonl", "--model", "raft.external"]]
)
def test_commands_that_take_no_node_are_errors(quorate, arguments):
    Path("l.jsonl").write_text('{"process": "nodes[0]", "action": "timeout"}\n')
    result = quorate(*arguments)
    assert result.exit_code == 2
    assert "error[external-model]" in result.stderr


@pytest.mark.parametrize("option", [["--deadlock"], ["--symmetry"], ["--engine", "native"], ["--checkpoint", "c"]])
def test_options_that_need_a_model_are_rejected(quorate, option):
    result = quorate("check", "raft.external", "--node", "./never-run", *option)
    assert result.exit_code == 2
    assert "error[external-unsupported]" in result.stderr


def configure(folder, *nodes):
    table = (
        '[[check]]\nname = "n{}"\nmodel = "raft.external"\nnode = {}\nexactly = true\nthreads = 1\ntraces = "kept"\n'
    )
    (folder / "quorate.toml").write_text("".join(table.format(i, json.dumps(node)) for i, node in enumerate(nodes)))


@pytest.mark.slow
def test_ci_runs_the_node_in_the_folder_of_the_configuration(quorate, folder, monkeypatch):
    good, bad = command("good.py", RAFT), command("bad.py", RAFT, RAFT_BUGS["votes-twice"])
    subprocess.run(["git", "init", "-q"], check=True)
    configure(folder, bad)
    (folder / "below").mkdir()
    monkeypatch.chdir(folder / "below")
    assert quorate("ci").exit_code == 1
    quorate("check", "raft.external", "--node", bad.replace("bad.py", "../bad.py"), "--exactly", "--keep", "../kept")
    configure(folder, good)
    assert quorate("ci", "--only-kept").exit_code == 0
    configure(folder, bad, good)
    assert quorate("ci", "--only-kept").exit_code == 1


def test_a_node_always_counts_as_changed(folder):
    configure(folder, ["./build/node"])
    with (folder / "quorate.toml").open("a") as file:
        file.write('[[check]]\nname = "model"\nmodel = "peterson"\n')
    author = ["-c", "user.name=Test", "-c", "user.email=test@example.com"]
    for arguments in (["init", "-q"], ["add", "."], [*author, "commit", "-qm", "Add checks"]):
        subprocess.run(["git", *arguments], check=True)
    assert [entry.name for entry in changed_since("HEAD", load_configuration(folder))] == ["n0"]


@pytest.mark.slow
def test_a_rebuilt_program_runs_again(tmp_path, saved):
    model = with_node(Election, command(tmp_path / "node.py", ELECTION))
    assert check(model(), threads=1, exactly=True)
    assert replay(saved, model).outcome is Replay.FIXED
    command(tmp_path / "node.py", ELECTION, ALWAYS_YES)
    assert check(model(), threads=1, exactly=True).violation
    assert replay(saved, model).outcome is Replay.REPRODUCED
