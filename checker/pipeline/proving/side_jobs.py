"""Work that starts on the spare cores once lemma inference turns out to be long.

They also start once the argument for commit safety has failed. The default check comes first, and then the passes that
still wait. A counterexample ends the proof at once. With one job, the check interrupts the search for lemmas.
"""

from __future__ import annotations

import time
from collections.abc import Callable
from typing import Any, Self

from ...runtime.job_control import suspended_workers
from ...runtime.pool import ready_workers
from ...runtime.supervisor import ForkedWorker
from .search import Evidence

Heartbeat = Callable[[], None]

PATIENCE_SECONDS = 20.0
"""The delay before side jobs start, so that they do not slow a short inference."""


class Refuted(Exception):
    """The default check has found a counterexample, so inference is pointless."""

    def __init__(self, evidence: Evidence) -> None:
        super().__init__()
        self.evidence = evidence


class Job[T]:
    """A function that runs when its result is asked for, or earlier in a worker. It calls its argument regularly."""

    def __init__(self, function: Callable[[Heartbeat], T]) -> None:
        self._function = function
        self._worker: ForkedWorker[T] | None = None
        self._results: tuple[T, ...] = ()
        self._error: Exception | None = None
        self.is_started = False

    def start(self) -> None:
        """Start the job in a worker."""
        self.is_started = True
        self._worker = ForkedWorker(lambda: [self._function(lambda: None)])

    @property
    def is_in_worker(self) -> bool:
        """Whether a worker is still busy with the job."""
        if self._worker is not None and self._worker.connection.poll():
            try:
                self._results = self._worker.receive() or ()
            except Exception as error:  # it matters only if the result is asked for
                self._error = error
            self.stop()
        return self._worker is not None

    def result(self, heartbeat: Heartbeat) -> T:
        """Run the job or wait for it. Raises: what the function raised, or `WorkerLost`."""
        if not self.is_started:
            self.is_started = True
            self._results = (self._function(heartbeat),)
        while self.is_in_worker and self._worker is not None:
            ready_workers([self._worker])
            heartbeat()
        if not self._results:
            raise self._error or KeyboardInterrupt  # a worker that is interrupted ends without an item
        return self._results[0]

    def stop(self) -> None:
        """Kill the worker, if there is one."""
        if self._worker is not None:
            self._worker.stop()
            self._worker = None


class SideJobs:
    """The default check, and then the jobs whose results may be needed later. Leaving the `with` block stops all.

    Results are asked for in a fixed order, so a proof does not depend on which job ends first.
    """

    def __init__(self, check: Callable[[], Evidence], cores: int) -> None:
        self._check = Job(lambda heartbeat: check())
        self._jobs: list[Job[Any]] = [self._check]
        self._cores = cores
        self._due = time.monotonic() + PATIENCE_SECONDS
        self.has_checked = False
        """Whether the default check has ended without a counterexample."""

    def add[T](self, function: Callable[[Heartbeat], T]) -> Job[T]:
        """Queue a job."""
        job = Job(function)
        self._jobs.append(job)
        return job

    def hurry(self) -> None:
        """Start the jobs at the next heartbeat."""
        self._due = 0.0

    def use_spare_cores(self) -> None:
        """Keep all cores but one busy with jobs. Raises: `Refuted`."""
        if time.monotonic() < self._due:
            return
        spare = self._cores - 1 - sum(job.is_in_worker for job in self._jobs)
        for job in [job for job in self._jobs if not job.is_started][: max(spare, 0)]:
            job.start()
        if self._check.is_started and not self._check.is_in_worker:
            self.finish_check()

    def heartbeat(self) -> None:
        """Use the spare cores. Without any, let the check interrupt the running work. Raises: `Refuted`."""
        if self._cores == 1 and time.monotonic() >= self._due and not self._check.is_started:
            with suspended_workers():
                self.finish_check()
        self.use_spare_cores()

    def finish_check(self) -> None:
        """Wait for the default check, if it is due. Raises: `Refuted`."""
        if time.monotonic() < self._due:
            return
        if evidence := self._check.result(lambda: None):
            raise Refuted(evidence)
        self.has_checked = True

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        for job in self._jobs:
            job.stop()
