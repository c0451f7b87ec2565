"""States whose recovery the searches cannot decide: their work, their trace, and the other states."""

from __future__ import annotations

from typing import Annotated

import pytest

from quorate.checker import check, check_for
from quorate.checker.runtime.meter import measuring
from quorate.checker.strategies.recovery import runs, schedule
from quorate.checker.strategies.recovery.runs import GoalRunner
from quorate.models.language import AtMost, Protocol, Range, action, recovery_goal, require, shared

from ..tiers import thin

Digit = Annotated[int, Range(0, 9)]


class Maze(Protocol):
    """One step leads into a maze without an exit, which has far too many states with a higher `width`."""

    width: int = 2
    is_lost: bool = shared(False)
    path: Annotated[list[Digit], AtMost("width")] = shared([])
    floor: Digit = shared(0)

    @action
    def get_lost(self) -> None:
        require(self.floor == 0)
        self.is_lost = True

    @action
    def wander(self, door: Digit) -> None:
        require(self.is_lost)
        self.path.append(door)

    @recovery_goal()
    def is_home(self) -> bool:
        return not self.is_lost and self.floor < 9


class MazeAndPit(Maze):
    """A breadth-first search meets all of the maze before the pit."""

    @action
    def descend(self) -> None:
        require(not self.is_lost and self.floor < 9)
        self.floor += 1


class TwoGoals(MazeAndPit):
    def is_home(self) -> bool:
        return not self.is_lost

    @recovery_goal(when=lambda protocol: not protocol.is_lost)
    def is_upstairs(self) -> bool:
        return self.floor < 9


class Tower(Maze):
    """Its maze is small enough for the repetition of a run."""

    def wander(self, door: Digit) -> None:
        require(door < 3)
        super().wander(door)


@pytest.fixture(autouse=True)
def little_work(monkeypatch):
    monkeypatch.setattr(runs, "QUICK_SECONDS", 0.1)
    monkeypatch.setattr(runs, "THOROUGH_SECONDS", 0.4)
    monkeypatch.setattr(runs, "FIXED_BOUNDS_SECONDS", 0.4)
    monkeypatch.setattr(schedule, "WALKS", schedule.WALKS[:1])
    monkeypatch.setattr("quorate.checker.strategies.recovery.undecided.LEAST_SECONDS", 0.005)


def recover(model, **options):
    return check(model(), recovery=True, exactly=True, engine="reference", **options)


def test_a_suspect_is_shown_and_all_its_work_is_counted():
    with measuring() as cost:
        result = recover(Maze)
    assert (result.verdict, result.unconfirmed.length) == ("inconclusive", 1)
    assert "-p width=1 --recovery" in result.reason
    assert 0.5 < cost.seconds < 2


@pytest.mark.slow
def test_a_default_check_shows_it_too():
    result = check_for(Maze())
    assert (result.verdict, result.unconfirmed.moments[1].step.name) == ("inconclusive", "get_lost")


@thin("fixed")
@pytest.mark.parametrize("bounds", ["fixed", "automatic"])
def test_suspects_do_not_crowd_out_a_state_that_can_be_decided(bounds):
    result = recover(MazeAndPit) if bounds == "fixed" else check_for(MazeAndPit())
    assert (result.verdict, result.violation.length, result.violation.shortest) == ("violated", 9, False)


def test_an_undecided_goal_does_not_hide_the_next_one():
    assert recover(TwoGoals).violation.name == "is_upstairs"


def test_the_repetition_decides_what_the_first_run_could_not(monkeypatch):
    monkeypatch.setattr(runs, "QUICK_SECONDS", 0.005)
    monkeypatch.setattr(runs, "FIXED_BOUNDS_SECONDS", 100.0)
    monkeypatch.setattr("quorate.checker.strategies.traces.shrinking.ALLOWANCE_SECONDS", 0.1)
    monkeypatch.setattr("quorate.checker.strategies.recovery.undecided.LEAST_SECONDS", 0.0)
    result = check(Tower(width=1), recovery=True, exactly=True)
    assert (result.verdict, result.violation.length, result.violation.shortest) == ("violated", 1, True)


def test_an_interrupted_repetition_keeps_the_suspect(monkeypatch):
    perform = GoalRunner.perform

    def perform_once(runner, run):
        if run.earlier_work:
            raise KeyboardInterrupt
        return perform(runner, run)

    monkeypatch.setattr(GoalRunner, "perform", perform_once)
    result = recover(Maze)
    assert (result.verdict, result.interrupted, result.unconfirmed.length) == ("inconclusive", True, 1)
