"""Parallel work in rounds. No kernel runs between rounds, so the driver can move memory."""

from __future__ import annotations

from collections import deque
from collections.abc import Callable, Iterable

from .cells import STOP
from .fingerprint_table import FingerprintTable
from .memory import MemoryLimitExceeded, Region
from .threads import ThreadPool


class WorkQueue[Item]:
    """Queue that distributes items to threads and grows the table between rounds."""

    def __init__(self, pool: ThreadPool, shared: Region, table: FingerprintTable) -> None:
        self._pool = pool
        self._cells = shared.cells
        self._table = table
        self._waiting: deque[Item] = deque()
        self._cancellation: BaseException | None = None

    def stop(self, why: BaseException) -> None:
        """Cancel from another thread, making `work` raise `why`."""
        self._cancellation = why
        self.pause()

    def pause(self) -> None:
        """End the round. All kernels return at their next batch."""
        self._cells[STOP] = 1

    def resume(self) -> None:
        """Undo `pause`. Raises: the argument of `stop`."""
        self._cells[STOP] = 0
        self._poll()

    def _poll(self) -> None:
        if self._cancellation is not None:
            raise self._cancellation

    def put_back(self, item: Item) -> None:
        """Requeue an item at the front."""
        self._waiting.appendleft(item)

    def waiting(self) -> list[Item]:
        """Return the unclaimed items."""
        return list(self._waiting)

    def work(self, items: Iterable[Item], threads: int, do: Callable[[int, Item], bool]) -> None:
        """Process all items on `threads` threads.

        `do` receives the thread number, and returns False if it requeued the rest of its item. Raises:
        `MemoryLimitExceeded`, anything from `do`, or the argument of `stop`.
        """
        self._waiting = deque(items)
        while self._waiting:
            self._pool.all(lambda n: self._round(n, do), threads)
            self.resume()
            self.ensure_capacity()

    def ensure_capacity(self) -> None:
        """Grow a full table while no thread is using it. Raises: `MemoryLimitExceeded`, or the argument of `stop`."""
        if self._table.is_full():
            try:
                self._table.grow(self._pool)
            except MemoryLimitExceeded:
                if not self._table.raise_load_factor():
                    raise
            self._poll()

    def _round(self, number: int, do: Callable[[int, Item], bool]) -> None:
        try:
            going = True
            while going and (item := self._pop()):
                going = do(number, item)
        except BaseException:
            self.pause()
            raise

    def _pop(self) -> Item | None:
        try:
            return self._waiting.popleft()
        except IndexError:
            return None
