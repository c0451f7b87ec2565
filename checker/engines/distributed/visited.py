"""Duplicate detection in a shard: immediate in memory, batched on disk.

A batch takes a tenth of the memory, and each batch reads all the stored states. At ten times the memory they are read
about a hundred times, so the time for lookups grows with the square of the spilled states.
"""

from __future__ import annotations

from collections import deque
from collections.abc import Callable, Iterable, Iterator
from functools import partial

from ...runtime.stop import Stop
from ..native.base.cells import CANDIDATE
from ..native.base.linker import NativeProgram
from ..native.base.memory import MemoryLimitExceeded
from ..native.base.threads import ThreadPool
from .budget import ShardBudget
from .messages import ResourceExhausted, ShardConfig
from .rows import Rows, concatenate_rows, pieces
from .runs import SortedRuns
from .visited_table import StateTable


class VisitedSet:
    """A shard's visited set. Methods may raise `ResourceExhausted` or anything from `poll`."""

    def __init__(
        self,
        config: ShardConfig,
        program: NativeProgram,
        pool: ThreadPool,
        budget: ShardBudget,
        poll: Callable[[], None],
    ) -> None:
        self._pool, self._budget = pool, budget
        self._width = CANDIDATE + config.code.words
        self._new_table = partial(StateTable, program, config.code, pool, budget)
        try:
            self._table = self._new_table()
        except MemoryLimitExceeded:
            raise ResourceExhausted(Stop.at_memory(budget.limit)) from None
        self._runs = SortedRuns(config.disk, program, pool, poll) if config.disk else None
        self._pending: list[Rows] = []
        self._peak = 0

    @property
    def memory(self) -> int:
        """Peak table size in bytes."""
        return max(self._peak, self._table.memory.peak.total())

    @property
    def spilled(self) -> int:
        """Bytes spilled to disk."""
        return self._runs.file.size if self._runs else 0

    def add(self, batches: Iterable[Rows]) -> Iterator[Rows]:
        """Insert states and yield the candidates known to be new. `flush` returns the rest."""
        for _ in self._insert_all(batches):
            yield self.flush()  # otherwise they would match themselves in the run about to be written
        if not self.spilled or sum(rows.nbytes for rows in self._pending) >= self._budget.batch:
            yield self.flush()

    def restore(self, batches: Iterable[Rows]) -> None:
        """Insert states without reporting which are new."""
        for _ in self._insert_all(batches):
            self._pending.clear()
        self._pending.clear()

    def flush(self, *, strictly: bool = False) -> Rows:
        """Return the pending candidates that are new."""
        candidates, self._pending = concatenate_rows(self._pending, self._width), []
        if self._runs and self.spilled:
            return self._runs.drop_duplicates(candidates, strictly=strictly)
        return candidates

    def largest(self, batches: Iterable[Rows]) -> Rows:
        """Return those of the given visited states that are not strictly subsumed."""
        self._pool.share(batches, lambda states: self._pending.append(self._table.largest(states)))
        return self.flush(strictly=True)[:, CANDIDATE:].copy()

    def _insert_all(self, batches: Iterable[Rows]) -> Iterator[None]:
        """Insert states, yielding before each spill."""
        waiting = deque(pieces(batches, self._budget.piece))
        while waiting:
            if not self._table.ensure_capacity():
                yield
                self._spill()
            self._pool.all(partial(self._enter, waiting), len(waiting))

    def _enter(self, waiting: deque[Rows], thread: int) -> None:
        while self._table.has_capacity():
            try:
                piece = waiting.popleft()
            except IndexError:
                return
            self._pending.append(self._table.enter(thread, piece))

    def _spill(self) -> None:
        if self._runs is None or self._table.is_empty:
            raise ResourceExhausted(Stop.at_memory(self._budget.limit))
        self._runs.add(self._table.drain())
        self._peak = self.memory
        self._table.memory.close()
        self._table = self._new_table(going_to_fill=True)

    def close(self) -> None:
        """Release memory and disk space."""
        self._table.memory.close()
        if self._runs:
            self._runs.file.close()
