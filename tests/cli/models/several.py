"""Two protocols in a file."""

from __future__ import annotations

from typing import Annotated

from quorate.models.language import Protocol, Range, action, invariant, shared


class Left(Protocol):
    """Goes left."""

    at: Annotated[int, Range(0, 1)] = shared(0)

    @action
    def go(self) -> None:
        """To the left."""
        self.at = 1

    @invariant
    def near(self) -> bool:  # pragma: no cover
        """One step away at most."""
        return self.at < 2


class Right(Left):
    """Goes right."""
