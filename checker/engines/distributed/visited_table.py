"""The in-memory part of a shard's visited set."""

from __future__ import annotations

import ctypes
from collections.abc import Iterator

import numpy as np

from ...codegen.interfaces.packed_steps import CodeText
from ..native.base.cells import ARENA_SIZE, ARENA_USED, CANDIDATE, HEAD, OCCUPIED, SETS, SHARED
from ..native.base.fingerprint_table import FingerprintTable
from ..native.base.linker import NativeProgram
from ..native.base.memory import CELL, AllocationSizes, MemoryLimitExceeded, Region, RegionAllocator
from ..native.base.threads import ThreadPool
from .budget import ShardBudget
from .rows import Rows, allocate_rows, call, concatenate_rows, pieces


class StateTable:
    """Concurrent table of keys, each with its maximal message sets on an unbounded network.

    With `going_to_fill`, it starts at the largest size that the budget allows. Raises: `MemoryLimitExceeded`.
    """

    def __init__(
        self,
        program: NativeProgram,
        code: CodeText,
        pool: ThreadPool,
        budget: ShardBudget,
        *,
        going_to_fill: bool = False,
    ) -> None:
        self._program, self._pool, self._piece = program, pool, budget.piece
        self._messages = code.words - code.messages_at
        self._spare = pool.threads * (budget.piece + SETS) * (1 + self._messages) if self._messages else 0
        most = 1 << (budget.table // CELL - SHARED).bit_length() - 1 if going_to_fill and not self._messages else 1
        self.memory = RegionAllocator(budget.table, AllocationSizes(slots=most), whole=False)
        self._shared = self.memory.take(SHARED, "desks")
        self._headers = np.zeros((pool.threads, HEAD), np.int64)
        width = 2 if self._messages else 1
        self._table = FingerprintTable(program, self.memory, self._shared, pool.threads * budget.piece, width)
        self._arena = self.memory.reserve("places") if self._messages else self._shared
        self._shared.cells[ARENA_USED] = bool(self._messages)  # address 0 is null

    @property
    def is_empty(self) -> bool:
        """Whether the table is empty."""
        return not self._shared.cells[OCCUPIED]

    def has_capacity(self) -> bool:
        """Return whether every thread can insert one more piece."""
        return not self._table.is_full() and self._has_space()

    def _has_space(self) -> bool:
        return self._shared.cells[ARENA_USED] + self._spare <= self._shared.cells[ARENA_SIZE]

    def ensure_capacity(self) -> bool:
        """Grow the table while no thread is using it. Return False if memory is exhausted."""
        try:
            while not self._has_space():
                self.memory.use(self._spare, "places")
                self._shared.cells[ARENA_SIZE] += self._spare
            if self._table.is_full():
                self._table.grow(self._pool)
        except MemoryLimitExceeded:
            return self._has_space() and self._table.raise_load_factor()
        return True

    def enter(self, thread: int, piece: Rows) -> Rows:
        """Insert states, which must fit, and return the new ones as candidates."""
        candidates = allocate_rows(len(piece), CANDIDATE + piece.shape[1])
        where = self._shared, self._headers[thread], self._table.region, self._arena
        return candidates[: call(self._program.absorb, *where, piece, len(piece), candidates)].copy()

    def largest(self, states: Rows) -> Rows:
        """Return the states that are not strictly subsumed, as candidates. No thread may be inserting."""
        candidates = allocate_rows(len(states), CANDIDATE + states.shape[1])
        where = self._shared, self._table.region, self._arena
        return candidates[: call(self._program.filter_maximal, *where, states, len(states), candidates)]

    def drain(self) -> Iterator[Rows]:
        """Return all keys and message sets as blocks of a sorted run. This destroys the table."""
        slots = _cells(self._table.region)
        if self._messages:
            order = pieces([np.argsort(slots[::2])], self._piece)
            return (self._sets(slots[2 * some], slots[2 * some + 1]) for some in order)
        slots.sort()
        return (keys[keys != 0].reshape(-1, 1) for keys in pieces([slots], 4 * self._piece))

    def _sets(self, keys: Rows, addresses: Rows) -> Rows:
        """Collect the linked lists of message sets that start at `addresses`, sorted by key."""
        arena, sets = _cells(self._arena), []
        while addresses.any():
            keys, addresses = keys[addresses != 0], addresses[addresses != 0]
            sets.append(np.column_stack((keys, arena[addresses[:, None] + 1 + np.arange(self._messages)])))
            addresses = arena[addresses]
        entries = concatenate_rows(sets, 1 + self._messages)
        return entries[np.argsort(entries[:, 0])]


def _cells(region: Region) -> Rows:
    # Use the raw address: a buffer view held by a traceback would prevent closing the region.
    return np.asarray((ctypes.c_int64 * region.size).from_address(region.address))
