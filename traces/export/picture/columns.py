"""Where the column of each process is."""

from __future__ import annotations

from collections.abc import Sequence

from ...canvas import CHARACTER

MARGIN = 12
"""Pixels around everything."""

BETWEEN = 54
"""Pixels between the boxes of two columns, where one sees the arrows."""

_SCREEN = 1250
"""Pixels that all columns together take if they can."""


class Columns:
    """The columns, one for each of these names, after an `indent` of so many pixels."""

    def __init__(self, names: Sequence[str], indent: float) -> None:
        self.names = tuple(names)
        self._left = MARGIN + indent
        wanted = ((_SCREEN - indent) / len(names) - BETWEEN) / CHARACTER
        self._box = max(22, min(36, round(wanted))) * CHARACTER + 12
        self.width = self._left + MARGIN + len(names) * (self._box + BETWEEN) - BETWEEN

    def left(self, name: str) -> float:
        """The left edge of the boxes of a process, or of those of all if this is none."""
        return self._left + (self.names.index(name) * (self._box + BETWEEN) if name in self.names else 0)

    def right(self, name: str) -> float:
        """The right edge."""
        return self.left(name) + self._box if name in self.names else self.width - MARGIN

    def characters(self, name: str) -> int:
        """How many characters a line in its boxes has."""
        return int((self.right(name) - self.left(name) - 12) / CHARACTER + 0.01)

    def middle(self, name: str) -> float:
        """Where its lifeline is."""
        return (self.left(name) + self.right(name)) / 2

    def towards(self, name: str, other: str) -> float:
        """The edge of a column that looks at another one; at itself it looks on the right."""
        return self.left(name) if self.left(other) < self.left(name) else self.right(name)
