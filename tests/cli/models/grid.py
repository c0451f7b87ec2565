"""Many thin levels, so that a test can come between them."""

from __future__ import annotations

from typing import Annotated

from quorate.models.language import Protocol, Range, action, invariant, shared


class Grid(Protocol):
    """From one corner to the other."""

    side: int = 100
    x: Annotated[int, Range(1, "side")] = shared(1)
    y: Annotated[int, Range(1, "side")] = shared(1)

    @action
    def right(self) -> None:
        """One way."""
        self.x += 1

    @action
    def up(self) -> None:
        """The other."""
        self.y += 1

    @invariant
    def inside(self) -> bool:
        """Always true."""
        return self.x + self.y > 0
