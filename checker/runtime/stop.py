"""Reasons for which a search stops."""

from __future__ import annotations

import math
import sys
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from contextvars import ContextVar
from enum import StrEnum

from .deadline import Deadline


class StopReason(StrEnum):
    """The event that ended a search."""

    COMPLETED = "completed"
    VIOLATION = "violation"
    TIME = "time"
    MEMORY = "memory"
    DISK = "disk"
    STATES = "states"
    DEPTH = "depth"
    WALKS = "walks"
    SOLVER = "solver"
    INTERRUPTED = "interrupted"
    WORKER_LOST = "worker_lost"


class Stop(str):
    """A stop reason with its message. Code branches on `reason`; the text is for users.

    A subclass of `str` because public fields such as `Tour.ended` are strings. It is empty, and so false, if nothing
    cut the search short.
    """

    reason: StopReason

    def __new__(cls, message: str = "", reason: StopReason = StopReason.COMPLETED) -> Stop:
        stop = super().__new__(cls, message)
        stop.reason = reason
        return stop

    @classmethod
    def at_depth(cls, limit: int | None) -> Stop:
        """Return the stop for a depth limit."""
        return cls(f"the depth limit of {limit} was reached", StopReason.DEPTH)

    @classmethod
    def at_states(cls, limit: int | None) -> Stop:
        """Return the stop for a limit on distinct states."""
        return cls(f"the limit of {limit} states was reached", StopReason.STATES)

    @classmethod
    def at_time(cls, seconds: float) -> Stop:
        """Return the stop for a time limit."""
        return cls(f"{describe_time('limit', seconds)} was reached", StopReason.TIME)

    @classmethod
    def at_memory(cls, limit: int) -> Stop:
        """Return the stop for a memory limit in bytes."""
        return cls(f"the memory limit of {limit // 2**20} MiB was reached", StopReason.MEMORY)


_given_time = ContextVar[Deadline | None]("given_time", default=None)


@contextmanager
def naming_time(given: Deadline | None) -> Iterator[None]:
    """Let the stops within a block name the time that the user gave, and not the part of it that a search had."""
    token = _given_time.set(given)
    try:
        yield
    finally:
        _given_time.reset(token)


def describe_time(noun: str, seconds: float) -> str:
    """Name a `limit` or `budget` of so many seconds that has just ended."""
    given = _given_time.get()
    if given is None:
        return f"the time {noun} of {round(seconds, 3):g} s"
    whole = f"the time {noun} of {given.seconds:g} s"
    if seconds < given.seconds and given.remaining > _ROUNDING_SECONDS:
        return f"the search's share of {whole}"
    return whole


_ROUNDING_SECONDS = 0.1

COMPLETED = Stop()
INTERRUPTED = Stop("the run was interrupted", StopReason.INTERRUPTED)


class LimitExceeded(BaseException):
    """A limit was reached. Like `KeyboardInterrupt`, it passes through a model's `except Exception`.

    `latest` is the `time.monotonic` of the most recent instance; the watchdog starts its grace period from it.
    """

    latest = -math.inf

    def __init__(self, stop: Stop) -> None:
        super().__init__(stop)
        self.stop = stop
        LimitExceeded.latest = time.monotonic()


@contextmanager
def repeating_lost_stops(repeat: Callable[[], None]) -> Iterator[None]:
    """Call `repeat` if a signal raises a stop in a finaliser, where Python would print it and carry on.

    `repeat` runs in the same place, so it can only arrange for a later signal.
    """
    earlier = sys.unraisablehook

    def hook(lost: sys.UnraisableHookArgs) -> None:
        if issubclass(lost.exc_type, KeyboardInterrupt | LimitExceeded):
            repeat()
        else:
            earlier(lost)

    sys.unraisablehook = hook
    try:
        yield
    finally:
        sys.unraisablehook = earlier


def run_until_stopped(work: Callable[[], object]) -> Stop:
    """Run `work` and return the limit or interrupt that stopped it, or `COMPLETED`."""
    try:
        work()
    except LimitExceeded as reached:
        return reached.stop
    except KeyboardInterrupt:
        return INTERRUPTED
    return COMPLETED


def despite_stop[T](work: Callable[[], T]) -> T:
    """Run `work`, and once more if a limit or an interrupt ends it. The watchdog waits before it repeats those."""
    try:
        return work()
    except LimitExceeded, KeyboardInterrupt:
        return work()
