"""Execution of a plan: compile the model, run each search on an engine, and combine the results."""

from __future__ import annotations

import os
import time
from collections.abc import Sequence
from dataclasses import replace
from functools import partial

from ...models.language import ModelError, Protocol
from ...models.language.recovery import RecoveryGoal, recovery_goals
from ...models.semantics.recovery import RecoveryScope
from ..core import Limits, Options, Progress, Result, StopReason, TracePrefix, Verdict
from ..core.dead_candidates import require_progress
from ..frontend import compile_model
from ..strategies.auto_bounds.driver import search_with_automatic_bounds
from ..strategies.exhaustive import explore
from ..strategies.problem import CompiledProblem, build_problem, compile_problem
from ..strategies.query import SearchQuery
from ..strategies.recovery.bounds import recovery_bounds
from ..strategies.recovery.search import StuckSearch, describe_stuck
from ..strategies.shrinking import shrink_result
from ..strategies.simulation import run_simulation
from ..strategies.unbounded_network import check_unbounded_with_fallback
from ..strategies.witnesses import confirm_precondition
from .caveats import list_caveats
from .commands import follow_up_arguments
from .explosion import diagnose
from .plan import Plan, SearchPlan, plan, plan_remainder
from .recovery import continues_with_recovery, merge_recovery, plan_budget, plan_enumeration, plan_recovery
from .request import BoundsMode, CheckRequest
from .rules import merge_guarantees, request_guarantees
from .temporal import check_with_temporal_properties


def run_check(protocol: Protocol, request: CheckRequest, progress: Progress = lambda statistics: None) -> Result:
    """Plan and execute a request. Raises: `ModelError`, `ModelFailed`, `SelfCheckFailed`."""
    return check_with_temporal_properties(protocol, request, partial(_check_states, protocol, progress), progress)


def _check_states(protocol: Protocol, progress: Progress, request: CheckRequest) -> Result:
    """Check everything but the temporal properties."""
    request = replace(request, since=request.since or time.monotonic())
    recovery = plan_recovery(protocol, request)
    try:
        result = None if recovery.safety is None else _check_safety(protocol, recovery.safety, progress)
    except ModelError as error:
        if error.code != "no-property" or not recovery.goals:
            raise
        result = None
    for goal in recovery.goals:
        if result is None or continues_with_recovery(result, request):
            result = merge_recovery(result, _check_goal(protocol, request, goal, recovery.seconds, progress), request)
    assert result is not None
    unchecked = [
        goal.name for goal in recovery_goals(type(protocol)) if all(goal.name != r.goal for r in result.recovery)
    ]
    return replace(result, unchecked_goals=tuple(unchecked))


def _check_goal(
    protocol: Protocol, request: CheckRequest, goal: RecoveryGoal, seconds: float | None, progress: Progress
) -> Result:
    """Search for a state from which the goal is unreachable."""
    planned = plan_enumeration(protocol, request, goal, seconds)
    options, begin = _options(planned, planned.main, progress), TracePrefix.of(request.begin)
    program, symmetry = compile_model(protocol), planned.request.symmetry
    # like a temporal property, a goal is checked by the caller, so the problem needs no property of its own
    compiled = build_problem(
        program, protocol, (), symmetry=symmetry, without=request.without, begin=begin, temporal=True
    )
    scope = RecoveryScope(compiled.problem.system.without, recovery_bounds(program, protocol))
    search = StuckSearch(protocol, goal, scope, plan_budget(protocol, program, request, seconds), options)
    result = confirm_precondition(search.run(partial(_explore, planned.main, compiled)), compiled, goal, options)
    if result.violations and result.recovery:
        result = describe_stuck(shrink_result(result, protocol.parameters, replace(options, limits=Limits()), begin))
    return replace(result, follow_up=follow_up_arguments(planned, result))


def _check_safety(protocol: Protocol, request: CheckRequest, progress: Progress) -> Result:
    """Check the safety properties. If only a design rule is broken, look for a broken guarantee too."""
    result = replace(_check_properties(protocol, request, progress), waived=request.waive)
    rest = request_guarantees(request, result)
    return result if rest is None else merge_guarantees(result, execute(plan(protocol, rest), progress))


def _check_properties(protocol: Protocol, request: CheckRequest, progress: Progress) -> Result:
    result = execute(plan(protocol, request), progress)
    rest = plan_remainder(protocol, request, result)
    if rest is None:
        return result
    others = execute(rest, progress)
    if any(violation.name != request.expected for violation in others.violations):
        return others.with_violations(result.violations)
    if others.exhaustive and not others.interrupted:
        return replace(result, properties={**result.properties, **others.properties}, warnings=others.warnings)
    return replace(others, verdict=Verdict.INCONCLUSIVE, properties={**result.properties, **others.properties})


