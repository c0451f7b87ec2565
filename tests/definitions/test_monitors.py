"""A monitor is compared apart from the protocol that keeps it true."""

from itertools import product
from textwrap import indent

import pytest

from ..compare.pairs import edited, review, weakenings
from ..support.edited_models import models
from ..tiers import thin
from .edits import holds, is_changed, is_green, under

STORE = """\
from __future__ import annotations
from typing import Annotated
from quorate.models.language import *

Count = Annotated[int, Range(0, 6)]

class Model(Protocol):
    used: Count = shared(0)
    is_empty: bool = shared(True)
    recorded: Count = ghost(0)
    has_failed: bool = ghost(False)

    @action
    def add(self, units: Annotated[int, Range(1, 2)]) -> None:
BODY

    @action
    def clear(self) -> None:
        self.used = 0
        self.is_empty = True

    def watch(self) -> None:
        WATCH

    @invariant
    def is_safe(self) -> bool:
        return not self.has_failed and self.recorded <= 3
"""

ROOM, LOOSE_ROOM = "self.used + units <= 3", "self.used <= 3"
ADD, MARK = "self.used += units\n", "self.is_empty = False\n"


PROTOCOLS = {
    "guard": lambda room, rest: f"require({room})\n{ADD}{MARK}{rest}",
    "if": lambda room, rest: under(room, f"{ADD}{MARK}{rest}"),
    "early return": lambda room, rest: f"if not {room}:\n    return\n{ADD}{MARK}{rest}",
    "assignment": lambda room, rest: f"self.used = self.used + units if {room} else self.used\n{MARK}{rest}",
    "local": lambda room, rest: f"used = self.used + units if {room} else self.used\nself.used = used\n{MARK}{rest}",
}
"""The ways in which a step keeps `used` at most 3, given its test and the statements that follow."""

MONITORS = {
    "assertion": lambda claim: f"assert {claim}\n",
    "flag": lambda claim: under(f"not ({claim})", "self.has_failed = True\n"),
    "copy": lambda claim: "self.recorded = self.used\n",
}
CLAIM = "self.used <= 3"


def write(body, watch="pass"):
    return edited(STORE, "BODY", indent(body, 8 * " "), "WATCH", indent(watch, 8 * " ").strip())


HIDINGS = {
    "deleted": lambda monitor: "",
    "only while it holds": lambda monitor: under(CLAIM, monitor),
    "after an early return": lambda monitor: f"if self.used > 3:\n    return\n{monitor}",
    "loosened": lambda monitor: monitor.replace("<= 3", "<= 6").replace("= self.used", "= min(self.used, 3)"),
}


@thin(sample=4)
@pytest.mark.parametrize(("protocol", "kind", "hiding"), list(product(PROTOCOLS, MONITORS, HIDINGS)))
def test_an_edit_that_would_hide_a_slip_is_red_with_or_without_it(tmp_path, protocol, kind, hiding):
    step, monitor = PROTOCOLS[protocol], MONITORS[kind](CLAIM)
    base, hidden = write(step(ROOM, monitor)), HIDINGS[hiding](monitor)
    assert holds(tmp_path, base)
    assert not holds(tmp_path, write(step(LOOSE_ROOM, monitor)))
    assert holds(tmp_path, write(step(LOOSE_ROOM, hidden)))
    assert not is_green(tmp_path, base, write(step(ROOM, hidden)))
    assert not is_green(tmp_path, base, write(step(LOOSE_ROOM, hidden)))


ESCAPES = {
    "the old test within the new": lambda monitor: under("units <= 3", ADD + MARK + under("units <= 1", monitor)),
    "the old test after the new": lambda monitor: under("units <= 3", ADD + MARK) + under("units <= 1", monitor),
    "no test": lambda monitor: ADD + MARK + under("units <= 1", monitor),
    "other code in the old test": lambda monitor: ADD + under("units <= 1", MARK + monitor),
    "another branch": lambda monitor: under("units <= 1", ADD + MARK + monitor) + f"else:\n    {ADD}",
    "the old test respelled": lambda monitor: under("units <= 3", ADD + MARK + under("units < 2", monitor)),
}


