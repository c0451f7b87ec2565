"""Watchdog that interrupts a command on a stop signal or when it exceeds its time or memory limit."""

from __future__ import annotations

import signal
import time
from collections.abc import Iterator
from contextlib import contextmanager
from types import FrameType

import click

from ..core import LimitExceeded, Limits, Statistics
from ..runtime.stop import repeating_lost_stops
from .signals import STOP_SIGNALS, handle_signals

POLL_SECONDS = 0.05
"""Interval between limit checks."""

STARTUP_SECONDS = 1.0
"""Delay before the first limit check, which lets a small model load and produce a result with statistics."""

GRACE_SECONDS = 3.0
"""Time that an interrupted search gets to clean up and reconstruct its traces."""


def command_limits(depth: int | None, states: int | None, seconds: float | None, memory: int | None) -> Limits:
    """Return limits whose clock starts at process start."""
    return Limits(depth, states, seconds, memory, click.get_current_context().obj).begun()


@contextmanager
def enforce_limits(limits: Limits) -> Iterator[None]:
    """Interrupt the block when a limit is reached or a stop signal arrives.

    Raises: `LimitExceeded` or `KeyboardInterrupt`, repeatedly if the block suppresses it.
    """
    watchdog = _Watchdog(limits)
    handlers = {**dict.fromkeys(STOP_SIGNALS, watchdog.on_stop_signal), signal.SIGALRM: watchdog.poll}
    with handle_signals(handlers), repeating_lost_stops(watchdog.end_grace):
        if (limits.seconds, limits.memory) != (None, None):
            watchdog.start_timer()
        try:
            yield
        finally:
            signal.setitimer(signal.ITIMER_REAL, 0)


class _Watchdog:
    def __init__(self, limits: Limits) -> None:
        self._limits = Limits(seconds=limits.seconds, memory=limits.memory, since=limits.since)
        self._statistics = Statistics()
        self._due = time.monotonic() + STARTUP_SECONDS
        self._cause: BaseException | None = None

    def start_timer(self) -> None:
        signal.setitimer(signal.ITIMER_REAL, POLL_SECONDS, POLL_SECONDS)

    def end_grace(self) -> None:
        self._due = time.monotonic()

    def on_stop_signal(self, number: int, frame: FrameType | None) -> None:
        self._interrupt(KeyboardInterrupt())

    def poll(self, number: int, frame: FrameType | None) -> None:
        # A search that detected the limit itself gets the grace period to report its result.
        if time.monotonic() < max(self._due, LimitExceeded.latest + GRACE_SECONDS):
            return
        if self._cause is not None:
            self._interrupt(self._cause)
        try:
            self._limits.check(self._statistics)
        except LimitExceeded as reached:
            self._interrupt(reached)

    def _interrupt(self, cause: BaseException) -> None:
        self._cause, self._due = cause, time.monotonic() + GRACE_SECONDS
        self.start_timer()
        raise cause