def execute(plan: Plan, progress: Progress) -> Result:
    """Run the searches of a plan and add the warnings and commands that depend on the request."""
    compiled = _compile(plan, plan.main)
    if plan.safety is None:
        result = safety = _search(plan, plan.main, compiled, progress)
    else:
        safety = _search(plan, plan.safety, _compile(plan, plan.safety), progress)
        result = _continue_after(safety, plan, compiled, progress)
    if plan.request.never is None:
        result = require_progress(result, plan.protocol, partial(_probe, plan, result.any_messages))
    warnings = (*result.warnings, *list_caveats(plan, compiled.program, result, safety))
    result = replace(result, warnings=warnings, follow_up=follow_up_arguments(plan, result))
    try:
        return replace(result, diagnosis=diagnose(plan, compiled, result))
    except KeyboardInterrupt:
        return replace(result, interrupted=True)


def _compile(plan: Plan, search: SearchPlan) -> CompiledProblem:
    return compile_problem(
        plan.protocol,
        plan.properties,
        deadlock=search.deadlock,
        symmetry=plan.request.symmetry and search.bounds is BoundsMode.FIXED,
        without=plan.request.without,
        begin=TracePrefix.of(plan.request.begin),
    )


def _options(plan: Plan, search: SearchPlan, progress: Progress) -> Options:
    request = plan.request
    return Options(
        limits=search.limits.begun(),
        deadlock=search.deadlock,
        go_on=request.keep_going,
        progress=progress,
        threads=request.threads,
        cached=not request.no_cache,
        hash_seed=request.hash_seed,
    )


def _search(plan: Plan, search: SearchPlan, compiled: CompiledProblem, progress: Progress) -> Result:
    request, begin, options = plan.request, TracePrefix.of(plan.request.begin), _options(plan, search, progress)
    query = SearchQuery(compiled.program, plan.protocol, plan.properties, request.without, False, options, begin=begin)
    if request.walks:
        result = run_simulation(query, search.engine, request.walks, wider=search.bounds is BoundsMode.AUTOMATIC)
    elif search.bounds is BoundsMode.AUTOMATIC:
        query = replace(query, symmetry=True, any_messages=search.unbounded_network, cluster=request.cluster)
        query = replace(query, ignored=plan.ignored)
        result = search_with_automatic_bounds(compiled, query, search.seconds, request.seed)
    else:
        result = _explore(_resume_if_started(search, request), compiled, options)
        if not (search.shrink and result.any_messages):  # on a bounded network the trace is already a shortest one
            return result
    return shrink_result(result, plan.protocol.parameters, replace(options, limits=Limits()), begin)


def _resume_if_started(search: SearchPlan, request: CheckRequest) -> SearchPlan:
    """Start an additional search from the beginning if the resumed run never got to it."""
    scale = search.scale
    if scale and scale.checkpoint and os.path.isdir(request.checkpoint or "") and not os.path.isdir(scale.checkpoint):
        return replace(search, scale=replace(scale, resume=False))
    return search


def _explore(search: SearchPlan, compiled: CompiledProblem, options: Options) -> Result:
    """Explore the state space within fixed bounds."""
    if search.scale is not None:
        from ..strategies.sharded import explore_sharded  # imports numpy, which takes longer than a small check

        return explore_sharded(search.scale, search.engine, compiled, options, any_messages=search.unbounded_network)
    if search.unbounded_network:
        return check_unbounded_with_fallback(
            compiled, lambda problem, _: explore(search.engine, problem, options), options
        )
    return explore(search.engine, compiled, options)


def _probe(plan: Plan, unbounded: bool, protocol: Protocol, names: Sequence[str], max_states: int) -> Result:
    """Run a small auxiliary search with the plan's resources."""
    limits = Limits(states=max_states, memory=plan.main.limits.memory)
    options = Options(limits, threads=plan.request.threads, cached=not plan.request.no_cache)
    search = replace(plan.main, unbounded_network=unbounded, scale=None)
    return _explore(search, compile_problem(protocol, names), options)


def _continue_after(safety: Result, plan: Plan, compiled: CompiledProblem, progress: Progress) -> Result:
    """Run the main search unless the safety search settles the check, and return the worse result."""
    if safety.interrupted or (safety.violations and not plan.request.keep_going):
        return safety
    search = plan.main
    if search.bounds is BoundsMode.AUTOMATIC:  # each search has its own budget
        search = replace(search, limits=replace(search.limits, since=None))
    main = _search(plan, search, compiled, progress)
    is_optional = plan.safety is not None and plan.safety.optional
    is_lost = main.stop_reason is StopReason.WORKER_LOST
    if safety.violations:
        result = safety.with_violations(main.violations)
        if main.interrupted or not main.exhaustive:  # the violation may be expected, and a deadlock is not ruled out
            result = replace(result, exhaustive=False, interrupted=main.interrupted, stop_reason=main.stop_reason)
    elif main.violations or main.interrupted or is_lost or safety.exhaustive or is_optional:
        result = main
    else:
        result = safety
    return replace(result, elapsed_seconds=safety.elapsed_seconds + main.elapsed_seconds)
