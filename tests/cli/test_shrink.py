"""`quorate shrink` on saved counterexamples."""

from __future__ import annotations

import json
from pathlib import Path

import pytest

from ..support.command_line import Quorate, mentions


@pytest.fixture
def walk(quorate: Quorate) -> str:
    """A counterexample from a random walk at higher bounds than it needs."""
    command = ("simulate", "counter.py", "-p", "limit=9", "--property", "not_seven", "--engine", "reference")
    assert quorate(*command, "--trace", "walk.json").exit_code == 1
    return "walk.json"


def test_report_shows_length_and_required_parameters(quorate, walk, snapshot):
    result = quorate("shrink", walk, "--model", "counter.py")
    assert (result.exit_code, result.stderr) == (1, "")
    assert mentions(result.stdout, "walk.json: not_seven", 7, "limit=7", "7  go_up()")
    assert result.stdout.partition("\n\n")[0] == snapshot


def test_trace_can_be_shrunk_in_place(quorate: Quorate, walk: str, folder: Path) -> None:
    result = quorate("shrink", walk, "--model", "counter.py", "--output", walk)
    assert result.stdout.endswith(f"quorate replay {walk} --model counter.py\n")
    assert json.loads((folder / walk).read_text())["parameters"] == {"limit": 7}
    assert quorate("replay", walk, "--model", "counter.py").exit_code == 1


def test_fixed_trace_is_not_overwritten(quorate: Quorate, walk: str, folder: Path) -> None:
    before = (folder / walk).read_text()
    source = (folder / "counter.py").read_text()
    (folder / "fixed.py").write_text(source.replace("self.count += 1", "require(self.count < 5); self.count += 1"))
    result = quorate("shrink", walk, "--model", "fixed.py", "--output", walk)
    assert result.exit_code == 0
    assert result.stdout.startswith("walk.json: fixed: ")
    assert mentions(result.stderr, "walk.json", "unchanged")
    assert (folder / walk).read_text() == before


def test_invalid_trace_is_not_overwritten(quorate: Quorate, folder: Path) -> None:
    (folder / "bad.json").write_text("{}")
    result = quorate("shrink", "bad.json", "--output", "bad.json")
    assert (result.exit_code, result.stdout) == (2, "")
    assert result.stderr.startswith("error[bad-trace]: bad.json: ")
    assert (folder / "bad.json").read_text() == "{}"


def test_as_json(quorate: Quorate, walk: str) -> None:
    data = json.loads(quorate("shrink", walk, "--model", "counter.py", "--format", "json").stdout)
    assert data["trace"].pop("schema") == "quorate.trace/1"
    assert data["trace"].pop("length") == 7
    del data["trace"], data["recorded_length"]
    assert data == {
        "schema": "quorate.shrink/1",
        "file": "walk.json",
        "outcome": "reproduced",
        "kind": "invariant",
        "property": "not_seven",
        "length": 7,
        "shortest": True,
        "takes": {"limit": 7},
        "requires": ["limit"],
    }
