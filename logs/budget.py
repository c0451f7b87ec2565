"""A deterministic limit on the work that properties and history variables may cause on a long log."""

from __future__ import annotations

from collections import Counter
from typing import Any

from ..models.language import Map
from ..models.semantics.domains import SparseMap

FREE_STATES = 1000
"""Number of states at the start of a log in which everything is evaluated."""

FREE_SIZE = 64
"""Size of the largest collection that costs nothing."""

INITIAL_CREDIT = 20_000
CREDIT_PER_STATE = 1

_COLLECTIONS = (tuple, frozenset, list, set)


class OverBudget(Exception):
    """An evaluation needs a large collection that it cannot afford, or a dropped history variable."""


class Budget:
    """One account per property and history variable. Credit grows linearly with the number of states.

    While `suspended` is set, everything is allowed.
    """

    def __init__(self, unlimited: bool) -> None:
        self.unlimited = unlimited
        self.suspended = False
        self.states = 0
        self._spent: Counter[object] = Counter()

    def allows(self, account: object) -> bool:
        """Return whether an account may use large collections."""
        credit = INITIAL_CREDIT + CREDIT_PER_STATE * self.states
        return self._spent[account] <= credit or self.states <= FREE_STATES or self.unlimited or self.suspended

    def charge(self, account: object, size: int) -> None:
        """Charge for one use of a collection. The quadratic term covers nested loops and slices."""
        if size > FREE_SIZE:
            self._spent[account] += size + size * size // 256


def size_of(value: Any) -> int:
    """Return the length of a collection, or of the longest one in a map; 0 for other values."""
    if type(value) is int:
        return 0
    if isinstance(value, SparseMap):
        value = Map(value.present)
    if type(value) is Map:
        return max([len(value), *map(size_of, value.values())])
    return len(value) if isinstance(value, _COLLECTIONS) else 0
