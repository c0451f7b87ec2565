"""`quorate compare` reports changes that leave the transitions and verdicts alone."""

import json

import pytest

from quorate.checker.loading.model import load
from quorate.models.raft import Raft, Server

from ..compare.pairs import changes
from ..support.commands import git

SOURCE = """\
from __future__ import annotations
from typing import Annotated
from quorate.models.language import *

LIMIT = 3

def moved(p: Model) -> bool:
    return p.count > 0

class Node(Process):
    flag: bool = durable(False)

class Model(Protocol):
    stride: int = 1
    nodes: Cluster[Node] = cluster(1)
    count: Annotated[int, Range(0, 7)] = shared(0)

    @action
    def step(self) -> None:
        assert self.count != 5
        self.count = (self.count + self.stride) % 4

    def is_small(self, number: int) -> bool:
        return number <= LIMIT

    @invariant
    @vacuous_unless(moved)
    def safe(self) -> bool:
        return self.is_small(self.count)

    @assume
    def timely(self) -> bool:
        return self.count != 6

    @constraint
    def explored(self) -> bool:
        return self.count != 7
"""


@pytest.fixture
def edit(folder):
    def write(old, new):
        assert old in SOURCE
        (folder / "base.py").write_text(SOURCE)
        (folder / "edited.py").write_text(SOURCE.replace(old, new))
        return "base.py", "edited.py"

    return write


@pytest.mark.parametrize(
    ("old", "new", "expected"),
    [
        ("self.is_small(self.count)", "True", [("property", "safe", "changed", ())]),
        ("<= LIMIT", "<= LIMIT + 1", [("property", "safe", "changed", ("is_small",))]),
        ("LIMIT = 3", "LIMIT = 9", [("property", "safe", "changed", ("is_small",))]),
        ("p.count > 0", "True", [("property", "safe", "changed", ("moved",))]),
        ("@invariant", "@lemma", [("property", "safe", "removed", ()), ("lemma", "safe", "added", ())]),
        ("!= 6", "< 6", [("assumption", "timely", "changed", ())]),
        ("!= 7", "< 6", [("constraint", "explored", "changed", ())]),
        ("!= 5", "!= 9", [("assertion", "step", "changed", ("what step records",))]),
        ("assert self.count != 5", "pass", [("assertion", "step", "removed", ())]),
        ("durable", "volatile", [("storage", "nodes.flag", "changed", ())]),
        ("number", "value", []),
        ("is_small", "is_low", []),
        ("Model", "Renamed", []),
        ("LIMIT = 3", "# comment\nLIMIT = 1 + 2", []),
    ],
)
def test_definitions_are_compared_up_to_names_and_layout(edit, old, new, expected):
    assert changes(*(load(name).model() for name in edit(old, new))) == expected


class NeverStands(Server):
    def stands(self) -> bool:
        return False


def test_process_override_changes_only_the_properties_that_call_it():
    assert changes(Raft(), Raft.with_process(NeverStands)()) == [
        ("property", "election_restriction", "changed", ("stands",))
    ]


@pytest.mark.parametrize(("old", "new"), [("count", "total"), ("LIMIT = 3", "LIMIT = 9"), ("int = 1", "int = 3")])
def test_renamed_field_weaker_property_and_new_constant_are_changes(quorate, edit, old, new):
    result = quorate("compare", *edit(old, new), "--exactly", "--format", "json")
    assert (result.exit_code, json.loads(result.stdout)["answer"]) == (0, "changed")


def test_revision_must_not_read_changed_data_from_the_working_tree(quorate, folder, edit):
    edit("LIMIT = 3", "import pathlib\nLIMIT = int(pathlib.Path('limit').read_text())")
    (folder / "limit").write_text("3")
    git(folder, "init")
    git(folder, "add", ".")
    git(folder, "commit", "-m", "Add a model")
    (folder / "limit").write_text("9")
    result = quorate("compare", "HEAD:edited.py")
    assert result.exit_code == 2
    assert "error[mixed-revisions]" in result.stderr
