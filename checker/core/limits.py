"""Resource limits. A search that reaches one is inconclusive."""

from __future__ import annotations

import time
from dataclasses import dataclass, replace

from ..runtime.deadline import Deadline
from ..runtime.resources import exceeds_memory
from ..runtime.stop import LimitExceeded, Stop
from .statistics import Statistics


@dataclass(frozen=True)
class Limits:
    """Resource limits of a search. None means unlimited."""

    depth: int | None = None
    """States on a path, including the initial state."""
    states: int | None = None
    """Distinct states."""
    seconds: float | None = None
    """Wall-clock time."""
    memory: int | None = None
    """Memory of the whole process, in bytes."""
    since: float | None = None
    """The `time.monotonic()` value from which `seconds` counts. The default is the start of each search."""

    def begun(self) -> Limits:
        """Return these limits with the clock started, so that work before the search counts too."""
        return self if self.since is not None else replace(self, since=time.monotonic())

    @property
    def time(self) -> Limits:
        """The time limit alone."""
        return Limits(seconds=self.seconds, since=self.since)

    @property
    def deadline(self) -> Deadline | None:
        """The time limit as a deadline, if there is one."""
        return None if self.seconds is None else Deadline.after(self.seconds, self.since)

    def check(self, statistics: Statistics) -> None:
        """Raise `LimitExceeded` if the state, time or memory limit has been reached."""
        if self.states is not None and statistics.distinct >= self.states:
            raise LimitExceeded(Stop.at_states(self.states))
        since = statistics.started if self.since is None else self.since
        if self.seconds is not None and time.monotonic() - since >= self.seconds:
            raise LimitExceeded(Stop.at_time(self.seconds))
        if self.memory is not None and exceeds_memory(self.memory):
            raise LimitExceeded(Stop.at_memory(self.memory))
