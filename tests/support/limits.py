"""Small models whose types name a parameter that their code reads."""

import pytest
from click.testing import CliRunner

from quorate.checker.cli import main
from quorate.checker.loading.importing import ModuleScope

from ..codegen.lower.harness import load

HEAD = """from __future__ import annotations

from typing import Annotated

from quorate.models.language import *

"""

CAR_PARK = """
class Model(Protocol):
    spaces: int = 2
    parked: Annotated[int, Range(0, "spaces")] = shared(0)
    shown: Annotated[int, Range(0, 200)] = shared(0)

    @action
    def enter(self) -> None:
        require(self.parked <= self.spaces)
        self.parked += 1

    @action
    def show(self) -> None:
        self.shown = self.parked

    @invariant
    def is_not_overfull(self) -> bool:
        return self.shown <= self.spaces
"""
"""It admits one car too many, and the invariant fails one step later."""

CORRECT = "parked <= self.spaces)", "parked < self.spaces)"
UNGUARDED = "        require(self.parked <= self.spaces)\n", ""
AS_LIMIT = "spaces: int = 2", "spaces: int = design_limit(2)"
AS_BOUND = "spaces: int = 2", "spaces: int = search_bound(2)"


def add(*lines):
    """Return the edit that puts some lines before the invariant."""
    return "    @invariant\n", "".join(f"    {line}\n" for line in (*lines, "@invariant"))


LEAVES = add("@action", "def leave(self) -> None:", "    require(self.parked > 0)", "    self.parked -= 1")
BACKLOG = add(
    'queued: Annotated[int, Range(0, "spaces")] = shared(0)',
    "@action",
    "def queue(self) -> None:",
    "    self.queued += 1",
)

CHUNKS = """
Number = Annotated[int, Range(0, 3)]

@message
class Chunk:
    number: Number

class Sender(Process):
    has_sent: bool = durable(False)

    @action
    def upload(self, size: Number) -> None:
        require(not self.has_sent)
        self.has_sent = True
        for number in range(1, size + 1):
            self.broadcast(Chunk(number), to=Receiver)

class Receiver(Process):
    last: Number = durable(0)
    stored: Number = durable(0)

    @receive
    def on_chunk(self, m: Chunk) -> None:
        self.last, self.stored = m.number, min(self.stored + 1, 2)

class Model(Protocol):
    senders: Cluster[Sender] = cluster(1)
    receivers: Cluster[Receiver] = cluster(1)
    network = Fifo(capacity=2)

    @invariant
    def stores_all(self) -> bool:
        return all(receiver.stored == receiver.last for receiver in self.receivers)
"""
"""It relies on the order of its queue, and has room for only two of three chunks."""


def edit(source, *edits):
    for old, new in edits:
        assert old in source, old
        source = source.replace(old, new)
    return HEAD + source


@pytest.fixture
def build(tmp_path):
    """Return a function that loads the `Model` of a source after some edits."""
    return lambda source, *edits: load(tmp_path, edit(source, *edits)).Model


@pytest.fixture
def quorate(tmp_path, monkeypatch):
    """Return a function that runs a command line in the test's folder."""
    monkeypatch.chdir(tmp_path)

    def run(line):
        with ModuleScope().activate():
            return CliRunner().invoke(main, line.split(), prog_name="quorate")

    return run


def names_of(result):
    return [warning.name for warning in result.warnings]


def open_names_of(result):
    """Return the names of the warnings whose runs keep a result from passing."""
    assert not result
    assert result.open_runs
    return [warning.name for warning in result.unaccepted if warning.run]
