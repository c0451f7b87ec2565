"""Changes that hide behind code which looks the same: declarations, scopes, and edits made under cover of others."""

import pytest

from ..compare.pairs import changed_steps, edited, review, weakenings, weaker
from ..support.edited_models import models
from .relay import (
    ADD,
    GUARD,
    LATE,
    PONG,
    SYNC,
    compare,
    with_field,
)


@pytest.mark.parametrize(
    ("changes", "expected"),
    [
        (
            ("@message\nclass Pong", "@message(signed=True)\nclass Pong"),
            "Pong is now signed, so it can no longer be forged",
        ),
        ((GUARD, ""), None),
    ],
)
def test_a_message_that_can_no_longer_be_forged_is_a_weakening(tmp_path, changes, expected):
    setting = (
        "Crash(times=1)",
        "Byzantine(at_most=1)",
        "Bag(copies=2)",
        "MessageSet()",
        PONG,
        "        self.broadcast(Pong())\n",
    )
    assert weakenings(*compare(tmp_path, changes, setting)) == ([expected] if expected else [])


def test_a_message_that_is_no_longer_signed_is_a_weakening_if_it_is_heard(tmp_path):
    setting = "@message\nclass Pong", "@message(signed=True)\nclass Pong", "Bag(copies=2)", "MessageSet()"
    setting += GUARD, f"{GUARD}        require(len(heard(self, Pong())) > 0)\n", SYNC, ""
    assert weaker(*compare(tmp_path, ("@message(signed=True)", "@message"), setting)) == [
        "Pong is no longer signed, so a process hears only what was sent to it"
    ]


@pytest.mark.parametrize(
    ("kind", "narrower"), [("bool | None", "bool"), ("Annotated[int, Range(0, 1)]", "Annotated[int, Range(1, 1)]")]
)
def test_a_narrower_message_counts_if_it_can_be_forged(tmp_path, kind, narrower):
    value = "True" if "bool" in kind else "1"
    setting = "class Pong:\n    pass", f"class Pong:\n    flag: {kind}", "Pong()", f"Pong({value})", SYNC, ""
    assert weakenings(*compare(tmp_path, (kind, narrower), setting)) == []
    forged = *setting, "Crash(times=1)", "Byzantine(at_most=1)", "Bag(copies=2)", "MessageSet()"
    (found,) = weaker(*compare(tmp_path, (kind, narrower), forged))
    assert "of Pong.flag" in found


NO_LATE = "node.count != 99 for node in self.nodes)"


@pytest.mark.parametrize(
    ("setting", "count"),
    [
        ((NO_LATE, f"{NO_LATE} and all(each.sender != each.to for each in self.sent(Pong))"), 0),
        ((NO_LATE, f"{NO_LATE} and len(self.sent(Pong)) < 9"), 1),
        (
            (
                "    is_late: bool",
                "    seen: frozenset[Pong] = durable(frozenset())\n    is_late: bool",
                LATE,
                "        self.seen |= {m}\n",
            ),
            1,
        ),
        (("copies=2", "copies=2, capacity=3"), 1),
    ],
    ids=["quantified", "counted", "in a set", "merged"],
)
def test_a_new_field_of_a_message_counts_where_equal_messages_matter(tmp_path, setting, count):
    changes = "class Pong:\n    pass", "class Pong:\n    flag: bool", "Pong()", "Pong(self.is_late)"
    expected = count * ["changed the step nodes.on_ping"]
    if "len(" in setting[1]:
        expected.insert(0, "changed the fields of Pong, which the property is_safe compares as a whole")
    assert weakenings(*compare(tmp_path, changes, setting)) == expected


def test_a_new_field_may_tell_two_copies_apart(tmp_path):
    twice = "        self.send(sender, Pong(True))\n        self.send(sender, Pong(False))\n"
    changes = "class Pong:\n    pass", "class Pong:\n    is_first: bool", PONG + PONG, twice
    assert weakenings(*compare(tmp_path, changes, (PONG, PONG + PONG))) == []


@pytest.mark.parametrize(
    ("old", "new", "claim", "count"),
    [
        ("Fifo(capacity=2)", "Bag(capacity=2)", "", 1),
        ("Fifo(capacity=2)", "Bag(copies=1)", "", 1),
        ("Fifo(capacity=2)", "Bag()", "", 0),
        ("Bag()", "MessageSet()", "", 0),
        ("Bag()", "MessageSet()", " and len(self.under_way(Pong)) < 9", 1),
    ],
)
def test_another_kind_of_network_must_have_the_runs_of_the_base(tmp_path, old, new, claim, count):
    found = weaker(*compare(tmp_path, (old, new), ("Bag(copies=2)", old, NO_LATE, NO_LATE + claim)))
    assert [text.partition(" from")[0] for text in found] == count * ["changed the network"]


