"""Searches and simulations whose bounds quorate chooses."""

from __future__ import annotations

from dataclasses import replace
from functools import partial

from ....traces import Trace
from ...core import ModelFailed, SearchResult, WalkOptions
from ...runtime.deadline import Deadline
from ...strategies.auto_bounds.driver import AutomaticCheck, search_with_automatic_bounds
from ...strategies.auto_bounds.long_walks import LongWalks
from ...strategies.bounds.facts import Bounds
from ...strategies.problem import CompiledProblem
from ...strategies.query import SearchQuery
from ...strategies.scheduler import Scheduler
from ...strategies.simulation import run_simulation
from ..diagnosis.explosion import diagnose_early
from ..planning.plan import Plan, SearchSettings
from ..planning.rules import describe_later_error, find_earlier_violation
from ..requests.request import BoundsMode


def search_automatically(
    scheduler: Scheduler,
    plan: Plan,
    search: SearchSettings,
    compiled: CompiledProblem,
    query: SearchQuery,
    broken_rule: Trace | None,
) -> SearchResult:
    """Search with automatic bounds. If the model raises an error after a broken rule, look for a violation too."""
    request = plan.request
    seed = plan.request.seed
    budget = None if search.seconds is None else Deadline.after(search.seconds, query.options.limits.since)
    is_repeated = plan.safety is not None and search is not plan.safety
    walks_far = not (request.begin or is_repeated)  # long walks need bounds that a start state may not suit
    diagnose = partial(diagnose_early, plan, compiled)
    try:
        return search_with_automatic_bounds(
            scheduler, compiled, query, budget, seed, broken_rule=broken_rule, walks_far=walks_far, diagnose=diagnose
        )
    except ModelFailed as error:
        if not walks_far or not (broken_rule := find_earlier_violation(error)):
            raise
        bounds = Bounds.of(compiled.program, plan.protocol, pinned=query.pinned)
        found = AutomaticCheck(query, bounds, seed, budget, broken_rule=broken_rule).find_despite_errors(scheduler)
        if found is None:
            raise
        return replace(found, warnings=(*found.warnings, describe_later_error(error)))


def simulate(query: SearchQuery, search: SearchSettings, walks: WalkOptions, seed: int) -> SearchResult:
    """Take random walks. With automatic bounds, they are steered like the long walks of a check."""
    is_automatic = search.bounds is BoundsMode.AUTOMATIC
    if is_automatic:
        focus = LongWalks(query, Bounds.of(query.program, query.protocol, pinned=query.pinned), seed).focus()
        query = replace(query, options=replace(query.options, focus=focus))
    return run_simulation(query, search.engine, walks, wider=is_automatic)
