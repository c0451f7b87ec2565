"""Smoke test of the comparison with other model checkers."""

import json
import os
import subprocess
import sys
from pathlib import Path
from typing import Any

import pytest

from quorate.benchmarks.peers.cases import CASES
from quorate.benchmarks.peers.measure import PeerRow, PeerRun
from quorate.benchmarks.peers.process import MeasuredProcess
from quorate.benchmarks.peers.quorate_cli import Quorate
from quorate.benchmarks.peers.spin import Spin
from quorate.benchmarks.peers.table import markdown, records
from quorate.benchmarks.peers.tool import PeerReport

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


@pytest.mark.slow
def test_state_counts_match_the_recorded_ones(rows: list[dict[str, Any]]) -> None:
    ours = {row["case"]: row["distinct"] for row in rows if row["tool"] == "quorate"}
    bounded = {"Paxos": 3_921, "Paxos, symmetry": 443, "two-phase commit": 288, "Raft, small": 837}
    assert ours == {**bounded, ANY_MESSAGES: 9}
    assert all(row["differs"] is None for row in rows if row["tool"] == "quorate")


@pytest.mark.slow
def test_rows_have_consistent_measurements(rows: list[dict[str, Any]]) -> None:
    for row in (row for row in rows if row["tool"] == "quorate"):
        assert 0 < row["search_seconds"] < row["wall_seconds"]
        assert row["states_per_second"] == pytest.approx(row["distinct"] / row["wall_seconds"])
        assert row["memory_bytes"] > 2**20


def test_speed_up_compares_each_tool_at_its_best_thread_count(tmp_path: Path) -> None:
    case, ours, spin = CASES[0], Quorate("native", tmp_path), Spin(tmp_path)
    right = case.full.distinct or 0
    timings = [(ours, 1, 4, right), (spin, 1, 6, right), (ours, 2, 2, right), (spin, 2, 8, right), (spin, 4, 1, 7)]
    table = []
    for tool, threads, seconds, distinct in timings:
        run = PeerRun(MeasuredProcess(0, "", "", seconds, seconds, 1), PeerReport(True, distinct, distinct))
        table.append(PeerRow(case, case.full, tool, threads, [run]))
    found = records(table)
    assert [each["quorate_ratio"] for each in found] == [None, 1.5, None, 4, None]
    assert [each["quorate_best_ratio"] for each in found] == [None, 3, None, None, None]
    assert "3 times as fast (threads: quorate 2, spin 1)" in markdown(found)


@pytest.mark.slow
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


def test_counts_that_spin_prints_with_an_exponent_are_read(tmp_path):
    output = "errors: 0\n 10340352 states, stored\n1.235584e+08 transitions (= stored+matched)\n"
    report = Spin(tmp_path).read(output + "pan: elapsed time 42.5 seconds\n")
    assert (report.distinct, report.generated) == (10_340_352, 123_558_400)
