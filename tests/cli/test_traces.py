"""`quorate traces update` migrates stale traces and leaves other files unchanged."""

from __future__ import annotations

import json
import re
from collections.abc import Callable
from pathlib import Path

import pytest

from ..support.command_line import Quorate, mentions

Change = Callable[..., None]

RENAMED = {"Ask": "Request", "YES": "AYE", "voters": "people", "stand": "campaign", "answer": "said", "terms": "epochs"}


@pytest.fixture
def kept(quorate: Quorate, folder: Path) -> Path:
    """A saved trace of `votes.py`."""
    assert quorate("check", "votes.py", "--engine", "reference", "--keep", "traces").exit_code == 1
    (trace,) = (folder / "traces").iterdir()
    return trace


@pytest.fixture
def change(folder: Path) -> Change:
    """Return a function that replaces whole words in `votes.py`."""

    def changed(names: dict[str, str]) -> None:
        text = (folder / "votes.py").read_text()
        for old, new in names.items():
            text, times = re.subn(rf"(?<!\w){re.escape(old)}(?!\w)", new, text)
            assert times
        (folder / "votes.py").write_text(text)

    return changed


def test_trace_is_migrated_to_new_names(quorate: Quorate, folder: Path, kept: Path, change: Change) -> None:
    change(RENAMED | {"one_winner": "single_winner"})
    assert quorate("replay", "traces", "--model", "votes.py").exit_code == 2
    result = quorate("traces", "update", "traces", "--model", "votes.py")
    assert (result.exit_code, result.stderr) == (0, "")
    first, *renamed, last = result.stdout.splitlines()
    assert mentions(first, f"traces/{kept.name}: updated: single_winner", 6)
    reported = dict(line.strip().split(" is now ") for line in renamed)
    assert reported == RENAMED | {"one_winner": "single_winner"}
    (new,) = (folder / "traces").iterdir()
    assert last.endswith(f" traces/{new.name}")
    assert re.fullmatch(r"votes-single_winner-\w{10}\.json", new.name)
    assert "reproduced: single_winner" in quorate("replay", "traces", "--model", "votes.py").stdout


def test_custom_file_name_is_preserved(quorate: Quorate, kept: Path, change: Change) -> None:
    mine = kept.rename(kept.with_name("mine.json"))
    change({"Ask": "Request"})
    assert quorate("traces", "update", "traces", "--model", "votes.py").exit_code == 0
    assert [*kept.parent.iterdir()] == [mine]
    assert '"Request"' in mine.read_text()


def test_migration_inserts_newly_required_steps(quorate: Quorate, kept: Path, change: Change) -> None:
    change({"won: bool = durable(False)": "won: bool = durable(False)\n    ready: bool = durable(False)"})
    prepare = "@action\n    def prepare(self) -> None:\n        require(not self.ready)\n        self.ready = True\n\n"
    change({"@action\n    def stand": f"{prepare}    @action\n    def campaign"})
    change({"require(self.voted is None": "require(self.ready and self.voted is None"})
    result = quorate("traces", "update", "traces", "--model", "votes.py")
    assert result.exit_code == 0
    assert mentions(result.stdout, ": updated: one_winner", 8, 6)


def test_failed_migration_leaves_the_file_unchanged(quorate: Quorate, kept: Path, change: Change) -> None:
    before = kept.read_bytes()
    change({"@action\n    def stand": "def stand"})
    result = quorate("traces", "update", "traces", "--model", "votes.py")
    assert result.exit_code == 2
    assert mentions(result.stdout, "failed", "stale: ", "stand")
    assert kept.read_bytes() == before


def test_current_and_invalid_files_are_unchanged(quorate: Quorate, folder: Path, kept: Path) -> None:
    whole = kept.read_text()
    bad = {"cut.json": whole[:500], "newer.json": whole.replace("trace/1", "trace/9"), "other.json": "[1, 2]"}
    for name, text in bad.items():
        (folder / "traces" / name).write_text(text)
    result = quorate("traces", "update", "traces", "--model", "votes.py")
    assert result.exit_code == 2
    assert [line.split(": ")[1] for line in result.stdout.splitlines()] == ["unchanged"] * 4
    assert {path.name: path.read_text() for path in kept.parent.iterdir()} == bad | {kept.name: whole}
    assert result.stderr.count("error[bad-trace]") == 3


def test_inconsistent_cluster_size_is_rejected(quorate: Quorate, kept: Path) -> None:
    kept.write_text(json.dumps(json.loads(kept.read_text()) | {"parameters": {"voters": 10**12, "terms": 1}}))
    result = quorate("replay", kept, "--model", "votes.py")
    assert result.exit_code == 2
    assert mentions(result.stderr, "error[bad-trace]", "/parameters/voters", 2, 10**12)


@pytest.mark.parametrize("command", [("replay",), ("traces", "update")])
def test_a_folder_of_subfolders_names_them(quorate: Quorate, kept: Path, command: tuple[str, ...]) -> None:
    (kept.parent / "my check").mkdir()
    kept.rename(kept.parent / "my check" / kept.name)
    result = quorate(*command, "traces", "--model", "votes.py")
    assert result.exit_code == 2
    assert mentions(result.stderr, "error[bad-trace]", "name 'traces/my check'")
