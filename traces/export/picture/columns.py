"""Horizontal layout of a space-time diagram."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import NamedTuple

from ..canvas import CHAR_WIDTH

MARGIN = 12

TARGET_WIDTH = 1250
"""The width in pixels that a diagram keeps to, if its boxes can be narrow enough."""

MIN_CHARACTERS, COMFORTABLE_CHARACTERS, MAX_CHARACTERS = 20, 26, 36
"""The width of a box. Gutters shrink before a box gets narrower than is comfortable."""


class _Spacing(NamedTuple):
    """The distances in pixels from a box to the nearest message track, and between tracks."""

    clearance: int
    track: int

    def gutter(self, tracks: int) -> int:
        return 2 * self.clearance + self.track * (tracks - 1)


_ROOMY, _TIGHT = _Spacing(24, 13), _Spacing(15, 6)


class Columns:
    """One column per name, each with a gutter on its right that holds `tracks[index]` vertical message tracks.

    Coordinates are in pixels. A name without a column spans the full width.
    """

    def __init__(self, names: Sequence[str], indent: float, tracks: Mapping[int, int], target: float) -> None:
        self.names = tuple(names)
        for spacing in (_ROOMY, _TIGHT):
            gutters = [spacing.gutter(tracks.get(index, 1)) for index in range(len(names))]
            room = target - 2 * MARGIN - indent - sum(gutters) + spacing.clearance
            characters = int((room / len(names) - 12) / CHAR_WIDTH)
            if characters >= COMFORTABLE_CHARACTERS:
                break
        self.clearance, self._track_spacing = spacing
        self._box_width = max(MIN_CHARACTERS, min(MAX_CHARACTERS, characters)) * CHAR_WIDTH + 12
        self._edges = [MARGIN + indent]
        for gutter in gutters:
            self._edges.append(self._edges[-1] + self._box_width + gutter)
        self.width = self._edges[-1] - self.clearance
        if len(names) - 1 in tracks:
            self.width += MARGIN

    def left(self, name: str) -> float:
        """Return the left edge of a column's boxes."""
        return self._edges[self.names.index(name) if name in self.names else 0]

    def right(self, name: str) -> float:
        """Return the right edge of a column's boxes."""
        return self.left(name if name in self.names else self.names[-1]) + self._box_width

    def characters(self, name: str) -> int:
        """Return the number of characters that fit on one line of a box."""
        return int((self.right(name) - self.left(name) - 12) / CHAR_WIDTH + 0.01)

    def middle(self, name: str) -> float:
        """Return the x coordinate of a lifeline."""
        return (self.left(name) + self.right(name)) / 2

    def locate_track(self, gutter: int, track: int) -> float:
        """Return the x coordinate of a message track."""
        return self.right(self.names[gutter]) + self.clearance + track * self._track_spacing
