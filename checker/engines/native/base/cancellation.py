"""Run work in a background thread, so that the main thread can handle Ctrl-C and limits promptly."""

from __future__ import annotations

import threading
import time
from collections.abc import Callable, Iterable, Iterator
from contextlib import suppress
from typing import Protocol

from ....core import LimitExceeded, Options, Statistics

_POLL_SECONDS = 0.05


class _Serving(threading.local):
    thread: _WorkThread | None = None
    """The thread whose work the current one does."""


_serving = _Serving()


class CancellableTask(Protocol):
    """A cancellable task."""

    def begin(self, poll: Callable[[], None]) -> None:
        """Do the Python set-up in the main thread, calling `poll` regularly."""

    def run(self) -> None:
        """Do the remaining work in a background thread."""

    def stop(self, why: BaseException) -> None:
        """Request cancellation with the exception `why`."""

    def count(self) -> None:
        """Update the statistics."""


def run_cancellable(work: CancellableTask, options: Options, statistics: Statistics) -> None:
    """Run `work` and report its progress.

    A time limit, an interrupt or an exception from the progress callback cancels the work and is re-raised. Otherwise
    any error of the work is raised.
    """

    def poll() -> None:
        work.count()
        options.limits.time.check(statistics)
        options.progress(statistics)

    try:
        work.begin(_throttle(poll))
        _run_in_thread(work, poll)
    finally:
        work.count()


def check_cancellation() -> None:
    """Raise the exception that has cancelled the work of this thread, if any. It is for long callbacks of a search."""
    thread = _serving.thread
    if thread is not None and thread.cancellation is not None:
        raise thread.cancellation


def until_cancelled[T](items: Iterable[T]) -> Iterator[T]:
    """Yield the items of a long loop in Python, which no signal interrupts outside the main thread."""
    for item in items:
        check_cancellation()
        yield item


def share_cancellation(work: Callable[[int], None]) -> Callable[[int], None]:
    """Return work for a helper thread that is cancelled along with that of this thread."""
    thread = _serving.thread

    def help_with(number: int) -> None:
        _serving.thread = thread
        work(number)

    return help_with


def _throttle(poll: Callable[[], None]) -> Callable[[], None]:
    """Rate-limit `poll`, so that it is cheap to call for every state."""
    due = time.monotonic() + _POLL_SECONDS

    def poll_if_due() -> None:
        nonlocal due
        if time.monotonic() >= due:
            due = time.monotonic() + _POLL_SECONDS
            poll()

    return poll_if_due


def _run_in_thread(work: CancellableTask, poll: Callable[[], None]) -> None:
    thread = _WorkThread(work.run)
    try:
        thread.start()
        while not thread.over.wait(_POLL_SECONDS):
            poll()
    except BaseException as why:
        thread.cancellation = why
        work.stop(why)
        raise
    finally:
        _wait_uninterruptibly(thread)
    if thread.failure is not None:
        raise thread.failure


class _WorkThread(threading.Thread):
    def __init__(self, work: Callable[[], None]) -> None:
        super().__init__(name="quorate")
        self._work = work
        self.over = threading.Event()
        self.failure: BaseException | None = None
        self.cancellation: BaseException | None = None

    def run(self) -> None:
        _serving.thread = self
        try:
            self._work()
        except BaseException as failure:
            self.failure = failure
        finally:
            self.over.set()


def _wait_uninterruptibly(thread: _WorkThread) -> None:
    # The thread's memory is about to be freed, so wait through repeated interrupts.
    while thread.ident is not None and not thread.over.is_set():
        with suppress(KeyboardInterrupt, LimitExceeded):
            thread.over.wait()
