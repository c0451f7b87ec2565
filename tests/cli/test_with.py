"""`--with`: candidate changes that replace a process class."""

from __future__ import annotations

import json
import sys
from pathlib import Path

import pytest

from ..support.command_line import Quorate, mentions

CANDIDATES = """\
from stair import Stepper


class Hasty(Stepper):
    def stride(self) -> int:
        return 2


class Hastier(Hasty):
    def stride(self) -> int:
        return 3


class Misspelt(Stepper):
    def strde(self) -> int:
        return 2
"""

STEPPING = """\
from __future__ import annotations

from typing import Annotated

from quorate.models.language import Cluster, Process, Protocol, Range, action, cluster, durable, invariant


class Stepper(Process):
    at: Annotated[int, Range(0, "end")] = durable(0)

    @action
    def step(self) -> None:
        self.at += self.stride()

    def stride(self) -> int:
        return 1


class Stair(Protocol):
    end: int = 6
    steppers: Cluster[Stepper] = cluster(1)

    @invariant
    def not_there(self) -> bool:
        return all(stepper.at < self.end for stepper in self.steppers)
"""


@pytest.fixture
def stair(folder: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.delitem(sys.modules, "stair", raising=False)  # Left over from an earlier test's import.
    (folder / "stair.py").write_text(STEPPING)
    (folder / "hasty.py").write_text(CANDIDATES)


pytestmark = pytest.mark.usefixtures("stair")


@pytest.mark.parametrize(
    ("candidates", "length"), [((), 6), (("hasty.py:Hasty",), 3), (("hasty.py:Hasty", "hasty.py:Hastier"), 2)]
)
def test_candidate_change_replaces_its_base_class(quorate: Quorate, candidates: tuple[str, ...], length: int) -> None:
    options = [word for candidate in candidates for word in ("--with", candidate)]
    result = quorate("check", "stair.py", *options, "--engine", "reference", "--format", "json")
    found = json.loads(result.stdout)
    assert found["violation"]["length"] == length
    assert found["model"] == found["violation"]["trace"]["model"]["name"] == " ".join(["stair.py", *options])


@pytest.mark.parametrize(
    "command",
    [["simulate"], ["bmc", "--depth", "3"], ["prove", "--invariant", "not_there"], ["ir"], ["layout"]],
    ids=lambda command: command[0],
)
def test_every_model_command_accepts_candidate_changes(quorate: Quorate, command: list[str]) -> None:
    changed = quorate(*command, "stair.py", "--with", "hasty.py:Hasty")
    assert (changed.exit_code, "Hasty" in changed.stdout) == (int(command[0] not in ("ir", "layout")), True)


def test_trace_records_its_candidate_change(quorate: Quorate) -> None:
    run = ["check", "stair.py", "--with", "hasty.py:Hasty", "--engine", "reference", "--trace", "it.json"]
    again = "quorate replay it.json --model stair.py --with hasty.py:Hasty"
    assert f"{again}\n" in quorate(*run).stdout
    assert f"{again.partition('.json ')[2]}\n" in quorate("replay", "it.json").stderr
    assert mentions(quorate(*again.split()[1:]).stdout, "reproduced: ", "not_there", 3)
    unchanged = quorate("replay", "it.json", "--model", "stair.py").stdout  # it gets there too, with shorter strides
    assert mentions(unchanged, "it.json: reproduced: ", "6 steps")
    assert quorate("export", *again.split()[2:], "--format", "text").exit_code == 0


def test_bundled_trace_replays_on_a_candidate_change(quorate: Quorate, folder: Path) -> None:
    (folder / "strict.py").write_text(
        "from quorate.models.language import require\n"
        "from quorate.models.raft import Server\n\n\n"
        "class Strict(Server):\n    def timeout(self) -> None:\n        require(False)\n        super().timeout()\n"
    )
    found = quorate("check", "mutant:raft-forgets-own-vote", "--engine", "reference", "--trace", "it.json")
    assert found.exit_code == 1
    kept = json.loads((folder / "it.json").read_text())
    kept["model"]["name"] = "raft"
    (folder / "it.json").write_text(json.dumps(kept))
    result = quorate("replay", "it.json", "--with", "strict.py")
    assert (result.exit_code, "it.json: fixed: step 1" in result.stdout) == (0, True)


@pytest.mark.parametrize(
    ("candidate", "message"),
    [
        ("hasty.py", "hasty.py 3 instead hasty.py:Hasty hasty.py:Hastier"),
        ("hasty.py:Hesty", "[unknown-model] Hesty instead Hasty"),
        ("hesty.py:Hasty", "[unknown-model] hesty.py instead hasty.py"),
        ("Hasty", "[unknown-model] Hasty instead file"),
        ("counter.py", "[unknown-model] counter.py process"),
        ("stair.py:Stepper", "stair.py:8:1: [no-place-for-process] Stepper Stair"),
        ("hasty.py:Misspelt", "hasty.py:15:9: [not-in-the-model] Misspelt.strde"),
    ],
)
def test_invalid_candidate_change_is_rejected(quorate: Quorate, candidate: str, message: str) -> None:
    result = quorate("check", "stair.py", "--with", candidate)
    assert (result.exit_code, result.stdout) == (2, "")
    assert mentions(result.stderr, *message.split())


def test_error_in_the_base_protocol_keeps_its_location(quorate: Quorate, folder: Path) -> None:
    (folder / "stair.py").write_text(STEPPING.replace("Cluster[Stepper]", "Cluster[Steper]"))
    result = quorate("check", "stair.py", "--with", "hasty.py:Hasty")
    assert result.exit_code == 2
    assert mentions(result.stderr, "stair.py:19:1: error[unknown-name]", "Steper")


@pytest.mark.slow
def test_candidate_change_as_model_suggests_with(quorate: Quorate) -> None:
    assert "MODEL --with hasty.py\n" in quorate("check", "hasty.py").stderr
