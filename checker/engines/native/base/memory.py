"""Memory allocation and accounting outside the Python heap."""

from __future__ import annotations

import ctypes
import mmap
import sys
import threading
from collections import Counter
from contextlib import suppress
from dataclasses import dataclass

from ....core import LimitExceeded
from ....runtime.resources import available_memory, is_address_space_limited, memory_used
from ....runtime.stop import Stop

CELL = 8
_HUGE = 2**22


@dataclass(frozen=True)
class AllocationSizes:
    """Initial table slots and cells per block. They affect only speed and memory use."""

    slots: int = 2**16
    block: int = 2**19


SIZES = AllocationSizes()


class MemoryLimitExceeded(LimitExceeded):
    """An allocation would exceed the memory limit."""


class Region:
    """Zero-initialised 64-bit cells. Python uses `cells`; machine code uses `address`."""

    def __init__(self, size: int, *, dense: bool = True) -> None:
        self.size = size
        self._map = mmap.mmap(-1, size * CELL, flags=mmap.MAP_PRIVATE | mmap.MAP_ANONYMOUS)
        if sys.platform == "linux" and dense and size * CELL >= _HUGE:
            with suppress(OSError):  # huge pages are optional
                self._map.madvise(mmap.MADV_HUGEPAGE)
        self.address = ctypes.addressof(ctypes.c_char.from_buffer(self._map))
        self.cells = memoryview(self._map).cast("B").cast("q")

    def read(self, first: int, count: int) -> list[int]:
        """Return `count` cells starting at `first`."""
        return self.cells[first : first + count].tolist()

    def read_integer(self, first: int, count: int) -> int:
        """Return the same cells as one unsigned integer, with the first lowest."""
        return int.from_bytes(self._map[CELL * first : CELL * (first + count)], "little")

    def read_bytes(self, first: int, count: int) -> bytes:
        """Return `count` bytes starting at cell `first`."""
        return self._map[CELL * first : CELL * first + count]

    def write(self, first: int, values: list[int]) -> None:
        """Write signed or unsigned values starting at `first`."""
        for i, value in enumerate(values):
            self.cells[first + i] = signed(value)

    def discard(self, first: int, count: int) -> None:
        """Give the memory of some cells back to the system. They must start on a page, and are undefined afterwards."""
        self._map.madvise(mmap.MADV_DONTNEED, first * CELL, count * CELL)

    def close(self) -> None:
        """Unmap the region. It must not be accessed afterwards."""
        self.cells.release()
        self._map.close()


def can_reserve(size: int) -> bool:
    """Return whether the address space has room for so many cells."""
    try:
        Region(size, dense=False).close()
    except OSError:
        return False
    return True


class RegionAllocator:
    """Region allocator with a limit in bytes and accounting by purpose.

    The limit applies to the process if `whole`, else to the regions. By default, regions may use most of the available
    memory. `peak` holds the bytes per purpose at the highest total.
    """

    def __init__(self, limit: int | None, sizes: AllocationSizes = SIZES, *, whole: bool = True) -> None:
        self.sizes = sizes
        self._limit = available_memory() if limit is None else limit
        self._others = memory_used() if whole and limit is not None else 0
        self._held: Counter[str] = Counter()
        self._reserved: Counter[str] = Counter()
        self._open: dict[int, Region] = {}
        self._lock = threading.Lock()
        self.peak: Counter[str] = Counter()

    def take(self, size: int, purpose: str) -> Region:
        """Allocate `size` cells. Raises: `MemoryLimitExceeded`."""
        return self._take(size, size, purpose)

    def enlarge(self, old: Region, size: int, purpose: str) -> Region:
        """Allocate the successor of a region, which the caller must discard as it fills the new one, and then `retire`.

        Raises: `MemoryLimitExceeded`.
        """
        return self._take(size, size - old.size, purpose)

    def _take(self, size: int, more: int, purpose: str) -> Region:
        with self._lock:
            self._check(more * CELL)
            try:
                region = Region(size)
            except OSError as error:
                raise self._reached() from error
            self._open[region.address] = region
            self._note(more, purpose)
            return region

    def retire(self, old: Region) -> None:
        """Unmap a region that has been enlarged."""
        with self._lock:
            self._open.pop(old.address).close()

    def reserve(self, purpose: str, slack: int = 0, sparse: int | None = None) -> Region:
        """Reserve the largest possible region. Untouched pages use no memory. Raises: `MemoryLimitExceeded`.

        `slack` cells follow those that `use` grants. A region of at most `sparse` cells gets no huge pages.
        """
        with self._lock:
            free = max(0, self._limit - self._others - self._held.total()) // CELL
            most = size = free if sparse is None else min(free, sparse)
            while size:
                with suppress(OSError):
                    region = Region(size + slack, dense=sparse is None)
                    # If reserved pages count too, leave half for other allocations.
                    if size < most or (is_address_space_limited() and not can_reserve(size + slack)):
                        region.close()
                        region = Region(max(1, size // 2) + slack, dense=sparse is None)
                    self._open[region.address] = region
                    self._reserved[purpose] = (region.size - slack) * CELL
                    return region
                size //= 2
            raise self._reached()

    def use(self, size: int, purpose: str) -> None:
        """Account for `size` more cells of a reserved region. Raises: `MemoryLimitExceeded`."""
        with self._lock:
            self._check(size * CELL)
            if self._held[purpose] + size * CELL > self._reserved[purpose]:
                raise self._reached()
            self._note(size, purpose)

    def count(self, size: int, purpose: str) -> None:
        """Account for `size` bytes outside any region. Raises: `MemoryLimitExceeded`."""
        with self._lock:
            self._check(size)
            self._note(-(-size // CELL), purpose)

    def _note(self, size: int, purpose: str) -> None:
        self._held[purpose] += size * CELL
        if self._held.total() > self.peak.total():
            self.peak = self._held.copy()

    def _check(self, wanted: int) -> None:
        if self._others + self._held.total() + wanted > self._limit:
            raise self._reached()

    def _reached(self) -> MemoryLimitExceeded:
        return MemoryLimitExceeded(Stop.at_memory(self._limit))

    def free(self, region: Region, purpose: str) -> None:
        """Free an unused region."""
        with self._lock:
            del self._open[region.address]
            self._held[purpose] -= region.size * CELL
            region.close()

    def close(self) -> None:
        """Free all regions."""
        while self._open:
            self._open.popitem()[1].close()
        self._held.clear()


def signed(value: int) -> int:
    """Reinterpret a 64-bit word as signed."""
    return value - 2**64 if value >= 2**63 else value
