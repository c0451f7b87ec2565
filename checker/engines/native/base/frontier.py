"""The frontier, stored as blocks of packed states."""

from __future__ import annotations

import threading
from bisect import bisect_right
from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from typing import NamedTuple

from .cells import BATCH
from .memory import Region, RegionAllocator

_MAX_BLOCK_STATES = 2**15


@dataclass(eq=False)
class StateBlock:
    """Packed states in one thread's discovery order.

    `first` is the discovery index of the first state, if parents are recorded. `left` counts the queued states not yet
    expanded.
    """

    region: Region
    first: int = 0
    filled: int = 0
    left: int = 0


class WorkItem(NamedTuple):
    """A range of states to expand in a block."""

    block: StateBlock
    start: int
    end: int

    @property
    def states(self) -> int:
        """Number of states."""
        return self.end - self.start


def pieces(spans: Iterable[WorkItem], most: int) -> Iterator[WorkItem]:
    """Split work items into pieces of at most `most` states, preserving order."""
    for span in spans:
        for start in range(span.start, span.end, most):
            yield WorkItem(span.block, start, min(start + most, span.end))


class Frontier:
    """Pool of blocks of `capacity` states, which are recycled once expanded.

    With `logged`, blocks are retained, and store each state's parent index (-1 if initial) from offset `trail`.
    """

    def __init__(self, memory: RegionAllocator, words: int, out: int, *, logged: bool) -> None:
        self._memory = memory
        self._words = words
        self._free: list[StateBlock] = []
        self._kept: list[StateBlock] = []
        self._lock = threading.Lock()
        self._logged = logged
        # A block must hold all successors of one batch.
        self.capacity = max(min(memory.sizes.block // (words + logged), _MAX_BLOCK_STATES), BATCH * out)
        self.trail = self.capacity * words if logged else 0
        self._size = self.capacity * (words + logged)

    def take(self, first: int) -> StateBlock:
        """Return an empty block that starts at discovery index `first`. Raises: `MemoryLimitExceeded`."""
        with self._lock:
            if self._free:
                return self._free.pop()
        block = StateBlock(self._memory.take(self._size, "log" if self._logged else "frontier"), first)
        if self._logged:
            self._kept.append(block)
        return block

    def expanded(self, block: StateBlock, states: int) -> None:
        """Record that `states` states of `block` have been expanded."""
        with self._lock:
            block.left -= states
            if block.left == 0 and not self._logged:
                block.filled = 0
                self._free.append(block)

    def path(self, block: StateBlock, index: int) -> list[list[int]]:
        """Return the packed path to a state, or only the state if parents are not recorded."""
        states = [self._state(block, index)]
        while self._logged and (number := block.region.cells[self.trail + index]) >= 0:
            block = self._kept[bisect_right(self._kept, number, key=lambda b: b.first) - 1]
            index = number - block.first
            states.append(self._state(block, index))
        return states[::-1]

    def _state(self, block: StateBlock, index: int) -> list[int]:
        return block.region.read(index * self._words, self._words)
