"""Watchdog that interrupts a command on a stop signal, at its time or memory limit, or when it hangs."""

from __future__ import annotations

import os
import signal
import sys
import threading
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import replace
from types import FrameType

from ..runtime.pulse import Pulse, last_traced
from ..runtime.signals import STOP_SIGNALS, handle_signals
from ..runtime.stop import LimitExceeded, Stop, StopReason, repeating_lost_stops
from .limits import Limits
from .statistics import Statistics

POLL_SECONDS = 0.05
"""Interval between limit checks."""

STARTUP_SECONDS = 1.0
"""Delay before the first limit check, which lets a small model load and produce a result with statistics."""

GRACE_SECONDS = 3.0
"""Time that an interrupted search gets to clean up and reconstruct its traces."""

AFTER_TRACE_SECONDS = 20.0
"""Time in which a check shrinks and reports a trace that it has found after its budget."""


@contextmanager
def enforce_limits(limits: Limits) -> Iterator[Watchdog]:
    """Interrupt the block when a limit is reached or a stop signal arrives.

    Raises: `LimitExceeded` or `KeyboardInterrupt`, repeatedly if the block suppresses it.
    """
    watchdog = Watchdog(limits)
    handlers = {**dict.fromkeys(STOP_SIGNALS, watchdog.on_stop_signal), signal.SIGALRM: watchdog.poll}
    with handle_signals(handlers), repeating_lost_stops(watchdog.end_grace), watchdog.pulse.watching_this_process():
        if (limits.seconds, limits.memory, limits.stillness) != (None, None, None):
            watchdog.start_timer()
        try:
            yield watchdog
        finally:
            signal.setitimer(signal.ITIMER_REAL, 0)


@contextmanager
def enforce_time_limit(limits: Limits) -> Iterator[None]:
    """Interrupt a stage that has passed its time limit without noticing, as one on a huge state may.

    That needs the timer's signal. So it does nothing outside the main thread, or if the program has its own use for
    that signal. Raises: `LimitExceeded`.
    """
    handler = signal.getsignal(signal.SIGALRM)
    outer = getattr(handler, "__self__", None)
    is_ours = isinstance(outer, Watchdog)
    is_free = is_ours or (handler is signal.SIG_DFL and not signal.getitimer(signal.ITIMER_REAL)[0])
    if limits.seconds is None or not is_free or threading.current_thread() is not threading.main_thread():
        yield
        return
    # A stage that has got as far as a violation must not lose it here. Its engine still obeys the limit.
    watchdog = Watchdog(replace(limits.time.begun(), is_budget=True), outer if is_ours else None)
    was_polling = bool(signal.getitimer(signal.ITIMER_REAL)[1])
    with handle_signals({signal.SIGALRM: watchdog.poll}), repeating_lost_stops(watchdog.end_grace):
        watchdog.start_timer()
        try:
            yield
        finally:
            if not (was_polling or watchdog.has_stopping_outer):
                signal.setitimer(signal.ITIMER_REAL, 0)


class Watchdog:
    """The signal handlers of `enforce_limits`. It also polls for the `outer` one, whose handler it has replaced."""

    def __init__(self, limits: Limits, outer: Watchdog | None = None) -> None:
        self._process = os.getpid()
        self._outer = outer if outer is not None and outer._process == self._process else None
        self._limits = Limits(seconds=limits.seconds, memory=limits.memory, since=limits.since)
        self._stillness = limits.stillness
        self._is_budget = limits.is_budget
        self._started = time.monotonic()
        self._statistics = Statistics()
        self._due = time.monotonic() + STARTUP_SECONDS
        self._cause: BaseException | None = None
        self._refresh: Callable[[], None] | None = None
        self.pulse = Pulse()

    @contextmanager
    def refreshing(self, refresh: Callable[[], None]) -> Iterator[None]:
        """Call a function regularly within a block, whatever that is doing."""
        self._refresh = refresh
        self.start_timer()
        try:
            yield
        finally:
            self._refresh = None

    @property
    def has_stopping_outer(self) -> bool:
        """Whether an outer watchdog needs the timer to repeat its stop."""
        return self._outer is not None and self._outer._cause is not None

    def start_timer(self) -> None:
        """Begin to poll."""
        signal.setitimer(signal.ITIMER_REAL, POLL_SECONDS, POLL_SECONDS)

    def end_grace(self) -> None:
        """Repeat a stop at the next poll."""
        self._due = time.monotonic()

    def on_stop_signal(self, number: int, frame: FrameType | None) -> None:
        """Raise `KeyboardInterrupt`."""
        self._interrupt(KeyboardInterrupt())

    def poll(self, number: int, frame: FrameType | None) -> None:
        """Refresh the display, and raise the stop that is due, if any."""
        if self._outer is not None:
            self._outer.poll(number, frame)
        if self._refresh is not None and _may_draw(frame):
            self._refresh()
        # A search that detected the limit itself gets the grace period to report its result.
        if time.monotonic() < max(self._due, LimitExceeded.latest + GRACE_SECONDS):
            return
        if self._cause is not None:
            self._interrupt(self._cause)
        limits = self._limits
        if self._is_budget and last_traced() > max(self._started, time.monotonic() - AFTER_TRACE_SECONDS):
            limits = replace(limits, seconds=None)
            self.pulse.reset()
        if self._stillness is not None and self.pulse.still_seconds() > self._stillness:
            stop = Stop(f"the check made no progress for {self._stillness:g} s", StopReason.TIME)
            self._interrupt(LimitExceeded(stop))
        try:
            limits.check_resources(self._statistics)
        except LimitExceeded as reached:
            self._interrupt(reached)

    def _interrupt(self, cause: BaseException) -> None:
        self._cause, self._due = cause, time.monotonic() + GRACE_SECONDS
        self.start_timer()
        raise cause


def _may_draw(frame: FrameType | None) -> bool:
    """Return whether a signal handler may run other code: a tracer would record it, and a module may be half loaded."""
    if sys.gettrace() is not None:
        return False
    while frame is not None:
        if frame.f_code.co_filename.startswith("<frozen importlib"):
            return False
        frame = frame.f_back
    return True
