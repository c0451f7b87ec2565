"""A deterministic limit on the work that properties and history variables may cause on a long log.

An invariant that loops over every identifier so far gets slower with each line of the log. It may work for some
seconds. After that it is evaluated only now and then, and the log can no longer be accepted.

The unit of work is an executed line of Python, so the result does not depend on the machine. Charging too little only
costs time, and charging too much costs a verdict.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable
from types import FrameType
from typing import Any

from ..checker.semantics.domains import SparseMap
from ..models.language import Map
from ..models.language.tracing import TraceFunction, Tracing

FREE_STATES = 1000
"""Number of states at the start of a log in which everything is evaluated."""

FREE_SIZE = 64
"""Size of the largest collection that costs nothing."""

INITIAL_CREDIT = 100_000_000
CREDIT_PER_STATE = 2_000
"""The lines that each account may run: some seconds, and for each state about the time that following it takes."""

ITEMS_PER_LINE = 2
"""The items that Python copies or compares in the time of a line, as in a union of sets."""

COUNTING_INTERVAL = 32
"""The number of evaluations of which one has its lines counted, since that makes it several times slower."""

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
        self._uses: Counter[object] = Counter()
        self._lines: Counter[object] = Counter()
        """The latest count of the lines of one evaluation."""
        self._due: set[object] = set()
        """The accounts whose next evaluation is counted."""

    def allows(self, account: object) -> bool:
        """Return whether an account may use large collections."""
        credit = INITIAL_CREDIT + CREDIT_PER_STATE * self.states
        return self._spent[account] <= credit or self.states <= FREE_STATES or self.unlimited or self.suspended

    def run(self, account: object, function: Callable[[], Any]) -> Any:
        """Return the result of an account's function. Count its lines if that is due."""
        if account not in self._due or not self.allows(account):
            return function()
        self._due.remove(account)
        lines = 0

        def count(_frame: FrameType, event: str, _argument: object) -> TraceFunction:
            nonlocal lines
            if event == "line":
                lines += 1
            return count

        try:
            with Tracing(count):
                return function()
        finally:
            self._lines[account] = lines

    def charge(self, account: object, size: int) -> None:
        """Charge for one evaluation or update, whose largest collection has this size."""
        if size <= FREE_SIZE or self.unlimited:
            return
        self._spent[account] += size // ITEMS_PER_LINE + self._lines[account]
        if self._uses[account] % COUNTING_INTERVAL == 0:
            self._due.add(account)
        self._uses[account] += 1


def size_of(value: Any) -> int:
    """Return the length of a collection, or of the longest one in a map; 0 for other values."""
    if type(value) is int:
        return 0
    if isinstance(value, SparseMap):
        value = Map(value.present)
    if type(value) is Map:
        return max([len(value), *map(size_of, value.values())])
    return len(value) if isinstance(value, _COLLECTIONS) else 0
