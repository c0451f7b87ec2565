"""A goal or a premise whose source has not changed says something else if a declaration behind it has."""

import pytest

from ..compare.pairs import edited, review, weaker
from ..support.edited_models import models

STAMPS = """\
from __future__ import annotations
from enum import Enum, IntEnum
from typing import Annotated, NamedTuple
from quorate.models.language import *

Term = Annotated[int, Range(0, 1)]

class Level(IntEnum):
    LOW = 0
    HIGH = 1

class Mode(Enum):
    SLOW = 1
    FAST = 2

class Stamp(NamedTuple):
    term: Term
    count: Term

@record
class Lease:
    term: Term

class Node(Process):
    lease: Lease | None = durable(None)
    stamp: Stamp = durable(Stamp(term=0, count=0))
    mode: Mode = durable(Mode.SLOW)
    term: Term = durable(0)
    is_renewed: bool = ghost(False)

    @action
    def take(self, lease: Lease, stamp: Stamp) -> None:
        self.is_renewed = self.lease == lease
        self.lease = lease
        self.stamp = stamp

    @timer
    @action
    def expire(self) -> None:
        self.term = 1

class Model(Protocol):
    nodes: Cluster[Node] = cluster(2)
    top: int = 1
    needed: int = derived("top")

    def pair_test(self) -> bool:
        return all(a.id == b.id or TEST for a in self.nodes for b in self.nodes)

    def of_node(self, node: Node) -> bool:
        return self.pair_test()

    def is_reset(self, node: Node, senders: object) -> bool:
        return self.pair_test()

    def always(self) -> bool:
        return True

    USE
"""

CLAIM = "\n    def claim(self) -> bool:\n        return "
GOAL = f"@recovery_goal(){CLAIM}self.pair_test()"
PRECONDITION = f"@recovery_goal(when=pair_test){CLAIM}self.always()"
TIMER_RULE = f"@recovery_goal(resets_timer=is_reset){CLAIM}self.always()"

NEW_FIELD = "class Lease:\n", "class Lease:\n    is_soft: bool\n"
EDITS = {
    "a new field": ("a.lease != b.lease", NEW_FIELD),
    "a new field behind a ghost": ("a.is_renewed", NEW_FIELD),
    "the order of fields": (
        "a.stamp <= Stamp(term=0, count=1)",
        ("    term: Term\n    count: Term", "    count: Term\n    term: Term"),
    ),
    "the number of a member": ("a.term >= Level.HIGH", ("LOW = 0\n    HIGH = 1", "LOW = -1\n    HIGH = 0")),
    "the value of a member": ("a.mode.value >= 2", ("SLOW = 1", "SLOW = 3")),
    "a derived parameter": ("a.term >= self.needed", ('derived("top")', 'derived("2 - top")')),
}


def compare(folder, use, test, changes):
    base = edited(STAMPS, "USE", use, "TEST", test)
    return models(folder, base, edited(base, *changes))


@pytest.mark.parametrize("use", [GOAL, PRECONDITION, TIMER_RULE], ids=["goal", "precondition", "timer rule"])
@pytest.mark.parametrize(("test", "changes"), EDITS.values(), ids=EDITS)
def test_a_declaration_changes_the_goal_that_depends_on_it(tmp_path, use, test, changes):
    assert weaker(*compare(tmp_path, use, test, changes))


@pytest.mark.parametrize("use", [GOAL, TIMER_RULE], ids=["goal", "timer rule"])
@pytest.mark.parametrize("changes", [changes for _, changes in EDITS.values()], ids=EDITS)
def test_a_declaration_changes_no_other_goal(tmp_path, use, changes):
    assert weaker(*compare(tmp_path, use, "a.term == b.term", changes)) == []


@pytest.mark.parametrize(
    ("use", "test", "changes"),
    [
        (GOAL, "a.lease is None or a.lease.term == 0", NEW_FIELD),
        (TIMER_RULE, "a.mode is Mode.FAST", ("SLOW = 1", "IDLE = 1\n    SLOW = 3")),
        (TIMER_RULE, "a.term >= Level.HIGH", ("HIGH = 1", "HIGH = 1\n    TOP = 2")),
    ],
    ids=["another field", "a plain enum", "a further number"],
)
def test_a_goal_may_read_a_class_that_grows(tmp_path, use, test, changes):
    found = review(*compare(tmp_path, use, test, changes))
    assert not any("goal" in text for text in (*found.remarks, *(each.text for each in found.weakenings)))


@pytest.mark.parametrize("test", ["a.lease != b.lease", "a.is_renewed"])
@pytest.mark.parametrize(
    ("use", "title"),
    [
        (f"@assume{CLAIM}self.pair_test()", "the assumption claim"),
        (f"@constraint{CLAIM}self.pair_test()", "the constraint claim"),
        ('faults = (Crash(times=1, when="of_node"),)', "the fault condition of_node"),
    ],
    ids=["assumption", "constraint", "fault condition"],
)
def test_a_new_field_changes_a_premise_that_compares_whole_records(tmp_path, use, title, test):
    expected = f"changed the fields of Lease, which {title} compares as a whole"
    assert expected in weaker(*compare(tmp_path, use, test, NEW_FIELD))
