"""The phases of a check that search for violations of invariants and assertions, and for deadlocks."""

from __future__ import annotations

import os
import time
from collections.abc import Sequence
from dataclasses import replace

from ....models.language.external import is_external
from ...core import ModelFailed, Progress, SearchResult, TracePrefix
from ...core.counterexamples.keeping import keep
from ...core.watchdog import enforce_time_limit
from ...strategies.problem import CompiledProblem, compile_problem
from ...strategies.query import SearchQuery
from ...strategies.scheduler import Scheduler
from ...strategies.traces.shrinking import shrink_result
from ...strategies.vacuity.pruned_steps import explain_pruned_steps
from ..diagnosis.literals import list_literals
from ..planning.commands import suggest_commands
from ..planning.phases import Phase, PhaseKind, PhaseResult
from ..planning.plan import Plan, SearchSettings
from ..planning.rules import as_undecided, with_earlier_violation
from ..requests.request import BoundsMode, CheckRequest
from ..reviews import Evidence, Occasion, review
from ..single_search import explore_fixed_bounds, search_options


def check_safety(
    phase: Phase, plan: Plan, earlier: Sequence[PhaseResult], progress: Progress, scheduler: Scheduler
) -> PhaseResult:
    """Run and review one search of a plan."""
    if is_external(plan.protocol):
        from .external import check_external  # other models start sooner without it

        return check_external(phase, plan, search_options(plan, phase.search, progress))
    search = phase.search
    with enforce_time_limit(search.limits):
        compiled = compile_plan(plan)
    is_second = phase.kind is PhaseKind.DEADLOCK
    if is_second and search.bounds is BoundsMode.AUTOMATIC:  # each search has its own budget
        search = replace(search, limits=replace(search.limits, since=None))
    started = time.monotonic()
    broken = earlier[0].result if phase.kind is PhaseKind.GUARANTEES else None
    try:
        result = _search(scheduler, plan, search, compiled, progress, broken, phase.known.safety)
        keep(result)
        result = explain_pruned_steps(_shrink(plan, search, result, progress), compiled)
    except ModelFailed as error:
        if broken is None:
            raise with_earlier_violation(error) from error.__cause__
        result = as_undecided(plan.properties or (), broken, error)
    if broken is not None or phase.kind is PhaseKind.REVIEW:  # its budget counts from the start of the check
        result = replace(result, elapsed_seconds=time.monotonic() - started)
    widest = earlier[-1].result if is_second else result
    occasion = Occasion.MAIN_SEARCH if phase.search is plan.main else Occasion.FIRST_SEARCH
    result = review(occasion, Evidence(result, plan, compiled, widest))
    commands = suggest_commands(plan, phase.request, result)
    return PhaseResult(phase, result, plan, compiled, commands, list_literals(compiled.program, result))


def compile_plan(plan: Plan) -> CompiledProblem:
    """Return the problem of a plan's searches."""
    return compile_problem(
        plan.protocol,
        plan.properties,
        deadlock=plan.request.deadlock,
        symmetry=plan.request.symmetry and plan.main.bounds is BoundsMode.FIXED,
        without=plan.request.without,
        begin=TracePrefix.of(plan.request.begin),
        needs_no_property=plan.needs_no_property,
    )


def _search(
    scheduler: Scheduler,
    plan: Plan,
    search: SearchSettings,
    compiled: CompiledProblem,
    progress: Progress,
    broken: SearchResult | None = None,
    known: SearchResult | None = None,
) -> SearchResult:
    """Run one search. `broken` is the result with a violated design rule that led to it, and `known` a pass."""
    request = plan.request
    begin = TracePrefix.of(plan.request.begin)
    options = search_options(plan, search, progress)
    query = SearchQuery(compiled.program, plan.protocol, plan.properties, request.without, False, options, begin=begin)
    query = replace(query, pinned=request.pinned, needs_no_property=plan.needs_no_property)
    if request.walks:
        from .automatic import simulate

        return simulate(query, search, request.walks, request.seed)
    if search.bounds is BoundsMode.AUTOMATIC:
        from .automatic import search_automatically

        query = replace(query, symmetry=True, any_messages=search.unbounded_network, cluster=request.cluster)
        query = replace(query, ignored=plan.ignored, known=known)
        if request.state_limit:  # `perform` applies it, to the searches alone
            query = replace(query, options=replace(options, limits=replace(options.limits, states=None)))
        broken_rule = None
        if broken is not None and broken.violations:
            broken_rule = broken.violations[0].found
        return search_automatically(scheduler, plan, search, compiled, query, broken_rule)
    return explore_fixed_bounds(_resume_if_started(search, request), compiled, options)


def search_again(scheduler: Scheduler, progress: Progress, plan: Plan) -> SearchResult:
    """Run the main search of another plan, for a review."""
    return _search(scheduler, plan, plan.main, compile_plan(plan), progress)


def _shrink(plan: Plan, search: SearchSettings, result: SearchResult, progress: Progress) -> SearchResult:
    if plan.request.is_brief:
        return result
    is_single_search = not plan.request.walks and search.bounds is BoundsMode.FIXED
    if is_single_search and not (search.shrink and result.any_messages):
        return result  # on a bounded network the trace is already a shortest one
    options = search_options(plan, search, progress)
    return shrink_result(result, plan.protocol.parameters, options, TracePrefix.of(plan.request.begin))


def _resume_if_started(search: SearchSettings, request: CheckRequest) -> SearchSettings:
    """Start an additional search from the beginning if the resumed run never got to it."""
    scale = search.scale
    if scale and scale.checkpoint and os.path.isdir(request.checkpoint or "") and not os.path.isdir(scale.checkpoint):
        return replace(search, scale=replace(scale, resume=False))
    return search
