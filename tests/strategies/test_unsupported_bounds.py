"""Bounds are skipped only if the model cannot run there, and the other properties are still checked."""

import math
from textwrap import indent

import pytest

from quorate.checker.core.runs import Search, Walks
from quorate.checker.frontend import compile_model
from quorate.checker.ir import Assert, walk
from quorate.checker.ir.size_failures import sizes_behind_assertion
from quorate.checker.strategies.perform import perform

from ..fuzz.verdicts.work import counted_work
from ..native.lowering import load
from .plans import query_of

SOURCE = """\
from __future__ import annotations
from quorate.models.language import *

class Seat(Process):
    is_taken: bool = durable(False)
    is_dusted: bool = durable(False)

    def others(self) -> int:
        return len(self.peers)

    @action
    def dust(self, is_thorough: bool) -> None:
{dust}
        self.is_dusted = True

    @action
    def take(self) -> None:
        assert {take}
        self.is_taken = True

class Model(Protocol):
    seats: Cluster[Seat] = cluster(3)

    @invariant
    def fits_the_room(self) -> bool:
        return {room}

    @invariant
    def has_space(self) -> bool:
        return {space}
"""

ABOUT_SIZE = "assert len(self.peers) == 2"
RAISES = "require((1, 1, 1)[len(self.peers)] == 1)"
RAISES_SOMETIMES = "require(is_thorough or (1, 1, 1)[len(self.peers)] == 1)"
FIVE_TAKEN, FIVE_DUSTED = (f"sum(seat.{name} for seat in self.seats) < 5" for name in ("is_taken", "is_dusted"))
AGAIN_AT_FIVE = "not self.is_taken or len(self.peers) < 4"


def model(folder, dust="pass", take="True", room="True", space="True"):
    return load(folder, SOURCE.format(dust=indent(dust, 8 * " "), take=take, room=room, space=space)).Model


@pytest.mark.parametrize(
    ("statements", "expected"),
    [
        (ABOUT_SIZE, True),
        ("assert (\n    self.others()\n    < 4\n)", True),
        ("size = len(self.peers) + 1\nassert size % 2 == 1", True),
        ("assert not self.is_quorum({self.id})", True),
        ("if len(self.members(Seat)) > 3:\n    assert False", True),
        ("assert self.is_taken or len(self.peers) == 2", False),
        ("assert is_thorough or len(self.peers) == 2", False),
        ("most = 2\nif self.is_taken:\n    most = 1\nassert len(self.peers) <= most", False),
        ("if self.is_taken:\n    assert False", False),
        ("for peer in self.peers:\n    assert peer != self.id", False),
    ],
)
def test_an_assertion_is_about_the_sizes_if_no_run_can_change_it(statements, expected, tmp_path):
    program = compile_model(model(tmp_path, statements)())
    first = min(
        (each.place for each in walk(*program.functions.values()) if isinstance(each, Assert)),
        key=lambda place: place.line,
    )
    assert sizes_behind_assertion(program, first, excuses_rank=True) == ({"seats"} if expected else set())


@pytest.mark.parametrize("run", [Search({"seats": 5}, ""), Walks({"seats": 5}, "", count=8192)], ids=type)
@pytest.mark.parametrize(
    ("parts", "violated"),
    [
        ({"take": AGAIN_AT_FIVE}, "assertion"),
        ({"dust": ABOUT_SIZE}, None),
        ({"dust": RAISES}, None),
        ({"room": "len(self.seats) == 3"}, None),
        ({"dust": ABOUT_SIZE, "space": FIVE_TAKEN}, "has_space"),
        ({"dust": ABOUT_SIZE, "take": AGAIN_AT_FIVE}, "assertion"),
        ({"dust": RAISES, "take": AGAIN_AT_FIVE}, "assertion"),
        ({"dust": RAISES_SOMETIMES, "space": FIVE_DUSTED}, "has_space"),
        ({"room": "len(self.seats) == 3", "space": FIVE_TAKEN}, "has_space"),
        ({"room": "(1, 1, 1, 1)[len(self.seats)] == 1", "space": FIVE_TAKEN}, "has_space"),
    ],
)
def test_a_size_is_skipped_only_for_what_cannot_run_there(parts, violated, run, tmp_path):
    with counted_work():
        outcome = perform(query_of(model(tmp_path, **parts)()), run, math.inf)
    if violated is None:
        assert (outcome.result, outcome.invalid.startswith("skipped these bounds")) == (None, True)
    else:
        assert (outcome.result.violation.name, outcome.run) == (violated, run)


def test_machine_code_keeps_a_failing_step_where_it_succeeds(tmp_path):
    query = query_of(model(tmp_path, RAISES_SOMETIMES, space=FIVE_DUSTED)())
    result = perform(query, Search({"seats": 5}, ""), math.inf).result
    assert (result.violation.name, result.engine) == ("has_space", "native")
