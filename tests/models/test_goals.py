"""Every goal is reachable in its recorded number of steps."""

from __future__ import annotations

import pytest

from .goals import GOALS, steps_to


@pytest.mark.slow
@pytest.mark.parametrize("name", GOALS)
def test_goal_is_reached_at_the_recorded_depth(name: str) -> None:
    assert steps_to(GOALS[name].protocol) == GOALS[name].length
