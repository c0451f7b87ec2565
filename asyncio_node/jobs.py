"""The jobs of executors. Each runs whole and without a thread, when a message to the node itself arrives."""

from __future__ import annotations

import asyncio
from collections.abc import Callable
from contextvars import Context
from dataclasses import dataclass
from functools import partial
from typing import Any, TypeVarTuple

from . import reports
from .disturbances import LATE_RESULT
from .endpoints import Endpoints

Arguments = TypeVarTuple("Arguments")

MANY_WORKERS = 32
"""The most workers that asyncio gives its default executor."""


@dataclass(eq=False)
class _Job:
    """A call, whose `finish` is set once it has run, and will then deliver its result. `line` has submitted it."""

    name: str
    line: str
    call: Callable[[], Any]
    result: asyncio.Future[Any]
    finish: Callable[[], None] | None = None
    seconds: float = 0.0


class Executors(Endpoints):
    """The methods of an event loop that run jobs.

    Attributes:
        now: The monotonic clock.
        job_seconds: The time for which the running job has slept, or None outside a job.
    """

    now: float

    def __init__(self) -> None:
        self.job_seconds: float | None = None
        self._default_executor: Any = None
        self._executors: dict[object, _Executor] = {}

    def run_in_executor(
        self, executor: Any, func: Callable[[*Arguments], Any], *arguments: *Arguments
    ) -> asyncio.Future[Any]:
        executor = executor or self._default_executor
        if getattr(executor, "_shutdown", False):
            raise RuntimeError("cannot schedule new futures after shutdown")
        if executor not in self._executors:
            self._executors[executor] = _Executor(self, getattr(executor, "_max_workers", MANY_WORKERS))
        return self._executors[executor].submit(func, arguments)

    def set_default_executor(self, executor: Any) -> None:
        self._default_executor = executor

    async def shutdown_default_executor(self, timeout: float | None = None) -> None:
        pass


class _Executor:
    """The jobs of one executor. The first `workers` of them have begun, and the others wait for a worker."""

    def __init__(self, loop: Executors, workers: int) -> None:
        self._loop = loop
        self._workers = workers
        self._jobs: list[_Job] = []
        self._busy_until = 0.0

    def submit(self, function: Callable[..., Any], arguments: tuple[Any, ...]) -> asyncio.Future[Any]:
        """Add a job, and return its result."""
        job = _Job(
            _name_of(function), reports.current_line(), partial(function, *arguments), self._loop.create_future()
        )
        self._jobs.append(job)
        job.result.add_done_callback(lambda _: self._withdraw(job))
        if self._loop.has_started:
            self._loop.network.delay_job(job.name, partial(self._advance, job))
        else:
            self._loop.call_soon(self._advance, job)
        return job.result

    def _withdraw(self, job: _Job) -> None:
        if job in self._jobs[self._workers :]:
            self._jobs.remove(job)

    def _advance(self, job: _Job) -> None:
        """Run a job or deliver its result. If it has not begun, the oldest takes its message."""
        if not self._jobs:
            return
        if job not in self._jobs[: self._workers]:
            job = self._jobs[0]
        if job.finish is None:
            self._run(job)
            if self._loop.has_started and self._loop.network.wire.disturbances.take_chance(LATE_RESULT):
                self._loop.network.delay_job(f"result of {job.name}", partial(self._advance, job))
                return
        self._jobs.remove(job)
        due = self._loop.now
        if self._workers == 1:  # a job that sleeps holds up the later ones
            due = max(due, self._busy_until)
        self._busy_until = due + job.seconds
        self._loop.call_at(self._busy_until, _deliver, job)

    def _run(self, job: _Job) -> None:
        self._loop.job_seconds = 0.0
        reports.job_line = job.line
        asyncio._set_running_loop(None)  # a worker thread has none
        try:
            job.finish = partial(job.result.set_result, Context().run(job.call))
        except Exception as error:
            job.finish = partial(job.result.set_exception, error)
        asyncio._set_running_loop(self._loop)
        reports.job_line = ""
        job.seconds = self._loop.job_seconds
        self._loop.job_seconds = None


def _deliver(job: _Job) -> None:
    if job.finish is not None and not job.result.done():
        job.finish()


def _name_of(function: Any) -> str:
    """Return the name of a job. `to_thread` wraps it in a call of `Context.run`."""
    while isinstance(function, partial):
        is_wrapper = getattr(function.func, "__qualname__", "") == "Context.run"
        function = function.args[0] if is_wrapper else function.func
    return str(getattr(function, "__name__", type(function).__name__))
