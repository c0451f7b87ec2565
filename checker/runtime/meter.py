"""The work that this process has done, counted so that it is the same on every machine.

The unit is the *nominal second*: about what one core of a busy CI runner does in a second. Machine code adds an
estimate of its instructions for each call and each turn of a loop. The estimate comes from the kernel source, so
optimisation does not change it. Python code that searches charges a fixed price for each step.
"""

from __future__ import annotations

import ctypes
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


_open: list[Cost] = []


def note_build(key: str, seconds: float) -> None:
    """Record that the current run needs a build."""
    for cost in _open:
        cost.builds[key] = seconds


@contextmanager
def measuring() -> Iterator[Cost]:
    """Count from zero within a block, and yield its cost, which is complete at the end."""
    cost, before = Cost(), COUNTER.value
    COUNTER.value = 0
    _open.append(cost)
    try:
        yield cost
    finally:
        _open.pop()
        cost.seconds = work_done()
        COUNTER.value += before


@contextmanager
def uncounted() -> Iterator[None]:
    """Leave out the work of a block. It is for work that falls to whichever run comes first."""
    before = COUNTER.value
    try:
        yield
    finally:
        COUNTER.value = before
