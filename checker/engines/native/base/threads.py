"""Thread pool for kernels, which release the GIL and so run in parallel."""

from __future__ import annotations

from collections import deque
from collections.abc import Callable, Iterable
from concurrent.futures import ThreadPoolExecutor
from types import TracebackType

from .cancellation import share_cancellation


class ThreadPool:
    """A pool in which the calling thread is worker 0."""

    def __init__(self, threads: int) -> None:
        self.threads = threads
        self._helpers = ThreadPoolExecutor(threads - 1, "quorate") if threads > 1 else None

    def all(self, work: Callable[[int], None], threads: int) -> None:
        """Call `work(number)` on up to `threads` threads. Wait for all, then raise the first error."""
        numbers = range(1, min(self.threads, threads))
        waiting = [self._helpers.submit(share_cancellation(work), n) for n in numbers] if self._helpers else []
        try:
            work(0)
        finally:
            failures = [f.exception() for f in waiting]
        for failure in failures:
            if failure is not None:
                raise failure

    def share[Task](self, tasks: Iterable[Task], work: Callable[[Task], object]) -> None:
        """Process `tasks` on all threads from a shared queue."""
        waiting = deque(tasks)
        self.all(lambda _: _until_empty(waiting, work), self.threads)

    def __enter__(self) -> ThreadPool:
        return self

    def __exit__(self, kind: type[BaseException] | None, error: BaseException | None, at: TracebackType | None) -> None:
        if self._helpers:
            self._helpers.shutdown()


def _until_empty[Task](waiting: deque[Task], work: Callable[[Task], object]) -> None:
    while waiting:
        try:
            task = waiting.popleft()
        except IndexError:  # another thread took the last task
            return
        try:
            work(task)
        except BaseException:
            waiting.clear()  # stop the other threads
            raise
