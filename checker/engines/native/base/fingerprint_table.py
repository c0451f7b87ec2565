"""The growable fingerprint table."""

from __future__ import annotations

from contextlib import suppress

from .cells import LOAD, MASK, OCCUPIED, STOP
from .linker import NativeProgram
from .memory import MemoryLimitExceeded, Region, RegionAllocator
from .threads import ThreadPool

_QUICK_SLOTS = 2**22
"""Size up to which the table grows fourfold, if the memory allows."""
_SEGMENT = 2**17
_LOAD = 3, 4
_MAX_LOAD = 7, 8


class FingerprintTable:
    """Open-addressing hash table whose size and occupancy are stored in the shared cells.

    Threads may reserve `slack` slots in total, so growth leaves at least that many free. A slot has `width` cells.
    """

    def __init__(
        self, program: NativeProgram, memory: RegionAllocator, shared: Region, slack: int, width: int = 1
    ) -> None:
        self._program = program
        self._memory = memory
        self._shared = shared
        self._slack = slack
        self._width = width
        slots = memory.sizes.slots
        while not _fits(slots, slack):
            slots *= 2
        self.region = memory.take(slots * width, "table")
        self._allow(_LOAD)

    @property
    def _slots(self) -> int:
        return self.region.size // self._width

    def _allow(self, load: tuple[int, int]) -> None:
        slots = self._slots
        self._shared.cells[MASK] = slots - 1
        self._shared.cells[LOAD] = slots * load[0] // load[1]

    def is_full(self) -> bool:
        """Return whether fewer than `slack` slots are available."""
        cells = self._shared.cells
        return cells[OCCUPIED] + self._slack > cells[LOAD]

    def grow(self, pool: ThreadPool) -> None:
        """Grow the table while no thread is using it. Raises: `MemoryLimitExceeded`.

        A segment of the old table moves to the same offset in each part of the new one, so the new table is touched no
        faster than in proportion to the old segments that are given back. Both together never exceed the new size.
        """
        old, self.region = self.region, self._allocate_larger()
        self._allow(_LOAD)
        pool.share(range(0, old.size // self._width, _SEGMENT), lambda first: self._move(old, first))
        self._memory.retire(old)

    def _allocate_larger(self) -> Region:
        slots = self._slots * 2
        while not _fits(slots, self._shared.cells[OCCUPIED] + self._slack):
            slots *= 2
        if self._slots < _QUICK_SLOTS:
            with suppress(MemoryLimitExceeded):  # twice the size may still fit
                return self._memory.enlarge(self.region, max(slots, self._slots * 4) * self._width, "table")
        return self._memory.enlarge(self.region, slots * self._width, "table")

    def _move(self, old: Region, first: int) -> None:
        last = min(first + _SEGMENT, old.size // self._width)
        if not self._shared.cells[STOP]:  # a cancelled search no longer needs the table
            self._program.rehash(old, first, last, self.region, self._slots - 1)
        old.discard(first * self._width, (last - first) * self._width)

    def raise_load_factor(self) -> bool:
        """Raise the load factor when the table cannot grow. Return whether that frees enough slots."""
        self._allow(_MAX_LOAD)
        return not self.is_full()


def _fits(slots: int, taken: int) -> bool:
    return slots * _LOAD[0] // _LOAD[1] > taken
