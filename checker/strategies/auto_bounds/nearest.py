"""The searches that raise one bound by one step, which go before all that raise several.

A stale read may need just one more operation than the model declares. If that search is costly, those with one more
operation and one more term cannot finish, and their work is better spent on it.
"""

from __future__ import annotations

from collections.abc import Sequence

from ...core.runs import Outcome, Run, Search
from ...parameters import ParameterRole
from ..bounds.facts import Bounds
from ..bounds.frontier import find_frontier
from .budget import Series
from .series import GROWTH, on_network_of, search

NEAREST_SHARE = 0.5
"""Their part of what the initial search has left. The rest is for the rows that lower a bound to raise another."""


def search_nearest(planned: Sequence[Run], bounds: Bounds, initial: Outcome) -> Series:
    """Do the searches that can add states to the `initial` one, first those whose bound has pruned it most.

    A range always gets its search. A fault count or a capacity gets one only if that is likely to finish.
    """
    assert initial.result is not None
    pruned = initial.result.cut
    raisable = find_frontier(bounds, initial.result).next
    runs = [run for run in planned if isinstance(run, Search) and run.raises in raisable]
    runs.sort(key=lambda run: pruned.get(run.raises, 0), reverse=True)
    for run in runs:
        # A higher range allows new behaviour, and is worth even a search that cannot finish.
        may_finish = GROWTH * initial.result.generated_states <= run.limit
        if may_finish or bounds.roles[run.raises] is ParameterRole.BOUND:
            yield from search(on_network_of(initial, run))
