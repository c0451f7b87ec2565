"""A pass warns about a line that never runs and a property that cannot fail, but not about an error flag."""

from textwrap import dedent, indent

import pytest

from quorate.checker import check
from quorate.models.language.diagnostics import Code, select_warnings

from ..codegen.lower.harness import load
from ..tiers import thin

MODEL = """\
from __future__ import annotations
from typing import Annotated, Literal
from quorate.models.language import *

Count = Annotated[int, Range(0, "top")]

@record
class Seat:
    count: Count
    is_taken: bool

@message
class Note:
    is_good: bool

class Node(Process):
    is_eager: bool = parameter("is_eager")
    count: Count = durable(0)
    rank: Annotated[int, Range(0, 3)] = durable(0)
    chief: Ref[Node] | None = durable(None)
    seat: Seat = durable(Seat(0, False))
    is_bad: bool = durable(False)
    error: Literal["none", "early", "late"] = ghost("none")

    @action
    def start(self, other: Ref[Node]) -> None:
        require(self.count == 0 and other != self.id)
        self.count, self.rank, self.chief, self.seat = 1, 1, other, Seat(1, False)

    @action
    def act(self) -> None:
        require(self.count == 1)
        self.count = 2
{body}

    @receive
    def on_note(self, m: Note) -> None:
        pass

    def is_ready(self) -> bool:
        return self.rank == {ready}

class Model(Protocol):
    nodes: Cluster[Node] = cluster(2)
    top: int = 2
    is_eager: bool = False
    network = MessageSet()

    @invariant
    def is_safe(self) -> bool:
        return {test}
"""

RANKED = "all(n.count == 2 for n in self.nodes if n.rank == 2)"

EVENTS = {
    "a number": ("if self.is_ready():\n    self.rank = 2", RANKED),
    "an early return": ("if not self.is_ready():\n    return\nself.rank = 2", RANKED),
    "a match": ("match self.is_ready():\n    case True:\n        self.rank = 2", RANKED),
    "a loop": ("for _ in range(int(self.is_ready())):\n    self.rank = 2", RANKED),
    "its own id": (
        "if self.is_ready():\n    self.chief = self.id",
        "all(n.count == 2 for n in self.nodes if n.chief == n.id)",
    ),
    "a flag in a record": (
        "if self.is_ready():\n    self.seat = Seat(2, True)",
        "all(n.count == 2 for n in self.nodes if n.seat.is_taken)",
    ),
    "a message": (
        "if self.is_ready():\n    self.broadcast(Note(True))",
        "all(self.nodes[s.sender].count == 2 for s in self.sent(Note))",
    ),
    "half of an and": (
        "if self.is_ready():\n    self.rank = 2",
        f"all(n.count >= n.rank for n in self.nodes) and {RANKED}",
    ),
    "an assertion": ("if self.is_ready():\n    assert self.count == 2", "all(n.count >= n.rank for n in self.nodes)"),
}

ERRORS = {
    "a flag": ("self.is_bad = True", "not any(n.is_bad for n in self.nodes)"),
    "a flag under a condition": ("self.is_bad = True", "not any(n.is_bad for n in self.nodes if n.count > 0)"),
    "a flag of a process that is up": ("self.is_bad = True", "not any(n.is_bad for n in self.nodes if not is_down(n))"),
    "one kind of error": ('self.error = "late"', 'all(n.error != "late" for n in self.nodes)'),
    "a number": ("self.rank = 3", "all(n.rank != 3 for n in self.nodes)"),
    "with other changes": (
        "self.is_bad = True\n    self.rank = 0",
        "all(n.rank < 2 and not n.is_bad for n in self.nodes)",
    ),
    "a message": ("self.broadcast(Note(True))", "len(self.sent(Note)) == 0"),
    "a value in a message": ("self.broadcast(Note(False))", "all(s.message.is_good for s in self.sent(Note))"),
    "a failure": ("self.rank = 0\n    assert False", "all(n.count >= n.rank for n in self.nodes)"),
}


def warnings_of(folder, body, test, *, ready, engine="reference"):
    source = MODEL.format(body=indent(dedent(body), " " * 8), test=test, ready=1 if ready else 3)
    result = check(load(folder, source).Model(), exactly=True, engine=engine)
    assert result, source
    return select_warnings(result.warnings, Code.VACUOUS_PROPERTY, Code.UNTAKEN_LINE)


