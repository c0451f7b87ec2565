"""The frontier, stored as blocks of packed states."""

from __future__ import annotations

import threading
from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from typing import NamedTuple

from .cells import BATCH
from .memory import Region, RegionAllocator

_MAX_BLOCK_STATES = 2**15


@dataclass(eq=False)
class StateBlock:
    """Packed states in one thread's discovery order.

    `first` is the discovery index of the first state, if one thread appends all states. `left` counts the queued states
    not yet expanded.
    """

    region: Region
    first: int = 0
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
    """Pool of blocks of `capacity` states, which are recycled once expanded."""

    def __init__(self, memory: RegionAllocator, words: int, out: int) -> None:
        self._memory = memory
        self._free: list[StateBlock] = []
        self._lock = threading.Lock()
        # A block must hold all successors of one batch.
        self.capacity = max(min(memory.sizes.block // words, _MAX_BLOCK_STATES), BATCH * out)
        self._size = self.capacity * words

    def take(self, first: int) -> StateBlock:
        """Return an empty block that starts at discovery index `first`. Raises: `MemoryLimitExceeded`."""
        with self._lock:
            if self._free:
                return StateBlock(self._free.pop().region, first)
        return StateBlock(self._memory.take(self._size, "frontier"), first)

    def expanded(self, block: StateBlock, states: int) -> None:
        """Record that `states` states of `block` have been expanded."""
        with self._lock:
            block.left -= states
            if block.left == 0:
                self._free.append(block)
