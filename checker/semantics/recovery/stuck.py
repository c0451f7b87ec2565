"""The evidence that a state is stuck, and how certain it is."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass, field
from functools import cached_property
from itertools import islice
from typing import NamedTuple

from .predicates import Down
from .search import Effort, RecoverySearch, Undecided
from .system import Point

LATER_STATES = 30
"""The number of later states that are tried in order to rule out a bound as the cause."""


class Certainty(NamedTuple):
    """Whether a bound could be the reason that a state is stuck.

    It `is_certain` if the state leads to a closed set of states that no bound limits. Otherwise, raising `bounds` by
    `headroom` did not help, and `doubts` names the other limits that were not ruled out.
    """

    is_certain: bool
    headroom: int
    bounds: tuple[str, ...]
    doubts: tuple[str, ...]


@dataclass(frozen=True)
class Stuck:
    """Evidence that a goal is unreachable from a state while the processes in `down` stay down.

    `start` is the state of `search` at which recovery starts. It `meets_failure` if a step from some later state raises
    an error or exceeds a literal range. `pruned` has the bounds that stopped such a step.
    """

    down: Down
    search: RecoverySearch = field(compare=False, repr=False)
    start: Point = field(compare=False, repr=False)
    assess: Callable[[], Certainty] = field(compare=False, repr=False)
    meets_failure: bool = field(default=False, compare=False)
    pruned: frozenset[str] = field(default=frozenset(), compare=False)

    @cached_property
    def certainty(self) -> Certainty:
        """The result of `assess`. That takes many searches, which only the state that is reported is worth."""
        return self.assess()


def leads_to_trap(near: RecoverySearch, far: RecoverySearch, start: Point) -> bool:
    """Return whether some later state has a search that hits no bound and does not grow with the headroom."""
    if not far.system.states.only_pads(with_messages=far.system.keeps_messages):
        return False  # a later state has no known counterpart
    for point in islice(near.later_points(start), LATER_STATES):
        same = far.system.translate(point, near.system)
        if _is_closed(near, point) and _is_closed(far, same) and near.closure == far.closure:
            return True
    return False


def _is_closed(search: RecoverySearch, point: Point) -> bool:
    try:
        return not search.can_recover(point, Effort.SMALL) and not search.system.pruned
    except Undecided:
        return False
