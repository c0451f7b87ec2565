"""Smoke test of the comparison with other model checkers."""

import json
import os
import subprocess
import sys
from pathlib import Path
from typing import Any

import pytest

from quorate.benchmarks.peers import __main__ as command
from quorate.benchmarks.peers.cases import CASES, ETCD
from quorate.benchmarks.peers.measure import PeerRow, PeerRun
from quorate.benchmarks.peers.process import MeasuredProcess
from quorate.benchmarks.peers.quorate_cli import Quorate, model_of
from quorate.benchmarks.peers.spin import Spin
from quorate.benchmarks.peers.table import markdown, records
from quorate.benchmarks.peers.tlc import MODULES, NO_SPECS, Tlc, assign, configuration, module_of
from quorate.benchmarks.peers.tool import PeerReport
from quorate.benchmarks.without_rules import load_arguments
from quorate.checker import Verdict, check

ROOT = Path(__file__).parent.parent.parent
ANY_MESSAGES = "Raft, any messages (different reductions)"
PUBLISHED = {case.name.removeprefix("published/"): case for case in CASES if case.original is not None}


@pytest.fixture(scope="module")
def rows(tmp_path_factory: pytest.TempPathFactory) -> list[dict[str, Any]]:
    """Run the quick sizes with an empty PATH, so that no other tool is found."""
    folder = tmp_path_factory.mktemp("peers")
    environment = {**os.environ, "PATH": str(folder)}
    arguments = ["--quick", "--engine", "reference", "--threads", "1", "--out", str(folder / "table")]
    words = [sys.executable, "-m", "benchmarks.peers", *arguments]
    subprocess.run(words, cwd=ROOT, env=environment, check=True, capture_output=True)
    table = (folder / "table.md").read_text()
    found: list[dict[str, Any]] = json.loads((folder / "table.json").read_text())["rows"]
    assert len(table.splitlines()) == len(found) + 2
    return [row for row in found if row.get("missing") != NO_SPECS]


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


def test_cpu_time_and_memory_are_multiples_of_those_of_quorate(tmp_path):
    case = PUBLISHED["wal_keepers"]
    report = PeerReport(True, case.full.distinct, 1)
    table = [
        PeerRow(case, case.full, tool, 1, [PeerRun(MeasuredProcess(0, "", "", 1, cpu, memory), report)])
        for tool, cpu, memory in [(Quorate("native", tmp_path), 2, 100), (Tlc(None, tmp_path), 50, 700)]
    ]
    ours, theirs = records(table)
    assert (ours["quorate_cpu_ratio"], theirs["quorate_cpu_ratio"], theirs["quorate_memory_ratio"]) == (None, 25, 7)
    assert "| 25 | 7 |" in markdown([theirs])


def test_published_cases_are_skipped_without_their_originals(tmp_path, monkeypatch):
    monkeypatch.setattr(sys, "argv", ["peers", "--only", "published", "--threads", "1", "--out", str(tmp_path / "out")])
    assert command.main() == 0
    found = json.loads((tmp_path / "out.json").read_text())["rows"]
    assert [row["missing"] for row in found] == [NO_SPECS] * 2 * len(PUBLISHED)


def test_a_name_selects_cases_by_prefix_and_must_select_something(tmp_path):
    tools = [Quorate("native", tmp_path), Spin(tmp_path)]
    cases = [PUBLISHED["wal_keepers"], PUBLISHED["wal_reconfig"]]
    assert command.select(["published/wal", "quorate"], tools) == (cases, tools[:1])
    with pytest.raises(SystemExit, match="selects nothing"):
        command.select(["published/wall"], tools)


def test_tlc_names_what_a_published_case_lacks_and_then_finds_the_original(tmp_path):
    case, jar, original = PUBLISHED["etcd_raft"], tmp_path / "tla2tools.jar", tmp_path / ETCD.file
    jar.touch()
    assert Tlc(jar, tmp_path, which=str).prepare(case, case.quick, 1) == NO_SPECS
    tlc = Tlc(jar, tmp_path, which=str, specs=tmp_path)
    assert tlc.prepare(case, case.quick, 1) == f"{original} not found"
    original.parent.mkdir(parents=True)
    original.touch()
    assert "CommunityModules.jar" in tlc.prepare(case, case.quick, 1)
    (tmp_path / "CommunityModules.jar").touch()
    assert tlc.prepare(case, case.quick, 1) is None
    words = tlc.command(case, case.quick, 1)
    assert f"-DTLA-Library={original.parent}" in words
    assert f"{jar}{os.pathsep}{tmp_path / 'CommunityModules.jar'}" in words
    assert (tmp_path / f"{words[-1]}.tla").is_file()


def test_a_constant_becomes_a_number_or_a_set_of_model_values():
    template = "CONSTANTS\n    InitServer = {s1}\n    Server = {s1}\n    Limit = 1\n"
    changed = assign(assign(template, "Server", 2), "Limit", 5)
    assert changed == "CONSTANTS\n    InitServer = {s1}\n    Server = {s1, s2}\n    Limit = 5\n"
    with pytest.raises(ValueError, match="no constant Terms"):
        assign(template, "Terms", 2)


@pytest.mark.parametrize("case", CASES, ids=lambda case: case.name)
def test_every_parameter_of_a_case_is_a_constant_of_its_configuration(case):
    assert (MODULES / f"{module_of(case)}.tla").is_file()
    for size in filter(None, [case.full, case.quick]):
        assert ("SYMMETRY" in configuration(case, size)) is case.symmetry


@pytest.mark.parametrize("name", PUBLISHED)
def test_a_published_size_leaves_no_parameter_to_the_defaults_of_a_tool(name):
    case = PUBLISHED[name]
    for size in filter(None, [case.full, case.quick]):
        assert size.parameters.keys() == case.original.constants.keys()
        assert size.distinct is not None


@pytest.mark.slow
@pytest.mark.parametrize("name", [name for name, case in PUBLISHED.items() if case.quick is not None])
def test_a_published_model_has_as_many_states_as_tlc_finds_in_its_original(name):
    case = PUBLISHED[name]
    model = load_arguments([model_of(case)])(**case.quick.parameters)
    result = check(model, exactly=True, symmetry=True)
    assert result.verdict is Verdict.HOLDS
    assert result.distinct_states == case.quick.distinct
