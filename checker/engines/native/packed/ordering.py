"""Expand a level on several threads, with the result that one thread would have.

Any thread may *prepare* a work item: it computes the successors, and keeps those that are not yet in the table. That is
nearly all the work, and changes nothing. One thread at a time *commits* the prepared items in their order: it inserts,
evaluates and counts. A commit does whatever a preparation has left undone, so that may stop anywhere.
"""

from __future__ import annotations

import threading
import time
from collections import deque
from collections.abc import Callable, Iterable
from dataclasses import dataclass

from ..base.fingerprint_table import FingerprintTable
from ..base.frontier import WorkItem
from ..base.memory import Region, RegionAllocator
from ..base.threads import ThreadPool
from ..base.work_queue import WorkQueue
from .cells import BATCHES_END, BUFFER_CELLS, FIRST_BATCH, NEXT_BATCH

BUFFERS_PER_THREAD = 3
"""The lead of preparation over the commits. With less, a thread that the system pauses holds up the others."""

JUDGED_STATES = 5_000
"""The size of a level from which its time says what the order costs."""

JUDGED_SECONDS = 0.2
"""The CPU time of a level from which one slow commit, such as that of a cross-check, does not decide about it."""

LEAST_STATE_SECONDS = 1e-6
"""The CPU time for each state at which the copies and the trail add a few per cent."""

MOST_SERIAL_LOAD = 0.5
"""The part of the time for which some thread may be committing. Beyond that, the others often wait for it."""

Prepare = Callable[[int, WorkItem, Region], int]
"""Fill a buffer on the thread with this number, and return the number of parents in it."""

Commit = Callable[[WorkItem, Region], WorkItem | None]
"""Expand an item, given its buffer. Return the rest of it if that has to wait for the next round."""


def is_order_costly(states: int, threads: int, seconds: float, serial_seconds: float) -> bool:
    """Return whether a level that took these CPU times, in all and in commits, would be faster in any order."""
    if states < JUDGED_STATES:
        return False
    if seconds < LEAST_STATE_SECONDS * states:
        return True
    return seconds >= JUDGED_SECONDS and serial_seconds > MOST_SERIAL_LOAD * seconds / threads


@dataclass(eq=False)
class _Claim:
    item: WorkItem
    buffer: Region
    is_prepared: bool = False


class OrderedQueue(WorkQueue[WorkItem]):
    """A queue that can also work in order, with buffers of `cells` cells.

    `serial_seconds` is the CPU time of all commits.
    """

    def __init__(
        self, pool: ThreadPool, shared: Region, table: FingerprintTable, memory: RegionAllocator, cells: int
    ) -> None:
        super().__init__(pool, shared, table)
        self._memory = memory
        self._buffer_cells = FIRST_BATCH + cells
        self._free: list[Region] = []
        self._claims: deque[_Claim] = deque()
        self._changed = threading.Condition()
        self._is_committing = self._is_round_over = False
        self._prepared_parents = self._prepared_cells = 0
        self.serial_seconds = 0.0

    def count_fitting_parents(self) -> int | None:
        """Return how many parents fill half a buffer, judging by those since the last call, if there were any."""
        parents, cells = self._prepared_parents, self._prepared_cells
        self._prepared_parents = self._prepared_cells = 0
        return parents * self._buffer_cells // (2 * cells) if parents else None

    def waiting(self) -> list[WorkItem]:
        """Return the items that are not yet committed."""
        with self._changed:
            return [*(claim.item for claim in self._claims), *self._waiting]

    def work_in_order(self, items: Iterable[WorkItem], threads: int, prepare: Prepare, commit: Commit) -> None:
        """Prepare and commit all items. Raises: as `work`."""
        while len(self._free) < BUFFERS_PER_THREAD * threads:
            self._free.append(self._memory.take(self._buffer_cells, "desks"))
            self._free[-1].cells[BUFFER_CELLS] = self._buffer_cells
        self._waiting = deque(items)
        while self._waiting or self._claims:
            self._is_round_over = False
            self._pool.all(lambda number: self._serve(number, prepare, commit), threads)
            self.resume()
            self.ensure_capacity()

    def free_buffers(self) -> None:
        """Give back the memory of the buffers, between two levels."""
        while self._free:
            self._memory.free(self._free.pop(), "desks")

    def _serve(self, number: int, prepare: Prepare, commit: Commit) -> None:
        try:
            while claim := self._take_turn():
                if claim.is_prepared:
                    self._commit(claim, commit)
                else:
                    self._prepare(claim, prepare(number, claim.item, claim.buffer))
        except BaseException:
            with self._changed:
                self._is_round_over = True
                self._changed.notify_all()
            self.pause()
            raise

    def _take_turn(self) -> _Claim | None:
        """Wait for an item to commit, or else for one to prepare. Return None at the end of the round."""
        with self._changed:
            while not self._is_round_over and (self._claims or self._waiting):
                if self._claims and self._claims[0].is_prepared and not self._is_committing:
                    self._is_committing = True
                    return self._claims[0]
                if self._waiting and self._free:
                    claim = _Claim(self._waiting.popleft(), self._free.pop())
                    claim.buffer.cells[NEXT_BATCH] = claim.buffer.cells[BATCHES_END] = FIRST_BATCH
                    self._claims.append(claim)
                    return claim
                self._changed.wait()
            return None

    def _prepare(self, claim: _Claim, parents: int) -> None:
        with self._changed:
            claim.is_prepared = True
            self._prepared_parents += parents
            self._prepared_cells += claim.buffer.cells[BATCHES_END]

    def _commit(self, claim: _Claim, commit: Commit) -> None:
        started = time.thread_time()
        rest = commit(claim.item, claim.buffer)
        self.serial_seconds += time.thread_time() - started
        with self._changed:
            self._is_committing = False
            if rest is None:
                self._free.append(self._claims.popleft().buffer)
            else:
                claim.item, self._is_round_over = rest, True
            self._changed.notify_all()
