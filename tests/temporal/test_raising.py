"""Automatic bounds report the highest bounds at which a temporal property holds, and a failure above them."""

from typing import Annotated

from quorate.checker import check_for
from quorate.models.language import Protocol, Range, WeakFairness, action, eventually, require, shared


class Climbs(Protocol):
    top: int = 1
    level: Annotated[int, Range(0, "top")] = shared(0)
    is_done: bool = shared(False)
    fairness = (WeakFairness("climb"), WeakFairness("finish"))

    @action
    def climb(self) -> None:
        require(not self.is_done and self.level < 3)
        self.level += 1

    @action
    def finish(self) -> None:
        require(0 < self.level < 3)
        self.is_done = True

    @eventually
    def has_started(self) -> bool:
        return self.level > 0

    @eventually
    def finishes(self) -> bool:
        return self.is_done


def test_a_pass_at_higher_bounds_replaces_the_first():
    result = check_for(Climbs(), properties=["has_started"])
    assert result.verdict == "holds"
    assert result.temporal.parameters["top"] > 1


def test_passes_at_lower_bounds_do_not_hide_a_stall():
    result = check_for(Climbs(), properties=["finishes"])
    assert (result.verdict, result.parameters["top"]) == ("violated", 3)
