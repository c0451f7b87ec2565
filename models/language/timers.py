"""Timers with durations."""

from __future__ import annotations

import sys
from abc import ABC
from collections.abc import Callable
from typing import Annotated

from .domains import Range
from .errors import Place
from .records import record

MAX_DURATION = 10**12
MAX_TIMERS = 8
"""The number of timer fields that a process may have."""


class Timer(ABC):
    """A running timer, in a process field such as `lease: Timer | None = volatile(None)`.

    `self.lease = Timer(10)` starts it or starts it again, `self.lease = self.asked` shares the deadline of another, and
    `self.lease = None` stops it. The field becomes None by itself when the timer expires. `duration` is a positive
    integer in any unit. The protocol must declare `Clocks` among its faults.
    """

    _outlasts: Callable[[Timer], bool]

    def __init__(self, duration: int) -> None:
        caller = sys._getframe(1)
        self._duration = duration
        self._place = Place(caller.f_code.co_filename, caller.f_lineno)

    def __repr__(self) -> str:
        return f"Timer({self._duration})"


@Timer.register  # so that `isinstance(self.lease, Timer)` means the same in every engine
@record
class RunningTimer:
    """A timer as a state stores it. Ghost fields have its duration and identity.

    `slot` is the position of its field among the timers of its process, so that a copy shows its source until the step
    ends. The timers that a step starts are numbered from `MAX_TIMERS`.
    """

    slot: Annotated[int, Range(0, 2 * MAX_TIMERS - 1)]

    def __repr__(self) -> str:
        return "Timer(...)"


def outlasts(first: Timer | None, second: Timer | None, /) -> bool:
    """Return whether both timers run, and `first` is known to expire later: `outlasts(server.key, client.valid)`.

    Use it in lemmas, on the fields themselves. A process cannot observe it.
    """
    return first is not None and second is not None and first._outlasts(second)
