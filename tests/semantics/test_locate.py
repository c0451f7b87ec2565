"""A value outside its domain is blamed on a line of the model, whichever kind of step has stored it."""

from __future__ import annotations

import linecache
from typing import Annotated

import pytest

from quorate.checker import check
from quorate.checker.core import ModelFailed
from quorate.models.language import (
    Cluster,
    Crash,
    Process,
    Protocol,
    Range,
    action,
    cluster,
    durable,
    ghost,
    history,
    invariant,
    restart,
)

Bit = Annotated[int, Range(0, 1)]


class Toggle(Process):
    bit: Bit = durable(0)

    @action
    def flip(self) -> None:
        self.bit = 1 - self.bit


class Toggles(Protocol):
    toggles: Cluster[Toggle] = cluster(1)

    @invariant
    def is_natural(self) -> bool:
        return all(toggle.bit >= 0 for toggle in self.toggles)


class CountingToggle(Toggle):
    @restart
    def count_restart(self) -> None:
        self.bit += 1


class CountsRestarts(Toggles):
    toggles: Cluster[CountingToggle] = cluster(1)
    faults = (Crash(times=2),)


class CountsSteps(Toggles):
    taken: Bit = ghost(0)

    @history
    def count_step(self, before: Toggles) -> None:
        self.taken += 1


@pytest.mark.parametrize(("model", "line"), [(CountsRestarts, "@restart"), (CountsSteps, "@history")])
def test_a_value_that_no_action_assigns_is_reported_at_its_method(model, line):
    with pytest.raises(ModelFailed) as raised:
        check(model(), engine="reference", exactly=True)
    place = raised.value.place
    assert linecache.getline(place.file, place.line).strip() == line
