"""Limits on encoding, solving and inference: a time that the user has set, or else an amount of counted work.

Work is counted in operations and in Z3's resource units, so a slow or busy machine gets as far as a fast one.
"""

from __future__ import annotations

import math
import time
from collections.abc import Iterator
from contextlib import contextmanager
from contextvars import ContextVar
from dataclasses import dataclass
from typing import Final

STUCK_SECONDS = 600.0
"""The time after which one query or search ends whatever its count, since Z3 does not count all that it does."""


class Cost:
    """The seconds that each counted operation takes, roughly."""

    TERM: Final = 1e-5
    EXPRESSION: Final = 1e-5
    SMT_UNIT: Final = 6e-7
    SAT_UNIT: Final = 2.5e-7
    SAMPLED_STEP: Final = 6e-4
    TABLE_CELL: Final = 4e-8
    EVALUATION: Final = 3e-6
    CLAUSE: Final = 2e-5
    BRANCH: Final = 4e-6


@dataclass(frozen=True)
class Work:
    """An amount of counted work, as the sum of its costs."""

    seconds: float


Limit = float | Work | None
"""Seconds on the clock, counted work, or no limit."""


class LimitReached(Exception):
    """The time or the work is used up."""


@dataclass
class _Meter:
    work: float = 0.0


_METER = _Meter()


def spend(cost: float) -> None:
    """Count work."""
    _METER.work += cost


def scale_limit(limit: Limit, share: float) -> Limit:
    """Return a share of a limit."""
    if isinstance(limit, Work):
        return Work(limit.seconds * share)
    return None if limit is None else limit * share


@dataclass(frozen=True)
class Deadline:
    """The readings of the clock and of the counted work at which a limit is reached."""

    moment: float = math.inf
    work: float = math.inf

    @classmethod
    def after(cls, limit: Limit) -> Deadline:
        """Return the end of a limit that starts now."""
        if limit is None:
            return cls()
        if isinstance(limit, Work):
            return cls(work=_METER.work + limit.seconds)
        return cls(moment=time.monotonic() + limit)

    @property
    def is_over(self) -> bool:
        """Whether the limit is reached."""
        return _METER.work >= self.work or time.monotonic() >= self.moment


_NEVER = Deadline()
_DEADLINE = ContextVar("deadline", default=_NEVER)


@contextmanager
def limited(limit: Limit) -> Iterator[None]:
    """Limit the encoder and the solver within the block. An enclosing limit stays in force."""
    outer, inner = _DEADLINE.get(), Deadline.after(limit)
    token = _DEADLINE.set(Deadline(min(outer.moment, inner.moment), min(outer.work, inner.work)))
    try:
        yield
    finally:
        _DEADLINE.reset(token)


def remaining_seconds() -> float:
    """Return the time that one query may take."""
    moment = _DEADLINE.get().moment
    return STUCK_SECONDS if moment == math.inf else moment - time.monotonic()


def remaining_work() -> float:
    """Return the work that is left, which may be infinite."""
    return _DEADLINE.get().work - _METER.work


def is_over() -> bool:
    """Return whether the limit is reached."""
    return _DEADLINE.get().is_over


def check_deadline(cost: float = 0.0) -> None:
    """Count some work. Raises: `LimitReached`."""
    _METER.work += cost
    if _DEADLINE.get().is_over:
        raise LimitReached
