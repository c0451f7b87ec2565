"""Visited states spilled to disk as sorted runs, and queried in batches.

This is delayed duplicate detection (Stern and Dill, 1998; Korf, 2004). Runs are never merged: a large batch reads them
all anyway, and a small one reads only the blocks that its keys fall into.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable
from pathlib import Path
from typing import NamedTuple

import numpy as np

from ..native.base.cells import KEY, NOVELTY, OLD
from ..native.base.linker import NativeProgram
from ..native.base.threads import ThreadPool
from .files import GrowingFile
from .rows import Rows, allocate_rows, call


class _RunBlock(NamedTuple):
    """Index entry of a block: file offset, entry count, words per entry and key range."""

    offset: int
    size: int
    width: int
    first: int
    last: int


class SortedRuns:
    """Keys on disk, each with a message set on an unbounded network. `poll` may raise to cancel."""

    def __init__(self, folder: Path, program: NativeProgram, pool: ThreadPool, poll: Callable[[], None]) -> None:
        self.file = GrowingFile(folder)
        self._program = program
        self._pool = pool
        self._poll = poll
        self._runs: list[Rows] = []

    def add(self, blocks: Iterable[Rows]) -> None:
        """Write a run from sorted blocks. No key may span two blocks. Raises: `ResourceExhausted`."""
        self._runs.append(np.array([self._write_block(block) for block in blocks if len(block)], np.int64))

    def _write_block(self, block: Rows) -> _RunBlock:
        self._poll()
        offset = self.file.reserve(block.nbytes)
        self.file.write(offset, block.data)
        return _RunBlock(offset, len(block), block.shape[1], block[0, 0], block[-1, 0])

    def drop_duplicates(self, candidates: Rows, *, strictly: bool) -> Rows:
        """Drop the candidates that a stored state subsumes, preserving order. `strictly` retains equal states."""
        keys, numbers = sort_with_indices(candidates[:, KEY])

        def mark_duplicates(asked: tuple[_RunBlock, slice]) -> None:
            block, some = asked
            given = keys[some], numbers[some], some.stop - some.start, self._read(block), block.size
            call(self._program.mark_duplicates, candidates, *given, strictly)

        for run in self._runs:  # sequential, so that no two threads update the same candidate
            self._pool.share(_matching_blocks(run, keys), mark_duplicates)
        return candidates.compress(candidates[:, NOVELTY] != OLD, axis=0)

    def _read(self, block: _RunBlock) -> Rows:
        self._poll()
        entries = allocate_rows(block.size, block.width)
        self.file.read(block.offset, entries.data)
        return entries


def sort_with_indices(keys: Rows) -> tuple[Rows, Rows]:
    """Return the sorted keys and their original indices.

    `argsort` misses the cache on each comparison. Instead, replace each key's low bits with its index and sort plain
    words. Only the few keys that tie on the remaining bits need `argsort`.
    """
    low = (1 << len(keys).bit_length()) - 1
    numbers = keys & ~low
    numbers |= np.arange(len(keys))
    numbers.sort()
    alike = np.flatnonzero((numbers[:-1] ^ numbers[1:]).view(np.uint64) <= low)
    numbers &= low
    tied = np.union1d(alike, alike + 1)
    numbers[tied] = numbers[tied][np.argsort(keys[numbers[tied]])]
    return keys[numbers], numbers


def _matching_blocks(run: Rows, keys: Rows) -> list[tuple[_RunBlock, slice]]:
    """Pair each block with the slice of `keys` in its range, omitting blocks that have none."""
    *_, firsts, lasts = run.T
    starts, ends = keys.searchsorted(firsts), keys.searchsorted(lasts, "right")
    return [(_RunBlock(*run[i].tolist()), slice(int(starts[i]), int(ends[i]))) for i in np.flatnonzero(starts < ends)]
