"""The warning for a step that was never taken names the bound that pruned it."""

from typing import Annotated

from quorate.checker import check
from quorate.models.language import Protocol, Range, action, invariant, require, shared


class Lift(Protocol):
    floors: int = 0
    floor: Annotated[int, Range(0, "floors")] = shared(0)
    is_closed: bool = shared(False)

    @action
    def close(self) -> None:
        self.is_closed = True

    @action
    def rise(self) -> None:
        require(self.is_closed)
        self.floor += 1

    @action
    def skip(self) -> None:
        require(self.floor > 0)
        self.floor += 2

    @invariant
    def above_ground(self) -> bool:  # pragma: no cover
        return self.floor >= 0


def test_only_the_enabled_step_is_attributed_to_the_bound():
    pruned, disabled = check(Lift(floors=0), engine="reference", exactly=True).warnings
    assert pruned.startswith("rise ")
    assert "floors=0" in pruned
    assert disabled == "skip was never taken"
