"""The stage that a check has reached, such as shrinking, and the news that each line of its progress repeats.

A stage applies to the whole check, so it is no argument of the searches within it.
"""

from __future__ import annotations

import os
import time
from collections.abc import Iterator
from contextlib import contextmanager
from contextvars import ContextVar

from ..runtime.pulse import current_tracing, note_progress
from ..runtime.stop import LimitExceeded
from .statistics import Progress, Statistics

SHRINKING, EXPLAINING = "shrinking the trace", "explaining the trace"


class StageReporter:
    """A progress callback that adds the current `stage` and the `news` to the statistics that it passes on.

    `failure` is the exception that the caller's own callback has raised.
    """

    def __init__(self, progress: Progress) -> None:
        self._progress = progress
        self._started, self._process = time.monotonic(), os.getpid()
        self._calls = 0
        self._ended: tuple[BaseException | None, str] = None, ""
        self.stage = self.news = ""
        self.failure: Exception | None = None
        self.deferred: LimitExceeded | KeyboardInterrupt | None = None

    def __call__(self, statistics: Statistics) -> None:
        """Report the statistics. Raises: a deferred stop, and whatever the callback raises."""
        if self.deferred is not None:
            stop, self.deferred = self.deferred, None
            raise stop
        if os.getpid() != self._process:  # a worker must not draw over the progress of its parent
            return
        self._calls += 1
        note_progress(self._calls)
        statistics.stage, statistics.news = self.stage, self.news or current_tracing() or ""
        try:
            self._progress(statistics)
        except Exception as failure:
            self.failure = failure
            raise

    def announce(self) -> None:
        """Report the stage and the news without any counts."""
        self(Statistics(started=self._started))

    def note_exception(self, cause: BaseException) -> None:
        """Record that an exception has ended the current stage, unless it comes from an inner one."""
        if self._ended[0] is not cause:
            self._ended = cause, self.stage

    def find_stage_of(self, cause: BaseException) -> str:
        """Return the stage in which an exception was raised, or "" if that has no name."""
        return self._ended[1] if self._ended[0] is cause else ""


_reporter = ContextVar[StageReporter | None]("reporter", default=None)


@contextmanager
def reporting_stages(progress: Progress) -> Iterator[StageReporter]:
    """Send the stages within a block to a callback. Yield the callback that its searches have to use."""
    reporter = StageReporter(progress)
    token = _reporter.set(reporter)
    try:
        yield reporter
    finally:
        _reporter.reset(token)


@contextmanager
def stage(name: str) -> Iterator[None]:
    """Name the work of a block, in the form "shrinking the trace". Raises: as `StageReporter`."""
    reporter = _reporter.get()
    if reporter is None:
        yield
        return
    outer, reporter.stage = reporter.stage, name
    try:
        reporter.announce()
        yield
    except BaseException as cause:
        reporter.note_exception(cause)
        raise
    finally:
        reporter.stage = outer


def report_stage() -> None:
    """Report the stage of the current check again, if there is one. Raises: as `StageReporter`."""
    if reporter := _reporter.get():
        reporter.announce()


def report_news(text: str) -> None:
    """Add a text to all further progress of the current check, if there is one."""
    if reporter := _reporter.get():
        reporter.news = text


def defer_stop(stop: LimitExceeded | KeyboardInterrupt) -> None:
    """Raise a stop when the check next reports progress, so that a result can be kept first. Without a check, now."""
    reporter = _reporter.get()
    if reporter is None:
        raise stop
    reporter.deferred = stop
