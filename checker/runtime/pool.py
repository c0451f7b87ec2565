"""Concurrent work on forked workers."""

from __future__ import annotations

import math
import os
import time
from collections.abc import Callable, Generator, Iterable, Iterator, Sequence
from contextlib import ExitStack, suppress
from multiprocessing.connection import Pipe, wait
from typing import Any, Self

from .pulse import Pulse
from .resources import is_address_space_limited
from .serialisation import serialise
from .supervisor import ForkedWorker, WorkerLost

HEARTBEAT_SECONDS = 0.1

_INDEX_BYTES = 8


def run_forked[T](
    work: Callable[[], Iterable[T]],
    heartbeat: Callable[[], None] = lambda: None,
    seconds: float | None = None,
    workers: int = 1,
) -> Generator[T]:
    """Run `work` in each of `workers` processes and yield the items as they arrive. Closing kills the workers.

    Raises: `TimeoutError` after `seconds`; `WorkerLost`; the exception that `work` raised.
    """
    deadline = math.inf if seconds is None else time.monotonic() + seconds
    with ExitStack() as stack:
        running = [stack.enter_context(ForkedWorker(work)) for _ in range(workers)]
        while running:
            if time.monotonic() >= deadline:
                raise TimeoutError
            ready = ready_workers(running)
            if not ready:
                heartbeat()
            for worker in ready:
                if item := worker.receive():
                    yield item[0]
                else:
                    running.remove(worker)


def map_unordered[T, R](function: Callable[[T], R], items: Sequence[T], workers: int) -> Generator[R]:
    """Apply `function` to the items in parallel. Raises: as `run_forked`."""
    # The workers pass the next index through a pipe. A shared counter would need a lock in a writable /dev/shm.
    take, put = os.pipe()

    def work() -> Iterator[R]:
        while True:
            index = int.from_bytes(os.read(take, _INDEX_BYTES))
            os.write(put, (index + 1).to_bytes(_INDEX_BYTES))
            if index >= len(items):
                return
            yield function(items[index])

    try:
        os.write(put, bytes(_INDEX_BYTES))
        yield from run_forked(work, workers=min(workers, len(items)))
    finally:
        os.close(take)
        os.close(put)


def ready_workers[T](workers: Sequence[ForkedWorker[T]]) -> list[ForkedWorker[T]]:
    """Return the workers that have an item or have ended, waiting for one heartbeat at most."""
    readable = wait([worker.connection for worker in workers], HEARTBEAT_SECONDS)
    return [worker for worker in workers if worker.connection in readable]


class _Idle:
    """The item with which a `ReusableWorker` asks for another job."""


class ReusableWorker(ForkedWorker[Any]):
    """A worker that streams the items of `perform(*job)`, and then waits for another job if it `is_reusable`.

    A later job is pickled, and sees this process as it was at the fork. Raises: as `ForkedWorker`.
    """

    def __init__(
        self, perform: Callable[..., Iterable[Any]], job: tuple[Any, ...], is_reusable: Callable[[], bool]
    ) -> None:
        self.is_idle = False
        self.pulse = Pulse()

        def work() -> Iterator[Any]:
            self.pulse.adopt()
            yield from perform(*job)
            # What the last job has reserved may still count against a limit on the address space.
            while is_reusable() and not is_address_space_limited():
                yield _Idle()
                yield from perform(*jobs.recv())

        try:
            jobs, self._jobs = Pipe(duplex=False)
        except OSError as error:
            raise WorkerLost.at_start(error) from None
        with jobs:
            super().__init__(work)

    def receive(self) -> tuple[Any] | None:
        """Wait for the next item; return None after the last of a job. Raises: as `ForkedWorker.receive`."""
        received = super().receive()
        self.pulse.reset()
        if received is not None and isinstance(received[0], _Idle):
            self.is_idle = True
            return None
        return received

    def assign(self, job: tuple[Any, ...]) -> None:
        """Start a job in an idle worker. If that has died, `receive` says so."""
        self.is_idle = False
        self.pulse.reset()
        with suppress(OSError):
            self._jobs.send_bytes(serialise(job))

    def stop(self, grace: float = 0.0) -> None:
        super().stop(grace)
        self._jobs.close()


class WorkerPool[T]:
    """Numbered slots that each run one job in a fresh worker. Leaving the `with` block stops all workers."""

    def __init__(self, slots: int) -> None:
        self._slots = slots
        self._jobs: dict[ForkedWorker[T], tuple[int, T]] = {}

    @property
    def idle(self) -> list[int]:
        """The free slots."""
        return sorted(set(range(self._slots)) - {slot for slot, _ in self._jobs.values()})

    def submit(self, slot: int, job: Callable[[], T], lost: T) -> None:
        """Start a job in a free slot. Its result is `lost` if the worker dies or runs out of memory."""
        self._jobs[ForkedWorker(lambda: [job()])] = slot, lost

    def collect(self, deadline: float, heartbeat: Callable[[], None]) -> list[T]:
        """Wait for the next results; return none at the `time.monotonic` deadline or if nothing runs.

        Raises: exceptions of the jobs and of `heartbeat`.
        """
        results: list[T] = []
        while self._jobs and not results and time.monotonic() < deadline:
            heartbeat()
            for worker in ready_workers(list(self._jobs)):
                results += self._receive(worker)
        return results

    def interrupt(self) -> None:
        """Ask every worker to finish early."""
        for worker in self._jobs:
            worker.interrupt()

    def _receive(self, worker: ForkedWorker[T]) -> tuple[T, ...]:
        _, lost = self._jobs.pop(worker)
        with worker, suppress(MemoryError):
            return worker.receive() or (lost,)
        return (lost,)

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        for worker in self._jobs:
            worker.stop()
