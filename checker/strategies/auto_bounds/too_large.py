"""The answer of a default check whose declared bounds are too large to finish: lower bounds, and walks.

If `terms=6 entries=4` cannot finish, the result is inconclusive. It can still say that `terms=4 entries=2` holds, and
give the command that checks just that.
"""

from __future__ import annotations

from dataclasses import replace

from ....traces.display.model_values import format_bounds, pluralise
from ...core import Coverage, Parameters
from ...core.run_kinds import Purpose, SearchNetwork
from ...core.runs import Outcome, Search
from ...ir.roles import ParameterRole
from ..bounds import adjust
from ..bounds.facts import Bounds
from ..bounds.smaller_clusters import list_smaller_clusters
from .budget import SECONDS_PER_STATE, Series
from .series import search

LOWER_SECONDS = 24.0
"""The nominal seconds for all searches at lower bounds."""

LOWER_LIMIT = int(LOWER_SECONDS / 4 / SECONDS_PER_STATE)
"""The generated states after which one of them gives up."""


def search_below(bounds: Bounds, initial: Search) -> Series:
    """Raise each bound in turn from its least value towards the declared one, until it is too large.

    Only bounds that merely prune are lowered, so a violation there is one at the declared bounds. If even their
    least values are too large, the clusters shrink.
    """
    best = _least(bounds)
    names = [name for name in bounds.raisable if best[name] < bounds.declared[name]]
    names.sort(key=lambda name: bounds.roles[name] is ParameterRole.FAULTS)
    network = SearchNetwork.UNBOUNDED if initial.any_messages else SearchNetwork.OWN
    run = Search(best, Purpose.LOWER_BOUNDS, network=network, limit=LOWER_LIMIT, bounded_limit=LOWER_LIMIT)
    if not names or not (yield from search(run)).is_exhaustive:
        yield from _search_smaller_clusters(bounds, run)
        return
    while names:
        name = names.pop(0)
        higher = adjust.raise_to(bounds, best, {name: min(2 * best[name] or 1, bounds.declared[name])})
        if higher in (best, bounds.declared):
            continue
        outcome: Outcome = yield from search(replace(run, parameters=higher))
        if outcome.is_exhaustive:
            best = higher
            names.append(name)


def _search_smaller_clusters(bounds: Bounds, least: Search) -> Series:
    """Search ever smaller clusters, until a search finishes."""
    for current in list_smaller_clusters(bounds, least.parameters):
        outcome: Outcome = yield from search(replace(least, parameters=current, stands_for=least.parameters))
        if outcome.is_exhaustive:
            return


def _least(bounds: Bounds) -> Parameters:
    least = adjust.without_faults(bounds, adjust.lowest(bounds, 1))
    return adjust.set_to(bounds, least, {name: min(1, least[name]) for name in bounds.other_ranges})


def describe_too_large(coverage: Coverage) -> str:
    """Return the reason of the result: what was too large, and what was covered instead."""
    given = coverage.given
    lower = coverage.passes_with
    if lower is None:
        parts = ["no violation found, but the declared bounds are too large to finish"]
    else:
        names = [name for name in given if type(lower[name]) is int and lower[name] != given[name]]
        parts = [
            f"no violation found, but too large to finish with {format_bounds({name: given[name] for name in names})}",
            f"exhaustive with {format_bounds({name: lower[name] for name in names})}",
        ]
    if coverage.walked:
        raised = [name for name, value in coverage.widest.items() if value != given[name]]
        steps = pluralise(coverage.walked, "random step")
        parts.append(f"{steps}, up to {coverage.format_widest(raised)}" if raised else steps)
    return "; ".join(parts)
