"""The protocol benchmark: measurements and comparison with the recorded counts."""

from __future__ import annotations

import json
import subprocess
import sys
from dataclasses import replace
from pathlib import Path

import pytest

from quorate.benchmarks import protocols
from quorate.checker import Limits, check
from quorate.models.mutants import MUTANTS
from quorate.models.raft import Raft
from quorate.models.two_phase_commit import TwoPhaseCommit

ROOT = Path(__file__).parent.parent.parent


@pytest.mark.slow
def test_measures_a_mutant_and_its_original(tmp_path: Path) -> None:
    command = [
        sys.executable,
        "-m",
        "benchmarks.protocols",
        "--only",
        "abd-takes-half",
        "--out",
        str(tmp_path / "table"),
    ]
    assert subprocess.run(command, cwd=ROOT, check=False, capture_output=True).returncode == 0
    row, original = json.loads((tmp_path / "table.json").read_text())
    assert (row["mutant"], row["steps"], row["differs"]) == ("abd-takes-half", 14, False)
    assert (original["original"].split()[0], original["steps"], original["differs"]) == ("ABD", None, False)
    assert 0 < row["search"] <= row["seconds"]
    assert "| abd-takes-half | linearizable_register | 14 |" in (tmp_path / "table.md").read_text()


@pytest.mark.slow
def test_measures_a_named_size() -> None:
    row = protocols.measure("size", "raft", "small", True, 60, 1)
    assert (row["verdict"], row["differs"]) == ("holds", False)
    assert "| raft | small | yes | holds |" in protocols.markdown([row])


def test_detects_a_count_mismatch() -> None:
    result = check(Raft(servers=2, terms=1), symmetry=True, engine="reference", exactly=True)
    assert protocols.differs("size", "raft", "small", True, result)
    assert protocols.differs("mutant", "raft-forgets-vote", "", True, result)


def test_detects_a_dead_action_at_the_medium_size():
    result = check(TwoPhaseCommit.sized("medium"), symmetry=True, exactly=True)
    assert not protocols.differs("size", "two_phase_commit", "medium", True, result)
    dead = replace(result, warnings=(f"{next(iter(result.actions))} was never taken",))
    assert protocols.differs("size", "two_phase_commit", "medium", True, dead)


def test_detects_an_original_that_is_violated_or_not_searched_deep_enough():
    mutant = MUTANTS["two-phase-commit-by-majority"]
    (title,) = (title for title, mutants in protocols.originals().items() if mutant in mutants)
    original = mutant.original(**mutant.parameters)
    results = (
        check(original, exactly=True),
        check(original, limits=Limits(depth=mutant.length), exactly=True),
        check(mutant.instance(), exactly=True),
    )
    assert [protocols.differs("original", title, "", False, result) for result in results] == [False, True, True]


@pytest.mark.parametrize(("rows", "status"), [([True], "differ from the recorded"), ([], "2")], ids=["differs", "none"])
def test_a_difference_or_an_empty_selection_fails_the_command(rows, status, monkeypatch, tmp_path):
    monkeypatch.setattr(protocols, "rows", lambda *_: [{"differs": each} for each in rows])
    monkeypatch.setattr(sys, "argv", ["protocols", "--out", str(tmp_path / "table")])
    with pytest.raises(SystemExit, match=status):
        protocols.main()
