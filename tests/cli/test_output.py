"""Atomic output files and saved traces."""

from __future__ import annotations

import json
import os
from pathlib import Path

import pytest

from ..support.command_line import Quorate, mentions


def test_the_result_goes_to_the_file_and_the_text_to_the_terminal(quorate: Quorate, folder: Path) -> None:
    result = quorate("check", "counter.py", "--exactly", "--format", "json", "--output", "result.json")
    assert json.loads((folder / "result.json").read_text())["verdict"] == "holds"
    assert result.stdout.splitlines()[-1].startswith("HOLDS  ")


def test_no_colours_in_a_file(quorate: Quorate, folder: Path) -> None:
    result = quorate("check", "counter.py", "--exactly", "--color", "always", "--output", "result.txt")
    assert "\x1b[" in result.stdout
    assert (folder / "result.txt").read_text().startswith("HOLDS  ")


def test_existing_file_is_replaced_atomically_and_keeps_its_mode(quorate: Quorate, folder: Path) -> None:
    (folder / "out").write_text("old" * 100_000)
    (folder / "out").chmod(0o640)
    before = {path.name for path in folder.iterdir()}
    with (folder / "out").open() as reader:
        quorate("check", "counter.py", "--exactly", "--output", "out")
        assert reader.read() == "old" * 100_000  # An open reader still sees the complete old file.
    assert (folder / "out").read_text().startswith("HOLDS")
    assert {path.name for path in folder.iterdir()} - {"__pycache__"} == before - {"__pycache__"}
    assert (folder / "out").stat().st_mode & 0o777 == 0o640


def test_symlink_is_preserved(quorate: Quorate, folder: Path) -> None:
    (folder / "sub").mkdir()
    (folder / "link").symlink_to("sub/real")
    quorate("check", "counter.py", "--exactly", "--output", "link")
    assert (folder / "link").is_symlink()
    assert (folder / "sub" / "real").read_text().startswith("HOLDS")


def test_a_pipe_is_written_in_place(quorate: Quorate, folder: Path) -> None:
    os.mkfifo(folder / "pipe")
    reader = os.open(folder / "pipe", os.O_RDWR)
    assert quorate("check", "counter.py", "--exactly", "--output", "pipe").exit_code == 0
    assert (folder / "pipe").is_fifo()
    assert os.read(reader, 5) == b"HOLDS"
    os.close(reader)


def test_a_dash_is_standard_output(quorate: Quorate, folder: Path) -> None:
    result = quorate("check", "counter.py", "--exactly", "--format", "json", "--output", "-")
    assert json.loads(result.stdout)["verdict"] == "holds"
    assert not (folder / "-").exists()


def test_failed_write_keeps_the_old_content(quorate: Quorate, folder: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    def full(handle: int) -> None:
        raise OSError(28, "No space left on device")

    (folder / "out").write_text("old")
    before = sorted(folder.iterdir())
    monkeypatch.setattr(os, "fsync", full)
    result = quorate("check", "counter.py", "--exactly", "--output", "out")
    assert (result.exit_code, (folder / "out").read_text()) == (2, "old")
    assert result.stdout.splitlines()[-1].startswith("HOLDS")  # the result of a long run is not lost
    assert result.stderr.endswith("because no space left on device\n")
    assert sorted(folder.iterdir()) == before


def test_failed_run_leaves_no_files(quorate: Quorate, folder: Path) -> None:
    before = sorted(folder.iterdir())
    assert quorate("check", "failing.py", "--output", "out", "--traceback").exit_code == 2
    assert [path for path in folder.iterdir() if path not in before and path.name != "__pycache__"] == []


@pytest.mark.parametrize(
    ("name", "start"),
    [
        ("it.json", '{\n  "schema": "quorate.trace/1"'),
        ("it", '{\n  "schema": "quorate.trace/1"'),
        ("it.dot", "digraph"),
        ("it.gv", "digraph"),
        ("it.mmd", "sequenceDiagram"),
        ("it.graphml", "<?xml"),
        ("it.itf.json", "{"),
        ("it.txt", ""),
    ],
)
def test_suffix_selects_the_trace_format(quorate: Quorate, folder: Path, name: str, start: str) -> None:
    result = quorate("check", "die-hard", "--exactly", "--trace", name)
    assert result.exit_code == 1
    assert (folder / name).read_text().startswith(start)
    assert name in result.stdout.splitlines()[-1]
    assert ("quorate replay" in result.stdout) == (name in ("it.json", "it"))


def test_each_violation_gets_a_separate_file(quorate: Quorate, folder: Path) -> None:
    quorate("check", "counter.py", "-p", "limit=9", "--all", "--trace", "it.json")
    assert json.loads((folder / "it.json").read_text())["violated"] == "small"
    assert json.loads((folder / "it-not_seven.json").read_text())["violated"] == "not_seven"


def test_without_a_violation_the_file_is_left_alone(quorate: Quorate, folder: Path) -> None:
    (folder / "it.json").write_text("old")
    result = quorate("check", "counter.py", "--exactly", "--trace", "it.json")
    assert (folder / "it.json").read_text() == "old"
    assert mentions(result.stderr, "it.json", "unchanged")


def test_model_error_trace_is_saved(quorate: Quorate, folder: Path) -> None:
    result = quorate("check", "failing.py", "--trace", "it.json")
    assert result.exit_code == 2
    assert json.loads((folder / "it.json").read_text())["kind"] == "error"
    assert "quorate replay it.json --model failing.py" in result.stderr
