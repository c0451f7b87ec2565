"""Small amounts of work for checks of external nodes, and a record of the programs that they start."""

import os

import pytest

from quorate.checker.nodes import program
from quorate.checker.strategies.external import check, jobs


@pytest.fixture(autouse=True)
def few_walks(monkeypatch):
    monkeypatch.setattr(check, "WALK_STEPS", 300)
    monkeypatch.setattr(check, "ROUND_STEPS", 2000)
    monkeypatch.setattr(check, "STRAIGHT_STEPS", 200)
    monkeypatch.setattr(check, "BLACK_BOX_STEPS", 1200)
    monkeypatch.setattr(check, "AUDIT_STEPS", 100)
    monkeypatch.setattr(check, "OPTIONAL_STATES", 300)
    monkeypatch.setattr(jobs, "MERGE_AUDITS", 200)


@pytest.fixture(autouse=True)
def no_program_is_left(monkeypatch):
    """Fail if a program that this process started is still there after the test."""
    started, spawn = [], program.SpawnedWorker

    def record(*arguments, **options):
        started.append(spawn(*arguments, **options))
        return started[-1]

    monkeypatch.setattr(program, "SpawnedWorker", record)
    yield
    assert [each.pid for each in started if each.process.returncode is None] == []


def is_running(pid):
    try:
        os.kill(pid, 0)
        with open(f"/proc/{pid}/stat") as status:
            return status.read().rpartition(")")[2].split()[0] != "Z"
    except ProcessLookupError:
        return False
    except FileNotFoundError:
        return not os.path.isdir("/proc")


BOOTSTRAPS = [
    ("self.term = 0", "self.term = 1"),
    ("self.log: list[Json] = []", 'self.log = [{"term": 1, "value": "members"}] * 2'),
    ("self.commit = 0", "self.commit = 2"),
    ("[0] * self.size", "[2] * self.size"),
]
"""Edits of the Python node that make it start with two committed entries."""
