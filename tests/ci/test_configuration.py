"""Configuration discovery, parsing and error reporting."""

from __future__ import annotations

import re
from pathlib import Path

import pytest

from quorate.checker.workflows.ci import settings
from quorate.checker.workflows.ci.configuration import load_configuration
from quorate.models.language import ModelError

MINIMAL = 'name = "commit"\nmodel = "two_phase_commit"\n'


@pytest.fixture
def folder(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    monkeypatch.chdir(tmp_path)
    return tmp_path


def write_config(folder: Path, text: str) -> Path:
    (folder / "quorate.toml").write_text(text)
    return folder


def test_quorate_toml_and_pyproject_are_equivalent(folder: Path) -> None:
    (folder / "pyproject.toml").write_text(f"[project]\nname = 'x'\n\n[[tool.quorate.check]]\n{MINIMAL}")
    in_project = load_configuration(folder)
    (folder / "pyproject.toml").write_text("[project]\nname = 'x'\n")
    alone = load_configuration(write_config(folder, f"[[check]]\n{MINIMAL}"))
    assert [entry.command for entry in alone.entries] == ["quorate check two_phase_commit"]
    assert [entry.command for entry in in_project.entries] == [entry.command for entry in alone.entries]
    assert [c.entries[0].places["model"].line for c in (in_project, alone)] == [6, 3]


def test_two_configurations_are_rejected(folder: Path) -> None:
    (folder / "pyproject.toml").write_text(f"[[tool.quorate.check]]\n{MINIMAL}")
    with pytest.raises(ModelError, match=r"quorate\.toml.*pyproject\.toml") as raised:
        load_configuration(write_config(folder, f"[[check]]\n{MINIMAL}"))
    assert raised.value.code == "two-configurations"


def test_keys_map_to_command_line_options(folder: Path) -> None:
    text = f"""[[check]]
{MINIMAL}with = ["a b.py:A", "b.py"]
size = "small"
parameters = {{ managers = 4, fair = true, mode = "FAST" }}
time = "2m"
properties = "consistent"
symmetry = true
deadlock = true
expect = "violated: consistent"
traces = "kept"
"""
    (entry,) = load_configuration(write_config(folder, text)).entries
    assert entry.command == (
        "quorate check two_phase_commit --with 'a b.py:A' --with b.py --size small -p managers=4 -p fair=true "
        "-p mode=FAST --symmetry --deadlock --time 120 --property consistent"
    )
    assert (entry.known, entry.traces) == ("consistent", Path("kept"))


def test_discovery_stops_at_the_repository_root(folder: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    below = write_config(folder, '[[check]]\nname = "it"\nmodel = "protocol/it.py:It"\n') / "repository" / "protocol"
    below.mkdir(parents=True)
    (folder / ".git").mkdir()
    monkeypatch.chdir(below)
    (entry,) = load_configuration(Path()).entries
    assert (entry.asked.model, entry.traces) == ("../../protocol/it.py:It", Path("../../traces/it"))
    (below.parent / ".git").mkdir()
    with pytest.raises(ModelError) as raised:
        load_configuration(Path())
    assert raised.value.code == "no-configuration"


@pytest.mark.parametrize(
    ("text", "line", "code", "named", "hint"),
    [
        ("", 1, "bad-configuration", "check", "[[check]]"),
        ("chek = 1", 1, "unknown-key", "chek", "check"),
        ("\n[check]\nname = 'x'", 2, "bad-configuration", "tables", "[[check]]"),
        (f"[[check]]\n{MINIMAL}\n[[check]]\nmodel = 'raft'", 5, "bad-configuration", "name", ""),
        (f"[[check]]\n{MINIMAL}\n[[check]]\n{MINIMAL}", 6, "bad-configuration", "commit", ""),
        (f"[[check]]\n{MINIMAL}propertis = []", 4, "unknown-key", "propertis", "properties"),
        (f"[[check]]\n{MINIMAL}time = true", 4, "bad-configuration", "^time .*5m", ""),
        (f"[[check]]\n{MINIMAL}exactly = 1", 4, "bad-configuration", "^exactly .*true", ""),
        (f"[[check]]\n{MINIMAL}with = []", 4, "bad-configuration", "^with .*list", ""),
        (f"[[check]]\n{MINIMAL}[check.parameters]\nx = 0.5", 4, "bad-configuration", "^parameters .*table", ""),
        (f"[[check]]\n{MINIMAL}expect = 'hold'", 4, "bad-configuration", "^expect .*violated: NAME", "holds"),
        (f"[[check]]\n{MINIMAL}exactly = true\ntime = 9", 4, "bad-configuration", "^time .* exactly", " time-limit"),
        ("[[check]]\nname = '../x'\nmodel = 'raft'", 2, "bad-configuration", "^name .*slash", ""),
        ("[[check]]\nname = x", 2, "no-toml", "value", ""),
        ("[[check]", 1, "no-toml", "]]", ""),
    ],
)
def test_error_has_code_location_and_hint(folder, text, line, code, named, hint):
    with pytest.raises(ModelError) as raised:
        load_configuration(write_config(folder, text))
    assert raised.value.place is not None
    assert (raised.value.place.file, raised.value.place.line) == (str(folder / "quorate.toml"), line)
    assert raised.value.code == code
    assert re.search(named, raised.value.what)
    assert hint in raised.value.instead


def test_pyproject_error_points_to_the_quorate_section(folder: Path) -> None:
    (folder / "pyproject.toml").write_text("[project]\ncheck = 1\n\n[tool.quorate]\n\n[tool.other]\ncheck = 2\n")
    with pytest.raises(ModelError) as raised:
        load_configuration(folder)
    assert raised.value.place is not None
    assert (raised.value.code, raised.value.place.line) == ("bad-configuration", 4)
    assert "[[tool.quorate.check]]" in raised.value.instead


def test_invalid_utf8_is_rejected(folder: Path) -> None:
    (folder / "quorate.toml").write_bytes(b"\xff")
    with pytest.raises(ModelError, match="UTF-8") as raised:
        load_configuration(folder)
    assert raised.value.code == "no-toml"


@pytest.mark.parametrize(
    ("before", "now", "is_as_strong"),
    [
        (None, ("untaken-step:a",), False),
        (("untaken-step:a",), ("untaken-step",), False),
        (("untaken-step:a",), ("untaken-step:b",), False),
        (("untaken-step",), ("untaken-step:a",), True),
        (("untaken-step:a", "symmetry-off"), ("symmetry-off",), True),
        (("untaken-step:a",), None, True),
    ],
)
def test_only_a_new_or_wider_acceptance_is_weaker(before, now, is_as_strong):
    assert settings._is_as_strong("accept", before, now) == is_as_strong
