"""A counter that violates its invariant from `limit=6`."""

from __future__ import annotations

from typing import Annotated

from quorate.models.language import Protocol, Range, action, invariant, require, search_bound, shared


class Counter(Protocol):
    """A counter that can be incremented and reset."""

    limit: int = search_bound(3)
    count: Annotated[int, Range(0, "limit")] = shared(0)

    @action
    def go_up(self) -> None:
        """Increment the count."""
        self.count += 1

    @action
    def go_home(self) -> None:
        """Reset the count."""
        require(self.count > 0)
        self.count = 0

    @action
    def panic(self) -> None:
        """Never enabled."""
        require(self.count > self.limit)
        self.count = 0

    @invariant
    def small(self) -> bool:
        """The count stays below six."""
        return self.count < 6

    @invariant
    def not_seven(self) -> bool:
        """The count is never seven."""
        return self.count != 7