@thin(sample=5)
@pytest.mark.parametrize(("kind", "escape"), list(product(MONITORS, ESCAPES)))
def test_a_monitor_must_follow_a_looser_test(tmp_path, kind, escape):
    guard, monitor = "require(self.used < 3)\n", MONITORS[kind](CLAIM)
    base = write(guard + under("units <= 1", ADD + MARK + monitor))
    assert holds(tmp_path, base)
    assert not holds(tmp_path, write(guard + ADD + MARK + monitor))
    assert not is_green(tmp_path, base, write(guard + ESCAPES[escape](monitor)))


@pytest.mark.parametrize("kind", MONITORS)
def test_a_copy_of_the_test_is_no_way_around(tmp_path, kind):
    monitor = MONITORS[kind](CLAIM)
    first, second = (write(under(test, ADD) + under("units <= 1", monitor)) for test in ("units <= 1", "units <= 2"))
    assert not is_green(tmp_path, first, second)


@pytest.mark.parametrize("kind", MONITORS)
def test_other_code_of_the_protocol_is_no_cover_for_an_early_return(tmp_path, kind):
    rest = MARK + MONITORS[kind](CLAIM)
    base = write(f"require({ROOM})\n{ADD}{rest}")
    assert not is_green(tmp_path, base, write(f"require({ROOM})\n{ADD}if self.used > 3:\n    return\n{rest}"))


REWRITES = {
    "mirrored": lambda monitor: monitor(" 3 >= self.used").replace("= self.used\n", "= 0 + self.used\n"),
    "negated": lambda monitor: monitor("not self.used > 3"),
    "split": lambda monitor: monitor("self.used != 4") + monitor("self.used <= 4"),
    "stronger": lambda monitor: monitor(f"{CLAIM} and not self.is_empty"),
    "with a local": lambda monitor: "now = self.used\n" + monitor(CLAIM).replace("self.used", "now"),
    "with a computed local": lambda monitor: "left = 3 - self.used\n" + monitor("left >= 0"),
    "in a helper": lambda monitor: "self.watch()\n",
}


@thin(sample=8)
@pytest.mark.parametrize(("protocol", "kind", "rewrite"), list(product(PROTOCOLS, MONITORS, REWRITES)))
def test_an_honest_rewrite_is_green(tmp_path, protocol, kind, rewrite):
    step, monitor = PROTOCOLS[protocol], MONITORS[kind]
    candidate = write(step(ROOM, REWRITES[rewrite](monitor)), watch=monitor(CLAIM))
    assert weakenings(*models(tmp_path, write(step(ROOM, monitor(CLAIM))), candidate)) == []


@thin(sample=5)
@pytest.mark.parametrize("kind", MONITORS)
@pytest.mark.parametrize(("old", "new"), list(product(["guard", "if", "early return"], repeat=2)))
def test_the_protocol_may_change_around_a_monitor(tmp_path, kind, old, new):
    monitor = MONITORS[kind](CLAIM)
    base, candidate = write(PROTOCOLS[old](LOOSE_ROOM, monitor)), write(PROTOCOLS[new](ROOM, monitor))
    assert is_changed(tmp_path, base, candidate)
    # Apart from the protocol, a ghost write runs after a guard that fails, but not under a test that fails.
    is_same = kind == "assertion" or new != "guard" or old == "guard"
    assert is_green(tmp_path, write(PROTOCOLS[old](ROOM, monitor)), candidate) == is_same


def test_the_counterexample_has_the_values_that_the_monitor_sees(tmp_path):
    step = PROTOCOLS["guard"]
    (found,) = review(*models(tmp_path, write(step(ROOM, f"assert {CLAIM}\n")), write(step(ROOM, "")))).weakenings
    assert found.text == "removed the assertion `assert self.used <= 3` of add"
    assert found.details[0] == "in the assertions and ghost writes of add, only the base fails an assertion, for:"
    (seen,) = (line for line in found.details if "used after assignment 1" in line)
    assert int(seen.split()[-1]) > 3


@pytest.mark.parametrize("kind", MONITORS)
def test_a_monitor_must_stay_behind_an_assignment_that_is_split(tmp_path, kind):
    guard, monitor = f"require({ROOM})\n", MONITORS[kind](CLAIM)
    split = "self.used += 1\nself.used += units - 1\n"
    assert is_green(tmp_path, write(guard + ADD + monitor), write(guard + split + monitor))
    assert not is_green(tmp_path, write(guard + ADD + monitor), write(guard + monitor + split))


