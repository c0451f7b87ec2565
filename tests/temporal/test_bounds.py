"""A bound neither hides a loop nor looks like a stall."""

import re

import pytest

from quorate.checker import Verdict, check, check_for
from quorate.checker.strategies.temporal import beyond_bounds
from quorate.traces import verify

from ..codegen.lower.harness import load
from ..support.commands import quorate
from ..tiers import thin
from . import bounded

CUT_OFF = [
    bounded.GhostCounter(),
    bounded.RealCounter(),
    bounded.RealCounter(most=0),
    bounded.CounterInGoal(),
    bounded.Logbook(),
    bounded.Constrained(),
    bounded.Office(),
    bounded.Office(room=1),
]
CORRECT = [bounded.FairJunction(), bounded.Follower(), bounded.FairOffice(), bounded.FairOffice(room=1)]
STALLED = [bounded.Auction(), bounded.GuardedAuction(), bounded.DerivedAuction()]


def name(protocol):
    return type(protocol).__name__


def explore(protocol, engine="reference"):
    return check(protocol, exactly=True, engine=engine)


@pytest.mark.parametrize("protocol", CUT_OFF, ids=name)
def test_a_loop_that_a_bound_cuts_off_is_no_pass(protocol):
    result = explore(protocol)
    assert (result.verdict, result.temporal.suspect) == (Verdict.INCONCLUSIVE, True)


@pytest.mark.parametrize("protocol", CORRECT, ids=name)
def test_behaviours_that_leave_the_bounds_without_a_loop_give_a_warning(protocol):
    result = explore(protocol)
    assert (result.verdict, any("exceed" in warning for warning in result.warnings)) == (Verdict.HOLDS, True)


def test_behaviours_that_cannot_be_followed_are_no_pass(monkeypatch):
    monkeypatch.setattr(beyond_bounds, "MAX_NEW_STATES", 0)
    assert explore(bounded.FairOffice(room=1)).verdict is Verdict.INCONCLUSIVE


@pytest.mark.parametrize("protocol", STALLED, ids=name)
def test_a_stall_at_a_bound_is_no_violation(protocol):
    result = explore(protocol)
    assert (result.verdict, "most=" in result.temporal.undecided["wins"]) == (Verdict.INCONCLUSIVE, True)


@pytest.mark.parametrize(
    "protocol", [bounded.EndlessAuction(), bounded.AuctionPerPrice(), bounded.ResigningAuction()], ids=name
)
def test_a_lasso_that_stalls_at_a_bound_names_it(protocol):
    result = explore(protocol)
    assert (result.verdict, any("most=2" in warning for warning in result.warnings)) == (Verdict.VIOLATED, True)


def test_a_lasso_that_no_bound_explains_is_preferred():
    result = explore(bounded.AuctionWithWalkout())
    assert (result.violation.trace.moments[-1].step.name, result.warnings) == ("walk_out", ())


@thin(sample=8)
@pytest.mark.parametrize("protocol", [*CUT_OFF, *CORRECT, *STALLED, bounded.AuctionWithWalkout()], ids=name)
def test_engines_agree(protocol):
    native, reference = explore(protocol, "native"), explore(protocol)
    assert (native.verdict, native.temporal, native.warnings) == (
        reference.verdict,
        reference.temporal,
        reference.warnings,
    )


def test_automatic_bounds_do_not_pass_a_loop_that_they_cut_off():
    assert check_for(bounded.GhostCounter(), 3).verdict is Verdict.INCONCLUSIVE


SEALED = """\
from __future__ import annotations
from typing import Annotated
from quorate.models.language import *

Slot = Annotated[int, Range(0, "slots")]

class Model(Protocol):
    slots: int = 1
    is_sealed: Map[Slot, bool] = shared(every(False))
    is_used: bool = shared(False)
    fairness: Fairness = (WeakFairness("use"),)

    @action
    def seal(self) -> None:
        self.is_sealed = every(True)

    @action
    def use(self, slot: Slot) -> None:
        require(not self.is_sealed[slot])
        self.is_used = True

    @eventually
    def has_use(self) -> bool:
        return self.is_used
"""


def test_a_map_that_was_filled_enables_no_step_at_higher_bounds(tmp_path):
    result = explore(load(tmp_path, SEALED).Model())
    assert (result.verdict, [warning for warning in result.warnings if "disables" in warning]) == ("violated", [])


@pytest.mark.parametrize("protocol", [*CUT_OFF, *STALLED], ids=name)
def test_an_undecided_loop_has_a_real_run_and_the_rest_in_words(protocol):
    trace = explore(protocol).unconfirmed
    verify(trace)
    assert (trace.kind, trace.system.protocol.parameters) == ("run", protocol.parameters)
    assert re.match("the loop|the last state|the run goes on", trace.why[0].summary)


def test_a_loop_beyond_the_bounds_names_the_step_that_starves_and_needs_no_more_time():
    outcome = quorate(f"check {bounded.__name__}:RealCounter")
    assert outcome.exit_code == 3
    assert "to a loop that may violate" in outcome.stdout
    assert "only strong fairness forces a step that the loop enables and disables again: enter()" in outcome.stdout
    assert "--time" not in outcome.stdout
    assert "it starves enter, so strong fairness may rule it out" in outcome.stdout
    assert not re.search("^also", outcome.stdout, re.MULTILINE)


LAUNDRY = """
from typing import Annotated
from quorate.models.language import *

class Laundry(Protocol):
    most: int = 3
    loads: Annotated[int, Range(0, "most")] = shared(0)
    is_open: bool = shared(False)
    is_done: bool = shared(False)
    has_radio: bool = shared(False)
    fairness = (WeakFairness("wash"), {fairness}("leave"))

    @action
    def wash(self) -> None:
        require(not self.is_done)
        self.loads += 1
        self.is_open = not self.is_open

    @action
    def leave(self) -> None:
        require({can_leave})
        self.is_done = True

    @action
    def listen(self) -> None:
        self.has_radio = not self.has_radio

    @eventually
    def ends(self) -> bool:
        return self.is_done
"""


def test_a_weakly_fair_step_that_starves_needs_strong_fairness(tmp_path):
    result = check(
        load(tmp_path, LAUNDRY.format(can_leave="self.is_open", fairness="WeakFairness")).Laundry(), exactly=True
    )
    assert result.reason.endswith("it starves leave, so strong fairness may rule it out")
    assert [reason.summary for reason in result.unconfirmed.why[1:]] == [
        "only strong fairness forces a step that the loop enables and disables again: leave()",
        "no fairness forces a step that the loop enables: listen()",
    ]


def test_no_fairness_is_advised_for_a_step_that_cannot_reach_the_goal(tmp_path):
    result = check(
        load(tmp_path, LAUNDRY.format(can_leave="self.loads == 0", fairness="StrongFairness")).Laundry(), exactly=True
    )
    assert result.reason.endswith("may repeat wash forever without satisfying it, but exceeds most")
