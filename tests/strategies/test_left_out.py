"""The `left out` line calls a search too large only if one ran out of work, and omits bounds that add no state."""

from __future__ import annotations

from dataclasses import replace
from typing import Annotated

import pytest

from quorate.checker import check
from quorate.checker.core.results.omissions import list_left_out
from quorate.checker.core.runs import Log, Outcome, Search
from quorate.checker.strategies.bounds.frontier import build_scope
from quorate.models.language import Cluster, Process, Protocol, Range, action, cluster, durable, invariant, require

from .plans import bounds_of, ended

Floor = Annotated[int, Range(0, "floors")]


class Lift(Process):
    floor: Floor = durable(0)

    @action
    def rise(self) -> None:
        require(self.floor < len(self.peers))
        self.floor += 1


class Tower(Protocol):
    """With two lifts, none gets above the first floor."""

    lifts: Cluster[Lift] = cluster(2)
    floors: int = 2

    @invariant
    def is_above_ground(self) -> bool:
        return all(lift.floor >= 0 for lift in self.lifts)


class ExpressLift(Lift):
    @action
    def jump(self, floor: Floor) -> None:
        require(floor == 4)
        self.floor = floor


class ExpressTower(Tower):
    """A third floor adds no state, but a fourth does."""

    lifts: Cluster[ExpressLift] = cluster(2)


def searched(protocol):
    return Outcome(Search(protocol.parameters, "search"), check(protocol, exactly=True, engine="reference"))


def left_out(model, outcomes, **planned):
    scope = replace(build_scope(bounds_of(model())), rounds=None, planned=[model(**planned).parameters])
    return list(list_left_out(Log(outcomes), scope, is_final=False))


@pytest.mark.parametrize(
    ("model", "first", "planned", "is_covered"),
    [
        (Tower, {}, {"floors": 4}, True),
        (Tower, {"lifts": 4}, {"lifts": 4, "floors": 4}, False),
        (Tower, {}, {"lifts": 4, "floors": 4}, False),
        (ExpressTower, {}, {"floors": 4}, False),
    ],
    ids=["never pruned", "pruned", "larger cluster", "argument"],
)
def test_a_bound_is_covered_only_if_it_can_add_no_state(model, first, planned, is_covered):
    outcomes = [searched(model(**first))]
    if model is ExpressTower:
        outcomes.append(searched(model(floors=3)))
        assert outcomes[0].result.distinct_states == outcomes[1].result.distinct_states
    assert (searched(model(**planned)).result.distinct_states == outcomes[0].result.distinct_states) == is_covered
    assert (left_out(model, outcomes, **planned) == []) == is_covered


@pytest.mark.parametrize(
    ("gave_up", "cause"),
    [(4, "too large for this check"), (3, "too large for this check"), (5, "not tried in this check")],
)
def test_too_large_needs_a_search_that_ran_out_of_work_within_those_bounds(gave_up, cause):
    outcomes = [searched(Tower()), ended(Search(Tower(lifts=gave_up).parameters, "search"), exhaustive=False)]
    assert left_out(Tower, outcomes, lifts=4) == [f"exhaustive searches at lifts=4 ({cause})"]
