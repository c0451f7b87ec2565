"""Concurrent execution of the jobs of a check, in workers or, with one thread, in turns."""

from __future__ import annotations

import math
from collections.abc import Callable, Generator, Iterator, Sequence
from contextlib import ExitStack, closing
from functools import partial

from ...runtime.pool import WorkerPool
from ...runtime.supervisor import WorkerLost
from .jobs import Report

Job = Callable[[], Iterator[Report]]

_LOST = "lost"


def run_jobs(jobs: Sequence[Job], threads: int, heartbeat: Callable[[], None]) -> Generator[Report]:
    """Yield the reports of all jobs as they arrive. Closing the generator stops the jobs and their nodes.

    Raises: `WorkerLost`, or the exceptions of the jobs and of `heartbeat`.
    """
    if threads == 1:
        yield from _take_turns(jobs, heartbeat)
        return
    with WorkerPool[Report | str](0) as pool:
        for job in jobs:
            pool.stream(partial(_take_turns, [job], lambda: None), _LOST)
        while reports := pool.collect(math.inf, heartbeat):
            for report in reports:
                if isinstance(report, str):
                    raise WorkerLost("a worker process died")
                yield report


def _take_turns(jobs: Sequence[Job], heartbeat: Callable[[], None]) -> Generator[Report]:
    with ExitStack() as stack:
        running = [stack.enter_context(closing(job())) for job in jobs]  # type: ignore[type-var]
        while running:
            heartbeat()
            current = running.pop(0)
            if (report := next(current, None)) is not None:
                running.append(current)
                yield report
