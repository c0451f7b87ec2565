"""A time budget."""

from __future__ import annotations

import math
import time
from collections.abc import Callable
from dataclasses import dataclass, replace

Clock = Callable[[], float]
"""Return the current time in seconds, as `time.monotonic` does."""


@dataclass(frozen=True)
class Deadline:
    """A budget of `seconds` that counts from the time `since` on a clock, which tests can replace."""

    seconds: float
    since: float
    clock: Clock = time.monotonic

    @classmethod
    def after(cls, seconds: float, since: float | None = None, clock: Clock = time.monotonic) -> Deadline:
        """Return a budget that counts from `since`, by default from now."""
        return cls(seconds, clock() if since is None else since, clock)

    @classmethod
    def until(cls, end: float) -> Deadline:
        """Return the budget from now to a `time.monotonic` value, rounded for messages."""
        now = time.monotonic()
        return cls(round(max(0.0, end - now), 1), now)

    @property
    def elapsed(self) -> float:
        """The seconds used so far."""
        return self.clock() - self.since

    @property
    def remaining(self) -> float:
        """The seconds left, which are negative after the deadline."""
        return self.seconds - self.elapsed

    @property
    def is_over(self) -> bool:
        """Whether no time is left."""
        return self.remaining <= 0

    def extended(self, seconds: float) -> Deadline:
        """Return this budget with more time."""
        return replace(self, seconds=self.seconds + seconds)

    def with_at_least(self, seconds: float) -> Deadline:
        """Return this budget, extended if fewer than `seconds` remain."""
        return replace(self, seconds=max(self.seconds, self.elapsed + seconds))


NEVER = Deadline(math.inf, 0.0)
