"""Tell a process that hangs from one that is only slow, or whose machine was paused."""

from __future__ import annotations

import mmap
import time
from collections.abc import Iterator
from contextlib import contextmanager

LONGEST_LOOK = 1.0
"""The most seconds that count between two looks at a worker. After a longer gap, it probably could not run either."""


class Pulse:
    """A number in memory that a forked worker shares with its parent. The worker changes it as its search goes on."""

    def __init__(self) -> None:
        self._cell = memoryview(mmap.mmap(-1, 8)).cast("q")
        self._seen = 0
        self._looked = time.monotonic()
        self._still_seconds = 0.0

    def adopt(self) -> None:
        """Let `note_progress` in this process write to this pulse."""
        _own[:] = [self._cell]

    @contextmanager
    def watching_this_process(self) -> Iterator[None]:
        """Do the same within a block, for a signal handler that looks at it."""
        earlier = list(_own)
        self.adopt()
        try:
            yield
        finally:
            _own[:] = earlier

    def reset(self) -> None:
        """Count from now, because the worker has shown in another way that it is alive."""
        self._looked, self._still_seconds = time.monotonic(), 0.0

    def still_seconds(self) -> float:
        """Return the time for which the number has stayed the same. Call it regularly."""
        now = time.monotonic()
        self._still_seconds += min(now - self._looked, LONGEST_LOOK)
        self._looked = now
        if self._cell[0] != self._seen:
            self._seen, self._still_seconds = self._cell[0], 0.0
        return self._still_seconds


_own: list[memoryview] = []


def note_progress(count: int) -> None:
    """Show a count of the work done so far, if this process has a pulse."""
    for cell in _own:
        cell[0] = count
