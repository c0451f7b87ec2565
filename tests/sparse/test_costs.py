"""The work around a search depends on what a state holds, and not on the types."""

from random import Random
from typing import Annotated

import pytest

from quorate.checker import Verdict, check
from quorate.checker.codegen.layout.slot_estimates import estimate_slots
from quorate.checker.codegen.lower.methods import masks
from quorate.checker.engines.native.base import selfcheck
from quorate.checker.semantics import Outcome, System, lazy_copies
from quorate.checker.strategies.vacuity.walks import WalkAllowance, list_initial_moments, take_walk
from quorate.models.language import Map, Protocol, Range, action, every, invariant, require, shared

from ..codegen.lower.harness import check_lowering
from ..programs import compile_once
from .models import Mailbox

Bit = Annotated[int, Range(0, 1)]
Pair = tuple[Annotated[int, Range(0, 19)], Annotated[int, Range(0, 19)]]


class Abandons(Protocol):
    rows: Map[Bit, set[Bit]] = shared(every(set()))
    table: dict[Bit, Bit] = shared({})

    @action
    def abandon(self) -> None:
        self.table[0] = 1
        require(False)

    @action
    def fill(self) -> None:
        self.table[1] = len(self.table) % 2


class Filters(Protocol):
    pairs: frozenset[Pair] = shared(frozenset({(1, 2), (2, 3)}))

    @invariant
    def is_chained(self) -> bool:
        return len({pair for pair in self.pairs if pair[0] in {other[1] for other in self.pairs}}) == 1


def test_only_stored_messages_are_tried():
    system = System(Mailbox())
    (first,) = list_initial_moments(system)
    states = [moment.state for moment in take_walk(system, first, Random(0))]
    assert max(len(state.shared[0].present) for state in states) >= 4
    for state in states:
        assert len(system.protocol_steps_in(state.shared)) == 2 + len(state.shared[0].present)


def test_the_estimate_leaves_room_for_every_message():
    slots = estimate_slots(compile_once(Mailbox), System(Mailbox()), {})
    assert list(slots.values()) == [12]  # a state has at most eight


def test_a_step_copies_only_what_it_reads_and_leaves_nothing_behind(monkeypatch):
    copied, copy = [], lazy_copies.LazyCopies._copy
    monkeypatch.setattr(lazy_copies.LazyCopies, "_copy", lambda self, name: copied.append(name) or copy(self, name))
    system = System(Abandons())
    (first,) = list_initial_moments(system)
    copied.clear()
    ((step, outcome),) = system.attempts(first.state)
    assert isinstance(outcome, Outcome)
    assert (step.name, dict(outcome.state.shared[1].present), copied) == ("fill", {1: 0}, ["table", "table"])


@pytest.mark.parametrize(("steps", "is_used_up"), [(20, True), (10_000, False)])
def test_a_walk_is_charged_to_its_allowance(steps, is_used_up):
    system, allowance = System(Mailbox()), WalkAllowance(steps)
    take_walk(system, list_initial_moments(system)[0], Random(0), allowance)
    assert allowance.is_used_up is is_used_up


def test_cross_checks_by_depth_end_with_their_allowance(monkeypatch):
    compared, compare = [], selfcheck._Comparison.compare
    monkeypatch.setattr(
        selfcheck._Comparison, "compare", lambda *given, **options: compared.append(1) or compare(*given, **options)
    )
    counts = []
    for allowance in (10**6, 1):
        monkeypatch.setattr(selfcheck, "_ALLOWANCE", allowance)
        monkeypatch.setattr(selfcheck, "_LEVEL_ALLOWANCE", 0)
        compared.clear()
        assert check(Mailbox(), exactly=True, engine="native", threads=1).verdict is Verdict.HOLDS
        counts.append(len(compared))
    assert counts[0] > 8
    assert counts[1] == 1


def test_a_filter_that_builds_a_set_is_not_lowered_for_each_pair_of_members(monkeypatch):
    filters, filter_each = [], masks._filter_each
    monkeypatch.setattr(masks, "_filter_each", lambda *given: filters.append(1) or filter_each(*given))
    check_lowering(Filters())
    assert 0 < len(filters) < 40
