"""Tell a process that hangs from one that is only slow, or whose machine was paused, or that is finding a trace."""

from __future__ import annotations

import math
import mmap
import time
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass

LONGEST_LOOK = 1.0
"""The most seconds that count between two looks at a worker. After a longer gap, it probably could not run either."""

_NEWS_BYTES = 1024


class Pulse:
    """Memory that a forked worker shares with its parent. The worker changes a number there as its search goes on."""

    def __init__(self) -> None:
        self._cell = memoryview(mmap.mmap(-1, 8)).cast("q")
        self._tracing = mmap.mmap(-1, _NEWS_BYTES)
        self._seen = 0
        self._looked = time.monotonic()
        self._still_seconds = 0.0

    def adopt(self) -> None:
        """Let `note_progress` and `note_tracing` in this process write to this pulse."""
        _own[:] = [self]
        _trace_work.news = None  # a worker may be forked while its parent passes on the news of another

    @contextmanager
    def watching_this_process(self) -> Iterator[None]:
        """Do the same within a block, for a signal handler that looks at it."""
        earlier = list(_own)
        self.adopt()
        try:
            yield
        finally:
            _own[:] = earlier

    def reset(self) -> None:
        """Count from now, because the worker has shown in another way that it is alive."""
        self._looked, self._still_seconds = time.monotonic(), 0.0

    def still_seconds(self) -> float:
        """Return the time for which the number has stayed the same. Call it regularly."""
        now = time.monotonic()
        self._still_seconds += min(now - self._looked, LONGEST_LOOK)
        self._looked = now
        if self._cell[0] != self._seen:
            self._seen, self._still_seconds = self._cell[0], 0.0
        return self._still_seconds

    @property
    def tracing(self) -> str | None:
        """The news of the violation whose trace the process is finding, which may be empty. None at any other time."""
        if not self._tracing[0]:
            return None
        return self._tracing[1:].partition(b"\0")[0].decode(errors="ignore")


_own: list[Pulse] = []


def note_progress(count: int) -> None:
    """Show a count of the work done so far, if this process has a pulse."""
    for pulse in _own:
        pulse._cell[0] = count


@dataclass
class _TraceWork:
    news: str | None = None
    ended: float = -math.inf


_trace_work = _TraceWork()


def current_tracing() -> str | None:
    """Return `Pulse.tracing` for this process, which need not have a pulse."""
    return _trace_work.news


def note_required_work() -> None:
    """Show that this process is doing work which, like finding a trace, no time budget ends."""
    _trace_work.ended = time.monotonic()


def last_traced() -> float:
    """Return the latest `time.monotonic` at which this process was finding a trace, or doing such work."""
    return _trace_work.ended if _trace_work.news is None else time.monotonic()


def note_tracing(news: str | None) -> None:
    """Set `Pulse.tracing` for this process."""
    _trace_work.ended, _trace_work.news = last_traced(), news
    for pulse in _own:
        if news is not None:
            pulse._tracing[1:] = news.encode()[: _NEWS_BYTES - 1].ljust(_NEWS_BYTES - 1, b"\0")
        pulse._tracing[0] = news is not None


def pass_on_tracing[Key](pulses: Mapping[Key, Pulse]) -> list[Key]:
    """Show in this process that its workers are finding traces, and return the keys of those that are."""
    tracing = {key: news for key, pulse in pulses.items() if (news := pulse.tracing) is not None}
    note_tracing(max(tracing.values(), key=bool, default=None))
    return list(tracing)


@contextmanager
def finding_trace(news: str = "") -> Iterator[None]:
    """Mark a block that finds the trace of a violation. No time budget ends it, and progress lines show the news."""
    earlier = current_tracing()
    note_tracing(news or earlier or "")
    try:
        yield
    finally:
        note_tracing(earlier)
