"""Bounds that add no state: they are not raised step by step, and no bug behind them is lost."""

from __future__ import annotations

from typing import Annotated

import pytest

from quorate.checker import check_for
from quorate.checker.strategies.auto_bounds import higher_bounds
from quorate.checker.strategies.auto_bounds.raising import search_by_cost
from quorate.models.language import (
    AtMost,
    Cluster,
    MessageSet,
    Process,
    Protocol,
    Range,
    Symbol,
    action,
    cluster,
    durable,
    heard,
    invariant,
    message,
    require,
)

from .plans import keep_only


class Colour(Symbol, size="colours"):
    pass


class Painter(Process):
    coats: Annotated[list[Colour], AtMost("coats")] = durable([])

    @action
    def paint(self, colour: Colour) -> None:
        require(len(self.coats) == 0 or self.coats[0] == colour)
        self.coats.append(colour)


class Wall(Protocol):
    painters: Cluster[Painter] = cluster(1)
    coats: int = 2
    colours: int = 2

    @invariant
    def is_plain(self) -> bool:
        return all(colour == painter.coats[0] for painter in self.painters for colour in painter.coats)


@pytest.mark.usefixtures("no_walks")
def test_a_bound_that_adds_no_state_is_not_raised_further():
    result = check_for(Wall())
    states = [run.outcome for run in result.coverage.runs if run.parameters["coats"] == 2]
    assert (result.verdict, len(states)) == ("holds", 1)
    finished = [run for run in result.coverage.runs if run.outcome.startswith("all")]
    assert result.parameters["coats"] == max(run.parameters["coats"] for run in finished)


class Late(Process):
    is_done: bool = durable(False)

    @action
    def finish(self, step: Annotated[int, Range(0, "steps")]) -> None:
        require(step in (0, 20))
        self.is_done = True
        assert step == 0


class Plateau(Protocol):
    workers: Cluster[Late] = cluster(1)
    steps: int = 1


@pytest.mark.usefixtures("no_walks")
def test_a_range_that_has_added_no_state_is_still_tried_at_its_highest_value():
    assert check_for(Plateau()).verdict == "violated"


@message
class Cheer:
    pass


class Fan(Process):
    @action
    def cheer(self) -> None:
        self.broadcast(Cheer(), to=Band)


class Band(Process):
    is_playing: bool = durable(False)

    @action
    def play(self) -> None:
        require(len(heard(self, Cheer)) >= 5)
        self.is_playing = True

    @action
    def rest(self) -> None:
        self.is_playing = False


class Concert(Protocol):
    bands: Cluster[Band] = cluster(1)
    fans: Cluster[Fan] = cluster(2)
    network = MessageSet()

    @invariant
    def is_silent(self) -> bool:
        return not any(band.is_playing for band in self.bands)


def test_a_cluster_that_has_added_no_state_is_still_tried_with_five_processes(monkeypatch):
    keep_only(monkeypatch, lambda run: False)
    monkeypatch.setattr(higher_bounds, "search_by_cost", search_by_cost)
    result = check_for(Concert())
    assert (result.verdict, result.parameters["fans"]) == ("violated", 5)
