"""Smoke test of the comparison with other model checkers."""

import json
import os
import subprocess
import sys
from pathlib import Path
from typing import Any

import pytest

ROOT = Path(__file__).parent.parent.parent
ANY_MESSAGES = "Raft, any messages (different reductions)"


@pytest.fixture(scope="module")
def rows(tmp_path_factory: pytest.TempPathFactory) -> list[dict[str, Any]]:
    """Run the quick sizes with an empty PATH, so that no other tool is found."""
    folder = tmp_path_factory.mktemp("peers")
    environment = {**os.environ, "PATH": str(folder)}
    arguments = ["--quick", "--engine", "reference", "--threads", "1", "--out", str(folder / "table")]
    command = [sys.executable, "-m", "benchmarks.peers", *arguments]
    subprocess.run(command, cwd=ROOT, env=environment, check=True, capture_output=True)
    table = (folder / "table.md").read_text()
    found: list[dict[str, Any]] = json.loads((folder / "table.json").read_text())["rows"]
    assert len(table.splitlines()) == len(found) + 2
    return found


def test_state_counts_match_the_recorded_ones(rows: list[dict[str, Any]]) -> None:
    ours = {row["case"]: row["distinct"] for row in rows if row["tool"] == "quorate"}
    bounded = {"Paxos": 3_921, "Paxos, symmetry": 443, "two-phase commit": 288, "Raft, small": 837}
    assert ours == {**bounded, ANY_MESSAGES: 9}
    assert all(row["differs"] is None for row in rows if row["tool"] == "quorate")


def test_rows_have_consistent_measurements(rows: list[dict[str, Any]]) -> None:
    for row in (row for row in rows if row["tool"] == "quorate"):
        assert 0 < row["search_seconds"] < row["wall_seconds"]
        assert row["states_per_second"] == pytest.approx(row["distinct"] / row["wall_seconds"])
        assert row["memory_bytes"] > 2**20


def test_missing_tools_are_reported(rows: list[dict[str, Any]]) -> None:
    missing = {
        (row["case"], row["tool"]): {"--tlc", "cargo", "spin"} & {*row["missing"].split()}
        for row in rows
        if "missing" in row
    }
    assert missing == {
        ("Paxos", "tlc"): {"--tlc"},
        ("Paxos", "stateright"): {"cargo"},
        ("Paxos, symmetry", "tlc"): {"--tlc"},
        ("two-phase commit", "tlc"): {"--tlc"},
        ("two-phase commit", "stateright"): {"cargo"},
        ("two-phase commit", "spin"): {"spin"},
        ("Raft, small", "tlc"): {"--tlc"},
        (ANY_MESSAGES, "tlc"): {"--tlc"},
    }
