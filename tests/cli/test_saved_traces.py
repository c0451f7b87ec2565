"""`--keep` and trace folders: stable file names, and replay on the right model."""

from __future__ import annotations

import json
import re
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest

from quorate.checker import replay
from quorate.checker.loading.model import load
from quorate.checker.loading.trace_matching import trace_matches_model
from quorate.checker.reporting.formats.case import CaseOutcome, ReportCase
from quorate.checker.reporting.output import write_into
from quorate.models.classic.die_hard import DieHard
from quorate.traces import Header, Replayed, name_of, open_recording

from ..support.command_line import Quorate, mentions

VOTES = ("check", "votes.py", "--engine", "reference", "--keep")
COUNTER = ("check", "counter.py", "-p", "limit=6", "--engine", "reference", "--keep")


def test_same_counterexample_gets_the_same_file_name(quorate: Quorate, folder: Path) -> None:
    first = quorate(*VOTES, "old bugs/votes")
    assert first.exit_code == 1
    (saved,) = (folder / "old bugs" / "votes").iterdir()
    assert re.fullmatch(r"votes-one_winner-[0-9a-f]{10}\.json", saved.name)
    again = f"quorate replay 'old bugs/votes/{saved.name}' --model votes.py"
    assert first.stdout.endswith(f"{again}\n")
    (folder / "elsewhere").mkdir()
    (folder / "votes.py").rename(folder / "elsewhere" / "votes.py")
    assert quorate("check", "elsewhere/votes.py", *VOTES[2:], "old bugs/votes").exit_code == 1
    assert [*(folder / "old bugs" / "votes").iterdir()] == [saved]
    assert quorate("replay", "old bugs/votes", "--model", "elsewhere/votes.py").exit_code == 1


def test_file_name_depends_on_content_but_not_metadata(quorate: Quorate, folder: Path) -> None:
    quorate(*COUNTER, "traces")
    (saved,) = (folder / "traces").iterdir()
    data = json.loads(saved.read_text())

    def named(**changes: object) -> str:
        return name_of(open_recording(json.dumps(data | changes)))

    assert named(tool="quorate 99", why=[]) == saved.name
    assert named(model=data["model"] | {"module": "elsewhere", "name": "src/counter.py:Counter"}) == saved.name
    others = {named(parameters={"limit": 7}), named(violated="tiny"), named(length=5, steps=data["steps"][:-1])}
    assert len(others - {saved.name}) == 3


def test_concurrent_writes_leave_one_complete_file(folder: Path) -> None:
    texts = [letter * 300_000 for letter in "abcd"]
    with ThreadPoolExecutor(4) as pool:
        list(pool.map(lambda text: write_into(folder / "new" / "traces", "it.json", text), texts * 5))
    (left,) = (folder / "new" / "traces").iterdir()
    assert left.read_text() in texts


def test_invalid_folder_is_rejected_before_the_run(quorate: Quorate) -> None:
    result = quorate(*VOTES, "counter.py/traces")
    assert (result.exit_code, result.stdout) == (2, "")
    assert mentions(result.stderr, "error[unwritable]", "counter.py/traces", "because counter.py")


@pytest.fixture
def mixed(quorate: Quorate) -> str:
    """A folder with a trace each of die-hard, which is bundled, of `counter.py` and of `votes.py`."""
    for command in (("check", "die-hard", "--engine", "reference", "--keep"), COUNTER, VOTES):
        assert quorate(*command, "traces").exit_code == 1
    return "traces"


def test_each_trace_is_replayed_on_its_own_model_or_skipped(quorate: Quorate, mixed: str) -> None:
    result = quorate("replay", mixed, "--model", "votes.py", "-p", "terms=2")
    assert result.exit_code == 1
    counter, die_hard, own, *_ = result.stdout.splitlines()
    assert mentions(counter, ": skipped: ", "--model counter.py")
    assert mentions(die_hard, ": reproduced: ", "not_solved", 6)
    assert own.endswith("die-hard")
    assert result.stdout.endswith("\n1 skipped, 2 reproduced\n")


@pytest.mark.parametrize(
    ("name", "cls", "belongs"),
    [
        ("raft", "Raft", True),
        ("raft --with eager.py", "Eager", True),
        ("mutant:raft-forgets-vote", "Forgetful", True),
        ("raft.lease", "LeaseRaft", False),
        ("paxos", "Paxos", False),
        ("counter.py", "Counter", False),
        ("counter.py", "Raft", True),
        ("gone.py", "Counter", True),
        (f"{'long' * 99}.py", "Counter", True),
    ],
)
def test_trace_header_is_matched_to_its_model(folder: Path, name: str, cls: str, belongs: bool) -> None:
    parameters = {} if name.endswith(".py") else dict(load(name.partition(" ")[0]).model().parameters)
    header = Header(name, "", cls, parameters, "run", "", 0, "")
    assert trace_matches_model(header, load("raft")) == belongs


def test_skipping_every_trace_is_an_error(quorate: Quorate, mixed: str, folder: Path) -> None:
    next((folder / mixed).glob("votes*")).unlink()
    next((folder / mixed).glob("die*")).unlink()
    result = quorate("replay", mixed, "--model", "votes.py")
    assert result.exit_code == 2
    assert result.stderr.startswith("error[bad-trace]")
    assert ": skipped: " in result.stdout


def test_traces_follow_a_renamed_model(quorate: Quorate, folder: Path) -> None:
    quorate(*COUNTER, "traces")
    (folder / "number.py").write_text((folder / "counter.py").read_text().replace("Counter", "Number"))
    (folder / "counter.py").unlink()
    assert "reproduced: small" in quorate("replay", "traces", "--model", "number.py").stdout


def test_stale_trace_is_reported_as_an_error(quorate: Quorate, folder: Path) -> None:
    quorate(*COUNTER, "traces")
    (saved,) = (folder / "traces").iterdir()
    found = replay(saved, DieHard)
    assert mentions(str(found), "stale: ", "limit")
    assert ReportCase("it", "quorate replay it", found, 0.0).outcome is CaseOutcome.ERROR


def test_saved_trace_passes_if_expected_or_fixed(quorate: Quorate, folder: Path) -> None:
    quorate(*COUNTER, "traces")
    (saved,) = (folder / "traces").iterdir()
    source = (folder / "counter.py").read_text()
    (folder / "mended.py").write_text(source.replace("self.count += 1", "require(self.count < 5); self.count += 1"))
    reproduced, fixed = (replay(saved, load(name).model) for name in ("counter.py", "mended.py"))

    def outcome(found: Replayed, known: str) -> CaseOutcome:
        return ReportCase("it", "quorate replay it", found, 0.0, known).outcome

    assert [outcome(reproduced, known) for known in ("small", "other", "")] == [
        CaseOutcome.PASSED,
        CaseOutcome.VIOLATED,
        CaseOutcome.VIOLATED,
    ]
    assert {outcome(fixed, known) for known in ("small", "other", "")} == {CaseOutcome.PASSED}
