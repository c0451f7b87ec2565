"""The step by which a search has first reached each state, in about one byte for each.

States are numbered in the order of their discovery. The *origin* of a state is `parent * steps + step`, where `steps`
is the most that one state can have. In a search that keeps the reference engine's order, origins only rise. So the
kernels write the gaps between them, seven bits to a byte, and set the top bit of each byte but the last of a gap.
"""

from __future__ import annotations

import io
import tempfile
from array import array
from bisect import bisect_right
from contextlib import suppress
from typing import IO, NamedTuple

from .memory import RegionAllocator

MAX_GAP_BYTES = 9

_SPOOLED_BYTES = 2**20
"""The size from which an optional trail moves to a temporary file."""


class _Segment(NamedTuple):
    """The gaps from state number `first` on. They follow the origin `before`, and are `size` bytes at `offset`."""

    first: int
    before: int
    offset: int
    size: int


class Trail:
    """The origins of the states of one search.

    Most searches pass, and must not need more memory for a trail that nobody reads. So one that is not `is_required`
    goes to a file. If that fails, the trail is no longer `is_whole`, and the search goes on without it.
    """

    def __init__(self, steps: int, memory: RegionAllocator, *, is_required: bool) -> None:
        self._steps = steps
        self._memory = memory
        self.is_required = is_required
        self.is_whole = True
        self._file: IO[bytes] = io.BytesIO()
        if not is_required:
            self._file = tempfile.SpooledTemporaryFile(_SPOOLED_BYTES)  # noqa: SIM115 (`close` ends it)
        self._size = 0
        self._initial = array("q")
        self._segments: list[_Segment] = []

    def add_initial(self, step: int) -> None:
        """Record the next initial state, given its position among the results of the initialisers."""
        self._initial.append(step)

    def add(self, first: int, before: int, gaps: bytes) -> None:
        """Record the states from number `first` on. Raises: `MemoryLimitExceeded`."""
        if not self.is_whole:
            return
        if self.is_required:
            self._memory.count(len(gaps), "log")
        try:
            self._file.seek(self._size)
            self._file.write(gaps)
            self._file.flush()
        except OSError:
            self.close()
            return
        self._segments.append(_Segment(max(first, len(self._initial)), before, self._size, len(gaps)))
        self._size += len(gaps)

    def list_steps(self, number: int) -> list[int]:
        """Return the position of each step on the path to a state. The first is that of its initial state."""
        steps = []
        while number >= len(self._initial):
            number, step = divmod(self._find_origin(number), self._steps)
            steps.append(step)
        return [self._initial[number], *reversed(steps)]

    def _find_origin(self, number: int) -> int:
        segment = self._segments[bisect_right(self._segments, number, key=lambda segment: segment.first) - 1]
        self._file.seek(segment.offset)
        origin, current, shift = segment.before, segment.first, 0
        for byte in self._file.read(segment.size):
            origin += (byte & 0x7F) << shift
            if byte & 0x80:
                shift += 7
            elif current == number:
                return origin
            else:
                current, shift = current + 1, 0
        raise AssertionError(f"the trail ends before state {number}")

    def close(self) -> None:
        """Give up the trail."""
        self.is_whole = False
        with suppress(OSError):  # it tries again to write what did not fit
            self._file.close()
