"""No command replaces or deletes a file of the user's, unless it is named as an output and is not an input."""

import json
from pathlib import Path

import pytest

from quorate.checker.reporting.trace_files import FORMATS_BY_SUFFIX

from ..tiers import thin

CHECK = ("check", "counter.py", "-p", "limit=7", "--engine", "reference")
MINE = "my notes on not_seven\n"


@pytest.mark.parametrize(
    "output", [("--trace", "counter.py"), ("--output", "votes.py"), ("--report", "junit=counter.py")]
)
def test_source_is_never_an_output(quorate, output):
    before = {file: file.read_text() for file in Path().glob("*.py")}
    assert quorate(*CHECK, *output).exit_code == 2
    assert {file: file.read_text() for file in before} == before


def test_a_trace_is_not_replaced_by_its_picture(quorate):
    quorate(*CHECK, "--trace", "it.json")
    before = json.loads(Path("it.json").read_text())["steps"]
    export = ("export", "it.json", "--model", "counter.py", "--output", "it.json", "--format")
    assert [quorate(*export, form).exit_code for form in ("svg", "json")] == [2, 0]
    assert json.loads(Path("it.json").read_text())["steps"] == before


@pytest.mark.parametrize("option", ["--output", "--trace"])
def test_a_log_is_not_replaced_by_its_verdict(quorate, option):
    Path("run.jsonl").write_text(MINE)
    result = quorate("follow", "run.jsonl", "--model", "raft", option, "./run.jsonl")
    assert (result.exit_code, "error[unwritable]" in result.stderr, Path("run.jsonl").read_text()) == (2, True, MINE)


@thin(sample=5)
@pytest.mark.parametrize("suffix", FORMATS_BY_SUFFIX)
def test_a_derived_name_replaces_only_an_earlier_trace(quorate, suffix):
    Path(f"it-not_seven{suffix}").write_text(MINE)
    for _ in range(2):
        assert quorate(*CHECK, "--all", "--trace", f"it{suffix}").exit_code == 1
    assert {file.name for file in Path().glob("it*")} == {
        f"it{name}{suffix}" for name in ("", "-not_seven", "-not_seven-2")
    }
    assert Path(f"it-not_seven{suffix}").read_text() == MINE


def test_a_kept_trace_is_not_written_through_a_link(quorate):
    quorate(*CHECK, "--keep", "kept")
    (saved,) = Path("kept").iterdir()
    saved.unlink()
    Path("notes.txt").write_text(MINE)
    saved.symlink_to("../notes.txt")
    assert quorate(*CHECK, "--keep", "kept").exit_code == 1
    assert (Path("notes.txt").read_text(), len([*Path("kept").iterdir()])) == (MINE, 2)


@thin(sample=5)
@pytest.mark.parametrize(
    "name",
    [
        *(f"checkpoint.{suffix}" for suffix in ("lock", "reserve", "part", "migration")),
        "checkpoint-000000001.json",
        f"shard-{'a' * 16}.states",
    ],
)
@pytest.mark.parametrize("is_link", [False, True])
def test_a_checkpoint_folder_with_a_clashing_file_is_refused(quorate, name, is_link):
    Path("notes.txt").write_text(MINE)
    Path(name).symlink_to("notes.txt") if is_link else Path(name).write_text(MINE)
    for _ in range(2):
        assert quorate("check", "counter.py", "--exactly", "--checkpoint", ".", "--resume").exit_code == 2
    assert Path(name).read_text() == MINE


def test_resuming_keeps_a_file_that_is_named_like_an_old_manifest(quorate):
    check = ("check", "counter.py", "--exactly", "--checkpoint", ".", "--resume")
    assert quorate(*check, "--max-depth", "2").exit_code == 3
    Path("checkpoint-000000000.json").write_text(MINE)
    assert quorate(*check).exit_code == 0
    assert Path("checkpoint-000000000.json").read_text() == MINE
