"""Output and exit status of `quorate compare`."""

from __future__ import annotations

import json
import re
import signal
import subprocess
import sys
from pathlib import Path

import pytest

from ..support.command_line import Quorate, Spawn, mentions
from ..support.commands import git

COUNTING = """\
from __future__ import annotations

from typing import Annotated

from limits import LIMIT
from quorate.models.language import (
    Bag, Cluster, Process, Protocol, Range, action, cluster, durable, invariant, message, receive, require
)


@message
class Ping:
    number: Annotated[int, Range(0, 5)]


class Node(Process):
    at: Annotated[int, Range(0, 5)] = durable(0)

    @action
    def step(self) -> None:
        require(self.at < LIMIT)
        self.at += 1
        self.broadcast(Ping(self.at))

    @receive
    def on_ping(self, m: Ping) -> None:
        require(m.number > self.at)
        self.at = m.number


class Counting(Protocol):
    copies: int = 1
    nodes: Cluster[Node] = cluster(2)
    network = Bag(copies="copies")

    @invariant
    def low(self) -> bool:
        return all(node.at < 3 for node in self.nodes)
"""

DEAF = """\
from counting import Node, Ping
from quorate.models.language import require, volatile


class DeafNode(Node):
    heard: bool = volatile(False)

    def on_ping(self, m: Ping) -> None:
        require(self.heard)
        self.at = m.number
"""


