"""Simulation in machine code."""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from typing import Protocol

from ....core import Finding, Options, Statistics, Usage, WalkOptions, run_until_stopped
from ....runtime.stop import COMPLETED, Stop
from ..base.cancellation import CancellableTask, run_cancellable
from ..base.memory import SIZES, AllocationSizes, RegionAllocator
from ..base.model import NativeModel
from .findings import WalkFindings
from .search import RandomWalks


class WalkTask(CancellableTask, Protocol):
    """A way to take walks."""

    findings: WalkFindings


MakeTask = Callable[[NativeModel, Options, WalkOptions, int, RegionAllocator, int, Statistics], WalkTask]
"""The constructor of such a task. Its numbers are those of the walks and of the threads."""


class NativeWalker:
    """Multithreaded simulation that reports the lowest-numbered walk with a finding."""

    def __init__(
        self,
        model: NativeModel,
        options: Options,
        walks: WalkOptions,
        sizes: AllocationSizes = SIZES,
        task: MakeTask = RandomWalks,
    ) -> None:
        self._task = task
        self._model = model
        self._options = options
        self._walks = walks
        self._sizes = sizes
        self._memory: Counter[str] = Counter()
        self.statistics = Statistics()
        self.findings: list[Finding] = []
        self._has_found = False

    @property
    def usage(self) -> Usage:
        """Thread count and peak memory."""
        return Usage(self._options.workers, dict(self._memory))

    def run(self) -> Stop:
        """Simulate and return the stop reason, or `COMPLETED` after a finding other than a known assertion.

        Raises: `FallbackRequired` if the run needs the reference engine; `SelfCheckFailed`.
        """
        return run_until_stopped(self._walk) or (COMPLETED if self._has_found else self._walks.found_nothing)

    def _walk(self) -> None:
        # Only a single thread can stop exactly at the state limit, or test states in order.
        is_serial = self._options.limits.states is not None or self._options.is_target is not None
        threads = 1 if is_serial else self._options.workers
        last = self._run_walks(self._walks.walks, threads)
        if last is not None and threads > 1:
            # Other threads ran ahead. Repeat on one thread for deterministic statistics.
            self._run_walks(last + 1, 1)

    def _run_walks(self, walks: int, threads: int) -> int | None:
        """Run `walks` walks and return the index of the one with a finding, if any."""
        memory = RegionAllocator(self._options.limits.memory, self._sizes)
        try:
            work = self._task(self._model, self._options, self._walks, walks, memory, threads, self.statistics)
            with self._record_finding(work.findings):
                run_cancellable(work, self._options, self.statistics)
        finally:
            self._memory |= memory.peak
            memory.close()
        return work.findings.found and work.findings.found[0]

    @contextmanager
    def _record_finding(self, work: WalkFindings) -> Iterator[None]:
        """Record the finding even if the run is cancelled before all threads finish."""
        try:
            yield
        finally:
            if work.found is not None:
                self._has_found = True
            if work.found is not None or not self._has_found:
                self.findings = [record[1] for record in (work.known, work.found) if record]
