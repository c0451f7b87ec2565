"""One exhaustive search within fixed bounds."""

from __future__ import annotations

from dataclasses import replace

from ..core import Options, Progress, SearchResult
from ..core.watchdog import enforce_time_limit
from ..runtime.meter import measuring
from ..strategies.exhaustive import explore
from ..strategies.network_levels import check_unbounded_with_fallback
from ..strategies.problem import CompiledProblem
from .planning.plan import Plan, SearchSettings


def search_options(plan: Plan, search: SearchSettings, progress: Progress) -> Options:
    """Return the options with which an engine runs a search. Its limits start now."""
    request = plan.request
    return Options(
        limits=search.limits.begun(),
        deadlock=search.deadlock,
        go_on=request.keep_going,
        progress=progress,
        threads=request.threads,
        cached=not request.no_cache,
        hash_seed=request.hash_seed,
        known_assertion=plan.known_assertion,
        state_limit=request.state_limit,
    )


def explore_fixed_bounds(search: SearchSettings, compiled: CompiledProblem, options: Options) -> SearchResult:
    """Explore the state space within fixed bounds."""
    with enforce_time_limit(options.limits):
        if search.optional:  # it ends at a reading of the meter, which is exact only with one thread
            with measuring():
                return _explore(search, compiled, replace(options, is_metered=True, threads=1))
        return _explore(search, compiled, options)


def _explore(search: SearchSettings, compiled: CompiledProblem, options: Options) -> SearchResult:
    if search.scale is not None:
        from ..strategies.checkpoints.sharded import (
            explore_sharded,  # imports numpy, which takes longer than a small check
        )

        return explore_sharded(search.scale, search.engine, compiled, options, any_messages=search.unbounded_network)
    if search.unbounded_network:
        return check_unbounded_with_fallback(
            compiled,
            lambda problem, given, _: explore(search.engine, problem, given),
            options,
            native=search.engine != "reference",
            has_short_turn=search.has_short_turn,
        )
    return explore(search.engine, compiled, options)