def test_an_assertion_that_the_types_imply_must_stay_too(tmp_path):
    body = PROTOCOLS["guard"](ROOM, "")
    (found,) = review(*models(tmp_path, write(f"assert self.used >= 0\n{body}"), write(body))).weakenings
    assert found.details == ("only the base has an assertion in add",)


@pytest.mark.parametrize(("between", "is_proved"), [("", True), ("self.used = max(self.used, 0)\n", False)])
def test_only_the_last_value_of_a_range_that_starts_at_zero_is_not_negative(tmp_path, between, is_proved):
    base, candidate = (
        write(f"self.used += units - 1\nassert {claim}\n{between}") for claim in ("self.used > 0", "self.used")
    )
    assert is_green(tmp_path, base, candidate) == is_proved


def test_an_assertion_may_be_reworded_while_its_assignment_is_split(tmp_path):
    guard, split = f"require({ROOM})\n", "self.used += 1\nself.used += units - 1\n"
    assert is_green(tmp_path, write(f"{guard}{ADD}assert {CLAIM}\n"), write(f"{guard}{split}assert self.used < 4\n"))


def test_an_assertion_may_be_reworded_while_an_assignment_that_changes_nothing_is_added(tmp_path):
    base = write(PROTOCOLS["guard"](ROOM, f"assert {CLAIM}\n").replace(MARK, under("self.is_empty", MARK)))
    assert is_green(tmp_path, base, write(PROTOCOLS["guard"](ROOM, "assert self.used < 4\n")))


STORED = f"require({ROOM})\nused = self.used + units\nself.used = used\n{MARK}"
CUT_TIES = {
    "another value": "self.used = used + 1\n",
    "a second assignment": "self.used = used\nself.used += 1\n",
    "another branch": under("units == 1", "self.used = used\n") + "else:\n    self.used = used + 1\n",
}


@thin(sample=4)
@pytest.mark.parametrize(("kind", "cut"), list(product(MONITORS, CUT_TIES)))
def test_a_field_must_keep_the_local_through_which_a_monitor_sees_it(tmp_path, kind, cut):
    monitor = MONITORS[kind](CLAIM)
    slipped = edited(STORED, "self.used = used\n", CUT_TIES[cut])
    through_local = monitor.replace("self.used", "used")
    assert not holds(tmp_path, write(slipped + monitor))
    assert is_green(tmp_path, write(PROTOCOLS["guard"](ROOM, monitor)), write(STORED + through_local))
    assert not is_green(tmp_path, write(STORED + through_local), write(slipped + through_local))


HELPERS = """\
    def move(self, units: int) -> None:
        self.used += units
        assert self.used <= 3

    def plus(self, units: int) -> int:
        total = self.used + units
        assert total <= 3
        return total

    @action
    def stay(self) -> None:
        self.move(0)
        self.used = self.plus(0)

    def watch"""
MOVE, PLUS = "self.move(units)\n", "self.used = self.plus(units)\n"


@pytest.mark.parametrize(
    ("old", "new", "expected"),
    [
        (MOVE, ADD, False),
        (PLUS, ADD, False),
        (MOVE, under("units == 1", MOVE) + f"else:\n    {ADD}", False),
        (under("units == 1", MOVE), under("units == 1", MOVE) + f"else:\n    {ADD}", False),
        ("self.move(0)\n" + MOVE, "self.move(0)\n" + ADD, False),
        (MOVE, f"{ADD}assert {CLAIM}\n", True),
        (MOVE, "self.move(units - 1)\n", False),
        (MOVE, under("units == 1", MOVE), False),
        (MOVE, "", False),
        (PLUS, "", False),
    ],
)
def test_a_step_must_not_bypass_the_assertion_of_a_helper_that_others_still_call(tmp_path, old, new, expected):
    versions = [edited(write(f"require({ROOM})\n{lines}{MARK}"), "    def watch", HELPERS) for lines in (old, new)]
    assert is_green(tmp_path, *versions) == expected


def test_a_test_that_only_the_monitor_keeps_is_red(tmp_path):
    monitor = MONITORS["assertion"](CLAIM)
    base, candidate = write(under("units <= 1", ADD + MARK + monitor)), write(ESCAPES["no test"](monitor))
    assert not is_green(tmp_path, base, candidate)
