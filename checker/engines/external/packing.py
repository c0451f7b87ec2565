"""Observations as integers. Each field of each node has its own bits, so that a projection is one `&`."""

from __future__ import annotations

from collections.abc import Callable, Container, Hashable, Sequence
from operator import getitem

IS_DOWN = "is down"
"""The name of a part of every projection."""


class _Codes(dict[Hashable, int]):
    """The bits for each value of one field. It takes one more when they run out, which is 0 in all earlier codes."""

    def __init__(self, name: str, new_bit: Callable[[], int]) -> None:
        self.name = name
        self.mask = 0
        self._new_bit = new_bit
        self._last = 0

    def __missing__(self, value: Hashable) -> int:
        if self:
            if self._last == self.mask:
                self.mask |= self._new_bit()
            self._last = (self._last - self.mask) & self.mask  # the next subset
        self[value] = self._last
        return self._last


class Packing:
    """The codes of the fields of each part. They use the even bits, so a step is `before << 1 | after`.

    `on_growth` is called when earlier masks have become too narrow.
    """

    def __init__(self, names: Sequence[Sequence[str]], on_growth: Callable[[], None]) -> None:
        self._parts = [[_Codes(name, self._new_bit) for name in (IS_DOWN, *own)] for own in names]
        self._on_growth = on_growth
        self._width = 0

    def _new_bit(self) -> int:
        self._width += 2
        return 1 << self._width - 2

    def pack(self, part: int, is_down: bool, fields: Sequence[Hashable]) -> int:
        """Return the bits of one part."""
        width = self._width
        bits: int = sum(map(getitem, self._parts[part], (is_down, *fields), strict=False))
        if width != self._width:
            self._on_growth()
        return bits

    def mask(self, names: Container[str]) -> int:
        """Return the bits of these fields in all parts."""
        return sum(part.mask for own in self._parts for part in own if part.name in names or part.name == IS_DOWN)
