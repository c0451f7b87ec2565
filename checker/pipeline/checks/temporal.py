"""The temporal phase of a check."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace

from ...core import Limits, Options, Parameters, Progress, SearchResult, TracePrefix
from ...core.watchdog import enforce_time_limit
from ...frontend import compile_model
from ...runtime.deadline import NEVER
from ...strategies.bounds.facts import Bounds
from ...strategies.problem import build_problem
from ..planning.budget import temporal_budget
from ..planning.plan import Plan
from ..requests.request import BoundsMode


def check_temporal_properties(
    planned: Plan, names: Sequence[str], share: float, progress: Progress, known: SearchResult | None = None
) -> SearchResult:
    """Check temporal properties in memory, on a bounded network and without symmetry, whatever the plan uses.

    `known` is their result at the given bounds, if there is one already.
    """
    from ...strategies.temporal.formulas import FOLLOWED_STATES
    from ...strategies.temporal.raising import TemporalSearch
    from ...strategies.temporal.search import check_temporal

    program = compile_model(planned.protocol)
    request = planned.request
    limits = planned.main.limits
    begin = TracePrefix.of(planned.request.begin)
    model = type(planned.protocol)
    keep_going = request.keep_going or bool(request.expected)

    def check(parameters: Parameters, selected: Sequence[str], within: Limits) -> SearchResult:
        protocol = planned.protocol if parameters == planned.protocol.parameters else model(**parameters)
        compiled = build_problem(program, protocol, (), without=request.without, begin=begin, temporal=True)
        options = Options(within, go_on=keep_going, progress=progress, cached=not request.no_cache)
        follows_up_to = None if protocol is planned.protocol else FOLLOWED_STATES
        return check_temporal(request.engine, compiled, selected, options, follows_up_to)

    def check_in_time(parameters: Parameters, selected: Sequence[str], within: Limits) -> SearchResult:
        if known is not None and parameters == planned.protocol.parameters:
            return replace(known, elapsed_seconds=0.0)
        # `--time` only buys search, so it must not interrupt the other stages.
        with enforce_time_limit(within if request.seconds is None else Limits()):
            return check(parameters, selected, within)

    if planned.main.bounds is BoundsMode.FIXED:
        return check_in_time(planned.protocol.parameters, names, limits)
    budget = temporal_budget(request, share)
    hard = Limits(seconds=budget.seconds, since=budget.since) if budget and request.time_limit else Limits()
    with enforce_time_limit(hard):
        bounds = Bounds.of(program, planned.protocol, grows=begin is None, pinned=request.pinned)
    search = TemporalSearch(check_in_time, bounds, names, limits, budget, keep_going, request.state_limit)
    return search.run(overtime=hard.deadline or NEVER)