@pytest.fixture
def protocol(folder: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """A folder with a protocol, a sibling module that it imports, and a candidate change."""
    for name in ("counting", "limits"):
        monkeypatch.delitem(sys.modules, name, raising=False)  # Left over from an earlier test's replay.
    (folder / "our protocol").mkdir()
    for name, text in {"counting": COUNTING, "limits": "LIMIT = 2\n", "deaf": DEAF}.items():
        (folder / "our protocol" / f"{name}.py").write_text(text)
    return folder / "our protocol"


@pytest.fixture
def committed(protocol: Path, folder: Path) -> Path:
    """The protocol folder, committed to the main branch of a repository."""
    git(folder, "init", "--initial-branch", "main")
    git(folder, "add", ".")
    git(folder, "commit", "-m", "Count")
    return protocol


LAMPS = """\
from quorate.models.language import *

class Lamp(Protocol):
    is_on: bool = shared(False)

    @action
    def switch(self) -> None:
        self.is_on = not self.is_on

    @step_invariant
    def changes(self, after: "Lamp") -> bool:
        return self.is_on != after.is_on

class Chosen(Lamp):
    @initial
    def start(self, is_on: bool) -> None:
        self.is_on = is_on
"""


@pytest.mark.parametrize("options", [("--trace", "lamp.json"), ("--format", "json")])
@pytest.mark.parametrize("names", [("Lamp", "Chosen"), ("Chosen", "Lamp")])
def test_an_initial_method_may_come_or_go(quorate: Quorate, folder: Path, names, options) -> None:
    (folder / "lamps.py").write_text(LAMPS)
    result = quorate("compare", *(f"lamps.py:{name}" for name in names), "--exactly", *options)
    assert (result.exit_code, "there is no such initial state" in result.stdout) == (0, True), result.output


def test_report_shows_disabled_handler_and_added_field(quorate: Quorate, protocol: Path) -> None:
    result = quorate(
        "compare", "--exactly", "our protocol/counting.py", "--with", "our protocol/deaf.py", "--trace", "deaf.json"
    )
    assert result.exit_code == 0
    assert result.stdout.startswith("CHANGED       our protocol/counting.py --with our protocol/deaf.py compared with")
    assert "no longer taken: nodes.on_ping\n" in result.stdout
    assert re.search(r"^states  +17  +9$", result.stdout, flags=re.MULTILINE)
    assert re.search(r"^nodes.on_ping  +\d+ times  never$", result.stdout, flags=re.MULTILINE)
    assert mentions(
        result.stdout, "nodes.on_ping", 2, "1  nodes[0] step()", "2  nodes[1]", "Ping(number=1)", "- at  0 -> 1"
    )
    assert re.search(r"(?m)^ +\+ .*require\(self.heard\).*our protocol/deaf.py:9", result.stdout)
    assert mentions(result.stdout, "ignored   nodes.heard", "candidate change")


def test_saved_divergence_replays_on_both_versions(quorate: Quorate, protocol: Path) -> None:
    named = ("--with", "our protocol/deaf.py")
    quorate("compare", "--exactly", "our protocol/counting.py", *named, "--trace", "deaf.json")
    assert "fixed: step 2" in quorate("replay", "deaf.json", "--model", "our protocol/counting.py", *named).stdout
    assert mentions(quorate("replay", "deaf.json", "--model", "our protocol/counting.py").stdout, "reproduced", 2)


def test_file_is_compared_with_its_git_revision(quorate: Quorate, committed: Path, folder: Path) -> None:
    result = quorate("compare", "--exactly", "main:our protocol/counting.py")
    assert (result.exit_code, result.stdout.split()[0]) == (0, "SAME")

    (committed / "limits.py").write_text("LIMIT = 1 + 2\n")
    result = quorate("compare", "--exactly", "main:our protocol/counting.py:Counting")
    assert result.exit_code == 1
    assert "newly violated: low\n" in result.stdout
    assert re.search(r"^low  +holds  +violated after 3 steps$", result.stdout, flags=re.MULTILINE)
    assert mentions(
        result.stdout, "require(self.at < LIMIT)", "main:our protocol/counting.py:21", "self.at", 2, "LIMIT", 2
    )
    changed = subprocess.run(["git", "status", "--short"], cwd=folder, capture_output=True, text=True, check=True)
    assert changed.stdout == ' M "our protocol/limits.py"\n'


def test_violation_shared_with_the_base_is_not_new(quorate: Quorate, committed: Path) -> None:
    (committed / "limits.py").write_text("LIMIT = 1 + 2\n")
    git(committed, "commit", "-a", "-m", "Count further")
    (committed / "limits.py").write_text("LIMIT = 2 * 2 \n")
    result = quorate("compare", "--exactly", "main:our protocol/counting.py", "--quiet")
    assert result.exit_code == 0
    assert mentions(result.stdout, "CHANGED  our protocol/counting.py: ", "nodes.step\n")


def test_default_bounds_come_from_the_base(quorate: Quorate, committed: Path) -> None:
    (committed / "counting.py").write_text(COUNTING.replace("copies: int = 1", "copies: int = 2\n    more: int = 7"))
    result = json.loads(quorate("compare", "--exactly", "main:our protocol/counting.py", "--format", "json").stdout)
    assert result["base"]["parameters"] == {"nodes": 2, "copies": 1}
    assert result["candidate"]["parameters"] == {"nodes": 2, "copies": 1, "more": 7}
    assert (result["answer"], result["compared"]["ignored_defaults"]) == ("same", ["copies"])


@pytest.mark.usefixtures("no_watchdog")
def test_timeout_before_the_first_state_is_inconclusive(quorate: Quorate, protocol: Path) -> None:
    result = quorate("compare", "die-hard", "die-hard", "--time", "0.001")
    assert result.exit_code == 3
    assert result.stdout.startswith("INCONCLUSIVE  die-hard")
    assert re.search(r"(?m)^compared .* 0 steps.* 0 states", result.stdout)


@pytest.mark.parametrize(
    ("words", "expected"),
    [
        (["raft"], "CANDIDATE --with"),
        (["nowhere:counter.py"], "[unknown-revision] nowhere"),
        (["main:conter.py"], "[unknown-model] conter.py counter.py"),
        (["main:counter.py", "-p", "limt=3"], "[unknown-parameter] limt limit"),
        (["main:failing.py"], "[failed-step] main:failing.py"),
        (["main:our protocol/limits.py"], "[unknown-model] main:our protocol/limits.py"),
        (["main:our protocol/broken.py"], "main:our protocol/broken.py:1:1: error[failed-import]"),
    ],
)
def test_invalid_input_exits_with_2(quorate: Quorate, committed: Path, words: list[str], expected: str) -> None:
    (committed / "broken.py").write_text("1 // 0\n")
    git(committed, "add", ".")
    git(committed, "commit", "-m", "Break it")
    result = quorate("compare", *words)
    assert (result.exit_code, result.stdout) == (2, "")
    assert mentions(result.stderr, *expected.split())


def test_interrupt_exits_with_130(spawn: Spawn) -> None:
    process = spawn("compare", "raft", "raft", "-p", "messages=5", "--progress", "plain", "--time", "1h")
    assert process.stderr
    process.stderr.readline()
    process.send_signal(signal.SIGINT)
    process.communicate()
    assert process.returncode == 130
