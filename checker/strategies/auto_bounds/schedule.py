"""The bound schedule: the order in which increasing bounds are explored exhaustively."""

from __future__ import annotations

from collections import Counter
from collections.abc import Mapping

from ....models.language import Size
from ...core import Parameters
from ..bounds import Bounds

ITERATION_TIME_SHARE = 0.35
"""Fraction of the remaining time for one iteration, unless it is the first or has no alternative."""

MIN_ITERATION_SECONDS = 2.0
"""Minimum time for an iteration. Less would barely cover compilation."""

STATES_PER_SECOND = 300_000
"""A conservative search rate, used to estimate the time for a size whose state count is known."""


class BoundSchedule:
    """A schedule that raises one parameter at a time, starting from the bounds already explored.

    `explored` holds the highest bounds explored exhaustively, or None. `initial_pending` is true until the initial
    bounds are finished or abandoned. `unlimited` names the fault counts of which that search covered every value.
    """

    def __init__(self, bounds: Bounds) -> None:
        self.bounds = bounds
        self.explored: Parameters | None = None
        self.unlimited: tuple[str, ...] = ()
        self._pruning: frozenset[str] = frozenset()
        self._names = list(bounds.order)
        self._sizes = [size for size in type(bounds.protocol).sizes if size.parameters]
        self._raise_counts: Counter[str] = Counter()
        self._current = ""
        self._too_large: set[str] = set()
        self._incomparable: set[str] = set()
        self._is_final_round = False
        self.initial_pending = True

    def next(self, remaining: float) -> tuple[Parameters, float] | None:
        """Return the next bounds and their share of the `remaining` seconds, or None if all were tried."""
        self._current = ""
        if self.explored is None:
            # reserve time to fall back to bounded messages if the unbounded network has too many states
            seconds = ITERATION_TIME_SHARE * remaining if self.bounds.any_messages else remaining
            return (self.bounds.given, seconds) if self.initial_pending else None
        sized = self._next_size(self.explored, remaining)
        if sized is not None:
            return sized, max(MIN_ITERATION_SECONDS, remaining / 2)
        self._current = self._choose_parameter()
        if not self._current:
            return None
        return self.bounds.increase(self.explored, self._current), remaining if self._is_final_round else max(
            MIN_ITERATION_SECONDS, ITERATION_TIME_SHARE * remaining
        )

    def _next_size(self, explored: Parameters, remaining: float) -> Parameters | None:
        """Return the protocol's next named size that exceeds the explored bounds and fits the time."""
        while self._sizes:
            size = self._sizes.pop(0)
            wanted = self.bounds.update(explored, size.parameters)
            if wanted != explored and self.bounds.subsumes(wanted, explored) and self._has_time(size, remaining):
                return wanted
        return None

    def _has_time(self, size: Size, remaining: float) -> bool:
        """Return whether a size can be explored in half the remaining time; true if its state count is unknown."""
        counts = None if self.bounds.any_messages else size.symmetric or size.figures
        return not counts or counts.distinct < STATES_PER_SECOND * remaining / 2

    def _choose_parameter(self) -> str:
        """Return the least-raised parameter. Those that timed out are retried only when no other is left."""
        free = [name for name in self.raisable() if name not in self._too_large | self._incomparable]
        if not free and self._too_large and not self._is_final_round:
            self._is_final_round = True
            self._too_large.clear()
            free = [name for name in self.raisable() if name not in self._incomparable]
        return min(free, key=lambda name: (self._cost(name), self._names.index(name)), default="")

    def _cost(self, name: str) -> int:
        # an extra fault, value or process grows the state space more than a longer range does
        return self._raise_counts[name] * (3 if self.bounds.is_size(name) else 1)

    def raisable(self) -> list[str]:
        """Return the parameters for which a higher value could add states."""
        current = self.bounds.given if self.explored is None else self.explored
        limited = (name for name in self._names if name not in self.unlimited)
        candidates = (name for name in limited if self.bounds.can_be_raised(name, self._pruning))
        return [name for name in candidates if self.bounds.increase(current, name) != current]

    def unraised(self) -> tuple[str, ...]:
        """Return the parameters for which a higher value could add states, but that are fixed or cannot be raised."""
        return self.bounds.left_unraised(self._pruning, [*self.raisable(), *self.unlimited])

    @property
    def is_complete(self) -> bool:
        """Whether a search was exhaustive and no bound is left to raise."""
        return self.explored is not None and not self.raisable()

    def mark_explored(self, bounds: Parameters, cut: Mapping[str, int]) -> bool:
        """Record an exhaustive search, and return whether its bounds subsume those explored before.

        `cut` counts the steps that each bound pruned.
        """
        previous = self.bounds.given if self.explored is None else self.explored
        if not self.bounds.subsumes(bounds, previous):
            return False
        self.initial_pending = False
        self.restart_from(bounds, cut)
        return True

    def restart_from(self, bounds: Parameters, cut: Mapping[str, int]) -> None:
        """Continue from bounds that were explored exhaustively, although some may be lower than before."""
        previous = self.bounds.given if self.explored is None else self.explored
        self._raise_counts.update(name for name in self._names if bounds[name] > previous[name])
        self.explored, self._pruning = bounds, frozenset(name for name, times in cut.items() if times)

    def mark_incomparable(self) -> None:
        """Record that the last search finished but does not subsume earlier ones, as with a larger cluster."""
        self._incomparable.add(self._current)

    def mark_unfinished(self, *, invalid: bool) -> None:
        """Record that the last search ran out of resources or, if `invalid`, had invalid bounds."""
        self.initial_pending = False
        if self._current and invalid:
            self._names.remove(self._current)
        elif self._current:
            self._too_large.add(self._current)