@pytest.mark.parametrize(("body", "test"), EVENTS.values(), ids=EVENTS)
def test_only_a_line_that_never_runs_gets_a_warning(tmp_path, body, test):
    assert warnings_of(tmp_path, body, test, ready=True) == []
    (warning,) = warnings_of(tmp_path, body, test, ready=False)
    assert "no run got to" in warning
    assert body.split("\n")[-1].strip() in warning
    assert "# pragma: no cover" in warning


def test_machine_code_gives_the_same_answers(tmp_path):
    assert warnings_of(tmp_path, *EVENTS["a number"], ready=True, engine="native") == []
    (warning,) = warnings_of(tmp_path, *EVENTS["a number"], ready=False, engine="native")
    assert warning.startswith("no run got to `self.rank = 2`")


@pytest.mark.parametrize(
    ("dead", "live", "is_vacuous"),
    [
        ("self.is_bad = True", "pass", True),
        ("self.is_bad = True", "self.is_bad = self.count == 2", False),
        ("self.rank = 2\n    self.is_bad = True", "pass", True),
        ("self.rank = 2", "pass", False),
    ],
)
def test_a_property_is_called_vacuous_only_if_no_line_that_ran_writes_the_field(tmp_path, dead, live, is_vacuous):
    test = "all(n.count == 2 for n in self.nodes if n.is_bad or n.rank == 2)"
    warnings = warnings_of(tmp_path, f"if self.is_ready():\n    {dead}\nelse:\n    {live}", test, ready=False)
    (warning,) = select_warnings(warnings, Code.UNTAKEN_LINE)
    assert (warning.subject, "may be vacuous" in warning) == ("is_safe", is_vacuous)


@pytest.mark.parametrize(("body", "test"), ERRORS.values(), ids=ERRORS)
def test_an_error_that_never_occurs_gets_no_warning(tmp_path, body, test):
    assert warnings_of(tmp_path, f"if self.is_ready():\n    {body}", test, ready=False) == []


@pytest.mark.parametrize(
    "body",
    [
        "if self.is_ready():  # pragma: no cover\n    self.rank = 2",
        "if self.is_ready():\n    self.rank = 2  # pragma: no cover",
        "if not self.is_ready():\n    self.count = 2\nelse:  # pragma: no cover\n    self.rank = 2",
        "if self.is_eager and self.count > 0:\n    self.rank = 2",
        "if not self.is_eager:\n    return\nself.rank = 2",
    ],
)
def test_a_line_that_is_marked_or_turned_off_gets_no_warning(tmp_path, body):
    assert warnings_of(tmp_path, body, RANKED, ready=False) == []


def test_a_mark_covers_only_its_own_branch(tmp_path):
    body = "if not self.is_ready():  # pragma: no cover\n    self.count = 2\nelse:\n    self.rank = 2"
    assert len(warnings_of(tmp_path, body, RANKED, ready=False)) == 1


def test_a_warning_about_what_may_be_an_error_flag_says_so(tmp_path):
    test = "all(n.count == 2 for n in self.nodes if n.is_bad)"
    (warning,) = warnings_of(tmp_path, "if self.is_ready():\n    self.is_bad = True", test, ready=False)
    assert "may be a false alarm" in warning
    assert "@vacuous_unless" in warning


@thin("True-*", sample=3)
@pytest.mark.parametrize(
    ("test", "can_fail"),
    [
        ("True", False),
        ("all(a.id == a.id for a in self.nodes for b in self.nodes if a.rank == b.rank)", False),
        ("all(n.rank <= 3 for n in self.nodes)", False),
        ("all(s.message.is_good or not s.message.is_good for s in self.sent(Note))", False),
        ("all(n.count <= 2 for n in self.nodes)", True),  # only at higher bounds
        ("all(n.count < 20 for n in self.nodes)", True),
        ("sum(n.is_bad for n in self.nodes) <= 5", True),
        (
            "not all(n.seat == Seat(2, True) and n.rank == 3 and n.count == 0 and n.chief == n.id for n in self.nodes)",
            True,
        ),
    ],
)
def test_only_a_property_that_cannot_fail_is_reported_as_such(tmp_path, test, can_fail):
    warnings = warnings_of(tmp_path, "pass", test, ready=True)
    assert any("cannot fail in any state" in warning for warning in warnings) is not can_fail