def test_a_loop_assigns_its_variable(tmp_path):
    loop = "        for each in range(2):\n            self.cached = 0\n"
    pair = compare(tmp_path, ("for each in", "for by in"), (ADD, loop + ADD))
    assert changed_steps(*pair) == ["changed the step nodes.tick"]


def test_an_assertion_that_only_a_return_bypasses_is_no_change_of_the_protocol(tmp_path):
    setting = PONG, f"{PONG}        assert m.count != 2\n        self.count = self.count\n"
    pair = compare(
        tmp_path, ("        assert", "        if m.count == 2:\n            return\n        assert"), setting
    )
    assert weaker(*pair) == ["changed what the step nodes.on_ping asserts or records"]


def test_a_sync_point_does_not_go_under_cover_of_another_edit(tmp_path):
    pair = compare(tmp_path, (LATE + SYNC, "        self.is_late = False\n"), (LATE, LATE + SYNC))
    (found,) = review(*pair).weakenings
    assert not found.is_step
    assert "it has 1 sync point instead of 2" in found.summary


def test_an_entry_covers_the_declarations_of_new_fields(tmp_path):
    guard = GUARD, f"{GUARD}        require(self.is_on)\n"
    first, second = (
        review(*compare(tmp_path, (*with_field(f"is_on: bool = durable({value})"), *guard))).weakenings[0]
        for value in (True, False)
    )
    assert first.text == second.text
    assert first.content != second.content


OTHERS = (
    "class Model",
    "class Other(Process):\n    pass\n\nclass Model",
    "    top: int",
    "    others: Cluster[Other] = cluster(1)\n    top: int",
)


def test_a_removed_cluster_is_a_weakening(tmp_path):
    assert weaker(*reversed(compare(tmp_path, OTHERS))) == ["removed the cluster others"]


def test_a_new_cluster_can_change_what_a_property_ranges_over(tmp_path):
    setting = NO_LATE, f"{NO_LATE} or len(self.domain(Process)) > 2"
    assert weaker(*compare(tmp_path, OTHERS, setting)) == ["changed property is_safe"]


QUORUM = """\
from __future__ import annotations
from typing import Annotated
from quorate.models.language import *

class Model(Protocol):
    need: int = 2
    count: Annotated[int, Range(0, "need")] = shared(0)
    is_decided: bool = shared(False)

    @action
    def vote(self) -> None:
        require(self.count < self.need)
        self.count += 1
        self.is_decided = DECIDED

    @invariant
    def is_safe(self) -> bool:
        return self.count > 0 or not self.is_decided
"""


@pytest.mark.parametrize(("decided", "count"), [("self.count == self.need", 1), ("True", 0)])
def test_a_higher_bound_covers_a_lower_one_only_if_it_just_prunes(tmp_path, decided, count):
    base = edited(QUORUM, "DECIDED", decided)
    assert len(weakenings(*models(tmp_path, base, edited(base, "int = 2", "int = 3")), is_exact=True)) == count


LEVELS = """\
from __future__ import annotations
from enum import IntEnum
from quorate.models.language import *

class Level(IntEnum):
    LOW = 0
    MID = 1
    HIGH = 2

class Model(Protocol):
    level: Level = shared(Level.LOW)
    is_done: bool = shared(False)

    @action
    def choose(self, level: Level, votes: Map[Level, bool]) -> None:
        require(len(votes) == 3)
        self.level = level

    @action
    def finish(self) -> None:
        require(self.level > Level.MID)
        self.is_done = True

    @invariant
    def is_safe(self) -> bool:
        return self.level >= Level.LOW
"""


@pytest.mark.parametrize(
    ("old", "new", "expected"),
    [
        ("MID = 1", "MID = 3", "changed Level.MID from 1 to 3"),
        ("    HIGH = 2\n", "    HIGH = 2\n    TOP = 3\n", "raised the number of keys of votes in choose from 3 to 4"),
    ],
)
def test_an_enum_can_change_what_the_same_code_means(tmp_path, old, new, expected):
    assert expected in weaker(*models(tmp_path, LEVELS, edited(LEVELS, old, new)))


def test_the_entry_for_an_initial_state_has_its_shared_fields(tmp_path):
    first, second = (
        review(*models(tmp_path, LEVELS, edited(LEVELS, "shared(Level.LOW)", f"shared(Level.{name})"))).weakenings[0]
        for name in ("MID", "HIGH")
    )
    assert (first.text, first.is_step) == (second.text, False)
    assert first.content != second.content
