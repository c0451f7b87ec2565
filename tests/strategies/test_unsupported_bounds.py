"""Bounds are skipped only if the model cannot run there, and the other properties are still checked."""

import math
from textwrap import indent
from unittest.mock import patch

import pytest

from quorate.checker import ModelFailed
from quorate.checker.core.runs import Search, Walks
from quorate.checker.frontend import compile_model
from quorate.checker.ir import Assert, walk
from quorate.checker.parameters.size_failures import sizes_behind_assertion
from quorate.checker.strategies.bounds import remainders
from quorate.checker.strategies.perform import perform

from ..codegen.lower.harness import load
from ..fuzz.verdicts.work import counted_work
from ..tiers import thin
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


@thin(sample=10)
@pytest.mark.parametrize("run", [Search({"seats": 5}, ""), Walks({"seats": 5}, "", count=512)], ids=type)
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
    with counted_work(), patch.object(remainders, "WALKS_PER_SEARCH", 512):
        outcome = perform(query_of(model(tmp_path, **parts)()), run, math.inf)
    if violated is None:
        assert (outcome.result, outcome.invalid.startswith("skipped these bounds")) == (None, True)
    else:
        assert (outcome.result.violation.name, outcome.run) == (violated, run)


def test_machine_code_keeps_a_failing_step_where_it_succeeds(tmp_path):
    query = query_of(model(tmp_path, RAISES_SOMETIMES, space=FIVE_DUSTED)())
    result = perform(query, Search({"seats": 5}, ""), math.inf).result
    assert (result.violation.name, result.engine) == ("has_space", "native")


def outcome_at(folder, seats, **parts):
    with counted_work(), patch.object(remainders, "WALKS_PER_SEARCH", 16):
        return perform(query_of(model(folder, **parts)()), Search({"seats": seats}, ""), math.inf)


@pytest.mark.parametrize(
    "parts",
    [
        {"dust": ABOUT_SIZE},
        {"dust": "assert rank(self.id) < 3"},
        {"dust": "if len(self.peers) != 2:\n    raise ValueError('three seats')"},
        {"dust": "if self.others() == 2:\n    return\nraise ValueError('three seats')"},
        {"dust": "require(self.is_taken or (1, 2, 3)[rank(self.id)] > 0)"},
        {"dust": "for peer in self.peers:\n    require({0: 1, 1: 1, 2: 1}[rank(peer)] > 0)"},
        {"dust": "left, right = sorted(rank(peer) for peer in self.peers)\nrequire(left < right)"},
        {"dust": "for peer in self.peers:\n    require(only(p for p in self.peers if p != peer) != peer)"},
        {"dust": "require(1 // (3 - len(self.peers)) == 1)"},
        {"room": "(1, 1, 1, 1)[len(self.seats)] == 1"},
    ],
)
def test_a_failure_that_reads_only_sizes_skips_even_the_next_size(parts, tmp_path):
    outcome = outcome_at(tmp_path, 4, **parts)
    assert (outcome.result, "seats=4" in outcome.invalid, "@fits" in outcome.invalid) == (None, True, True)


@pytest.mark.parametrize(
    "dust",
    [
        "if self.is_taken and len(self.peers) > 3:\n    raise RuntimeError('unsafe')",
        "if len(self.peers) > 3:\n    if self.is_taken:\n        raise RuntimeError('unsafe')",
        "if not self.is_taken:\n    return\nif len(self.peers) < 4:\n    return\nraise RuntimeError('unsafe')",
        "require((1, 1, 1, 1, 1)[len(self.peers) + self.is_taken] == 1)",
        "require((1, 1, 1, 1, 1)[len(self.peers)] == (1, 1, 1, 1, 1)[len(self.peers) + is_thorough])",
        "if len(self.peers) > 3:\n    require(only(p for p in self.peers if self.is_taken) != self.id)",
    ],
)
def test_a_failure_that_reads_the_run_counts_at_any_larger_size(dust, tmp_path):
    with pytest.raises(ModelFailed, match="seats=5"):
        outcome_at(tmp_path, 5, dust=dust)


def test_a_smaller_cluster_excuses_a_lookup_but_no_raise(tmp_path):
    assert outcome_at(tmp_path, 1, dust="require(max(rank(p) + self.is_taken for p in self.peers) > 0)").invalid
    with pytest.raises(ModelFailed, match="alone"):
        outcome_at(tmp_path, 1, dust="if self.is_taken and not self.peers:\n    raise RuntimeError('alone')")


def test_an_assertion_on_the_rank_of_a_declared_process_counts(tmp_path):
    dust = "if self.is_taken and len(self.peers) > 2:\n    assert rank(self.id) > 0"
    assert outcome_at(tmp_path, 4, dust=dust).result.violation.name == "assertion"


COUNTER = """\
from __future__ import annotations
from typing import Annotated
from quorate.models.language import *

class Model(Protocol):
    most: int = 1
    count: Annotated[int, Range(0, "most")] = shared(0)
    left: Annotated[int, Range(0, 2)] = shared(1)

    @initial
    def start(self, count: Annotated[int, Range(0, "most")]) -> None:
        self.count = {start}

    @action
    def add(self) -> None:
        require(self.count < self.most)
        self.count += 1
        self.left = {left}

    @invariant
    def is_low(self) -> bool:
        return {claim}
"""


def counted(folder, start="0", left="1", claim="True"):
    protocol = load(folder, COUNTER.format(start=start, left=left, claim=claim)).Model()
    with counted_work(), patch.object(remainders, "WALKS_PER_SEARCH", 16):
        return perform(query_of(protocol), Search({"most": 2}, ""), math.inf)


def test_an_underflow_counts_unless_only_a_size_causes_it(tmp_path):
    with pytest.raises(ModelFailed, match="becomes -1"):
        counted(tmp_path, left="self.left - 1")
    assert "@fits" in counted(tmp_path, left="1 - self.most").invalid
    assert "becomes 3" in counted(tmp_path, left="self.left + 1").invalid


def test_a_bad_initial_state_counts_if_another_one_is_good(tmp_path):
    assert counted(tmp_path, start="count", claim="self.count < 2").result.violation.length == 0
    assert "every initial state" in counted(tmp_path, start="self.most", claim="self.count < 2").invalid
