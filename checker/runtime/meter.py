"""The work that this process has done, counted so that it is the same on every machine.

The unit is the *nominal second*: about what one core of a busy CI runner does in a second. Machine code adds an
estimate of its instructions for each call and each turn of a loop. The estimate comes from the kernel source, so
optimisation does not change it. Python code that searches charges a fixed price for each step.
"""

from __future__ import annotations

import ctypes
import math
import threading
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field

PER_SECOND = 4_000_000_000
"""The instructions in a nominal second."""

STEP_SECONDS = 150e-6
"""The price of a successor on the reference engine, with its properties."""

LOCAL_STEP_SECONDS = 30e-6
"""The price of running one method of one process in Python."""

COUNTER = ctypes.c_int64(0)
"""The instructions so far. It is exact only while one thread at a time runs metered code."""


def work_done() -> float:
    """Return the nominal seconds so far."""
    return COUNTER.value / PER_SECOND


def charge(seconds: float) -> None:
    """Count work that Python has done."""
    COUNTER.value += int(seconds * PER_SECOND)


@dataclass
class Cost:
    """The nominal seconds that a run took, and those that each of its `builds` of machine code takes to compile.

    A build is listed even if it came from a cache, whose contents must not decide what a check can afford.
    """

    seconds: float = 0.0
    builds: dict[str, float] = field(default_factory=dict)
    room: dict[str, int] = field(default_factory=dict)
    """The levels of `Room` with which its machine code ran in the end."""


_open: list[Cost] = []


def note_build(key: str, seconds: float) -> None:
    """Record that the current run needs a build."""
    for cost in _open:
        cost.builds[key] = seconds


def note_room(room: dict[str, int]) -> None:
    """Record the room of the current run."""
    for cost in _open:
        cost.room = room


@contextmanager
def measuring() -> Iterator[Cost]:
    """Count from zero within a block, and yield its cost, which is complete at the end."""
    cost, before = Cost(), COUNTER.value
    COUNTER.value = 0
    _open.append(cost)
    _set_aside.append(before)
    try:
        yield cost
    finally:
        _open.pop()
        cost.seconds = work_done()
        COUNTER.value += _set_aside.pop()


_set_aside: list[int] = []
"""The readings of the counter at the start of each open measurement."""


def total_work() -> float:
    """Return the nominal seconds so far, with those before the current measurement."""
    return (sum(_set_aside) + COUNTER.value) / PER_SECOND


@dataclass(eq=False)
class Allowance:
    """The work that a block may do. It `is_spent` if that has ended the block."""

    end: float
    is_spent: bool = False

    @property
    def remaining(self) -> float:
        """The nominal seconds that are left."""
        return self.end - total_work()


class _Spent(BaseException):
    """Raised to end the block of an allowance. No handler of errors or of limits may take it for its own."""


class _Allowances(threading.local):
    def __init__(self) -> None:
        self.open: list[Allowance] = []


_allowances = _Allowances()


@contextmanager
def allowing(seconds: float) -> Iterator[Allowance]:
    """End a block without an error at the first `check_allowance` after so many nominal seconds."""
    allowance = Allowance(total_work() + seconds)
    _allowances.open.append(allowance)
    try:
        yield allowance
    except _Spent:
        if not allowance.is_spent:
            raise
    finally:
        _allowances.open.pop()


@contextmanager
def exempt_from_allowances() -> Iterator[None]:
    """Count the work of a block, but take none of it from the open allowances. It is for a short cross-check."""
    allowances, _allowances.open, before = _allowances.open, [], total_work()
    try:
        yield
    finally:
        _allowances.open = allowances
        for allowance in allowances:
            allowance.end += total_work() - before


def remaining_allowance() -> float:
    """Return the nominal seconds until one of the open allowances is spent."""
    return min((allowance.remaining for allowance in _allowances.open), default=math.inf)


def check_allowance() -> None:
    """End the outermost block of `allowing` that has done its work. Call it only at points that a search determines."""
    for allowance in _allowances.open:
        if allowance.remaining < 0:
            allowance.is_spent = True
            raise _Spent


@contextmanager
def uncounted() -> Iterator[None]:
    """Leave out the work of a block. It is for work that falls to whichever run comes first."""
    before = COUNTER.value
    try:
        yield
    finally:
        COUNTER.value = before
