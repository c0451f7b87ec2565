"""Violations are attributed to user code, even when the last step is the library's."""

from __future__ import annotations

from dataclasses import replace
from pathlib import Path

import pytest

from quorate.checker import check
from quorate.checker.reporting.formats.attribution import locate_violation, repository_path
from quorate.traces import ASSUMED, Moment, Trace

from ..codegen.lower.harness import load
from .cases import result_of

MODELS = Path(__file__).parents[2] / "models"


def blamed(trace: Trace) -> str:
    """Return the source line of the mutant that is blamed for a trace."""
    place = locate_violation(trace)
    assert place
    assert "models/mutants/" in place.file
    return (MODELS / "mutants" / Path(place.file).name).read_text().splitlines()[place.line - 1].strip()


def trace_of(mutant: str) -> Trace:
    violation = result_of(mutant).violation
    assert violation
    return violation.trace


@pytest.mark.parametrize(
    ("mutant", "last", "line"),
    [
        # The mutant defines the last step.
        ("paxos-sets-proposes-twice", "phase2a", "def phase2a(self, b: Ballot"),
        # The last step is bundled but calls an override.
        ("election-votes-for-last", "servers.on_notification", "def beats(self"),
        # The mutant defines an earlier step.
        ("two-phase-commit-by-majority", "on_commit", "def commit(self)"),
        # The mutant changes only a field.
        ("paxos-forgets-everything", "crash", "class ForgetsEverything(Acceptor)"),
    ],
)
def test_the_line_of_the_change_is_found(mutant: str, last: str, line: str) -> None:
    assert trace_of(mutant).moments[-1].step.title == last
    assert blamed(trace_of(mutant)).startswith(line)


def test_assumed_state_is_attributed_to_the_class() -> None:
    trace = trace_of("election-votes-for-last")
    alone = replace(trace, moments=(Moment(ASSUMED, (), trace.moments[0].state),))
    assert blamed(alone) == "class VotesForLast(Server):"


def test_paths_are_relative_to_the_repository_root(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    inside = tmp_path / "protocols" / "raft"
    inside.mkdir(parents=True)
    monkeypatch.chdir(inside)
    assert repository_path("eager.py") == "eager.py"  # in no repository
    (tmp_path / ".git").mkdir()
    assert repository_path("eager.py") == "protocols/raft/eager.py"
    assert repository_path(str(tmp_path.parent / "eager.py")) == (tmp_path.parent / "eager.py").as_posix()
    assert repository_path(str(MODELS / "raft" / "core.py")) == "quorate/models/raft/core.py"


EARLY_REPLY = """
from quorate.models.language import *
@message
class Saved:
    pass
class Reader(Process):
    is_told: bool = durable(False)
    @receive
    def on_saved(self, m: Saved) -> None:
        self.is_told = True
class Writer(Process):
    is_saved: bool = durable(False)
    @action
    def save(self) -> None:
        self.is_saved = True
        self.broadcast(Saved(), to=Reader)
        sync(self)
class Model(Protocol):
    readers: Cluster[Reader] = cluster(1)
    writers: Cluster[Writer] = cluster(1)
    network = MessageSet()
    faults = (Crash(of=Writer),)
    @invariant
    def told_the_truth(self) -> bool:
        return all(writer.is_saved or not reader.is_told for reader in self.readers for writer in self.writers)
"""


def test_a_reply_before_its_sync_is_attributed_to_the_sync(tmp_path: Path) -> None:
    trace = check(load(tmp_path, EARLY_REPLY).Model(), engine="reference", exactly=True).violations[0].trace
    place = locate_violation(trace)
    assert trace.moments[-1].step.name == "on_saved"
    assert place
    assert EARLY_REPLY.splitlines()[place.line - 1].strip() == "sync(self)"
