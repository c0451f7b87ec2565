"""The order of the searches above the declared bounds.

Each stage waits for the one before it, although that may leave a worker idle. It then knows which of its searches are
covered already, and which cannot finish.
"""

from __future__ import annotations

from collections.abc import Callable, Sequence

from ...core.runs import Outcome, Run
from ..bounds.facts import Bounds
from ..bounds.frontier import find_frontier
from .budget import MAX_SEARCH_SECONDS, Part, Series, reserve, share_budget, weigh, with_share
from .combinations import search_affordable
from .nearest import NEAREST_SHARE, search_nearest
from .raising import search_by_cost
from .required import Required, change_leader, has_costly_steps
from .series import Known, follow, on_network_of


def search_higher_bounds(
    bounds: Bounds, initial: Outcome, required: Required, attempts: Sequence[Outcome] = ()
) -> Series:
    """Search on the network of `initial`, perhaps after some unbounded `attempts`. Return all outcomes."""
    assert initial.result is not None
    is_final = not any(find_frontier(bounds, initial.result))
    # With costly steps, a search is not started if the growth from the initial one says that it cannot finish.
    baseline = initial if has_costly_steps(bounds.program) else None

    def part(planned: Sequence[Run], series: Callable[..., Series], *arguments: object) -> Part:
        runs = [on_network_of(initial, run) for run in planned]
        is_resized = any(run.parameters[name] != bounds.declared[name] for run in runs for name in bounds.clusters)
        if is_final and not is_resized:  # no bound has limited the initial search, so only another size is new
            runs = []
        return weigh(runs, series(runs, *arguments))

    def together(known: Sequence[Outcome]) -> Part:
        return part(required.together, follow, bounds, baseline, Known(known, bounds.only_pruning))

    # 1. One bound, one step higher.
    nearest = yield from with_share(NEAREST_SHARE, search_nearest(required.nearest, bounds, initial))
    outcomes = [initial, *attempts, *nearest]

    # 2. The searches that may lead the result. A nearest search cannot, so it must not count as covering one of them.
    abandoned = [outcome for outcome in nearest if not outcome.is_exhaustive]
    leader_change = part(required.leader_change, change_leader)
    if required.repeats_leader_change:  # side by side, both would do the same search
        changed = yield from share_budget([leader_change, reserve(together(()).weight)])
        outcomes += changed
        outcomes += yield from share_budget([together([*abandoned, *changed])])
    else:
        outcomes += yield from share_budget([leader_change, together(abandoned)])

    # 3. The other rows of the table.
    known = Known(tuple(outcomes), bounds.only_pruning, bounds.interchangeable)
    outcomes += yield from share_budget([part(runs, follow, bounds, baseline, known) for runs in required.series])

    # 4. Whatever the growth of those searches predicts to be affordable.
    known = Known(tuple(outcomes), bounds.only_pruning, bounds.interchangeable)
    combinations = [part(runs, search_affordable, bounds, known) for runs in required.combinations]
    by_cost = Part(MAX_SEARCH_SECONDS, search_by_cost(bounds, initial, outcomes))
    last = yield from share_budget([*combinations, by_cost])
    return [*outcomes, *last]
