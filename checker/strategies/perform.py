"""One search or batch of walks at fixed bounds, as a worker performs it.

Suppose that `only(self.peers)` raises in a search with three nodes, and `bounds/failures.py` blames the size. The
outcome is then a warning with that run. But those bounds are not given up: the search is repeated without that step, so
that a real bug with three nodes is still found.
"""

from __future__ import annotations

import math
from dataclasses import replace
from functools import partial

from ...models.language import ModelError
from ...models.language.diagnostics import Code, Diagnostic, FailingRun, checksum
from ..core import (
    Doubt,
    LimitExceeded,
    NotReducible,
    Options,
    Problem,
    Runner,
    SearchResult,
    Statistics,
    Stop,
    StopReason,
    WalkOptions,
    decide,
    verify_and_explain,
)
from ..core.reduction.dead_messages import LargeTables
from ..core.run_kinds import FallbackCause, Purpose, SearchKind, WalkEngine
from ..core.runs import SLOW_ANALYSIS, TOO_MANY_STATES, NetworkFallback, Outcome, Run, Search, Walks
from ..core.watchdog import enforce_time_limit
from ..engines.native.views.search import ViewWalks
from ..engines.native.walks.linking import WALK_KERNELS
from ..engines.native.walks.simulation import NativeWalker
from ..engines.reference import Walker
from ..ir.features import constant_invariants
from ..runtime.deadline import Deadline
from ..runtime.meter import measuring
from .bounds.facts import Bounds
from .bounds.failures import FITS_HINT, Dismissal, FailureJudge, replay_on_declared_clusters
from .bounds.remainders import list_remainders
from .exhaustive import Engine, explore, run_on_engine
from .network_levels import FIRST_ATTEMPT_SECONDS, TRACING_FACTOR
from .problem import CompiledProblem
from .query import SearchQuery
from .schedules import is_violation
from .unbounded_network import SpuriousTrace, UnconfirmedTrace, check_unbounded, with_room

MOVES_PER_STATE = 8
"""The local moves that the analysis before a search may try for each state of its limit."""

MAX_VIEW_WALKS = 2**17
"""Walks by views go on until their allowance is spent, since they build on each other. This many end them anyway."""


class _NeedsReference(Exception):
    pass


def perform(query: SearchQuery, run: Run, end: float) -> Outcome:
    """Do a run by the `time.monotonic` value `end`. Raises: `ModelError` for an error that counts."""
    if run.allowance <= 0:
        return Outcome(run, share=0.0, is_skipped=True)
    is_metered = math.isfinite(run.allowance)
    limits = replace(query.options.limits, work=run.allowance if is_metered else None)
    is_unbounded_attempt = isinstance(run, Search) and run.is_unbounded_attempt
    if is_unbounded_attempt and is_metered:
        limits = replace(limits, tracing=TRACING_FACTOR * FIRST_ATTEMPT_SECONDS + run.allowance)
    query = replace(query, options=replace(query.options, limits=limits, is_metered=is_metered))
    state_limit = query.options.state_limit
    with measuring() as cost:
        if state_limit is not None and isinstance(run, Search) and not run.needs_trace:
            outcome = _search_within_state_limit(query, run, end, state_limit)
        else:
            outcome = _check_what_is_supported(query, run, end)
    return replace(_fall_back_at_limit(query, outcome) if is_unbounded_attempt else outcome, cost=cost)


def _fall_back_at_limit(query: SearchQuery, attempt: Outcome) -> Outcome:
    """Turn an unbounded attempt that reached a limit into a fallback. The own network may stay within that limit."""
    run = attempt.run
    result = attempt.result
    if result is None or result.violations or result.stop_reason not in (StopReason.STATES, StopReason.MEMORY):
        return attempt
    if result.stop_reason is StopReason.MEMORY and math.isfinite(run.allowance):  # another machine would cover more
        return attempt
    if attempt.is_untraced and not (isinstance(run, Search) and run.is_initial):
        what = f"a property fails on the unbounded network{query.describe_changes(run.parameters)}"
        text = f"{what}, but its trace is too deep to try on the protocol's own network"
        failing = FailingRun(text, "check those bounds with -p")
        run = replace(run, shortfall=Diagnostic(text, Code.SKIPPED_BOUNDS, detail="deep-trace", run=failing))
    if attempt.is_untraced or attempt.unfinished:
        return Outcome(run, fallback=TOO_MANY_STATES)
    return attempt


def _search_within_state_limit(query: SearchQuery, run: Search, end: float, limit: int) -> Outcome:
    stop = Stop.at_states(limit)
    is_stopped = False

    # `Limits.states` would change the order of the search, and so the bounds that it covers within its own limit.
    def poll(statistics: Statistics) -> None:
        nonlocal is_stopped
        query.options.progress(statistics)
        if statistics.distinct >= limit:
            is_stopped = True
            raise LimitExceeded(stop)

    outcome = _check_what_is_supported(replace(query, options=replace(query.options, progress=poll)), run, end)
    result = outcome.result
    if result is None:
        return replace(outcome, capped=stop) if is_stopped else outcome
    # A search that ends between two polls gets the verdict that it would get on a slower machine.
    if not is_stopped and (result.violations or result.distinct_states < limit):
        return outcome
    return replace(outcome, result=decide(result, [Doubt(stop, stop.reason)]), capped=stop)


def _check_what_is_supported(query: SearchQuery, run: Run, end: float) -> Outcome:
    """Do a run. If the model does not support its bounds, check what can be checked there."""
    outcome = _attempt(query, run, end)
    if isinstance(outcome, Outcome):
        return outcome
    has_checked_rest = False
    unrefuted = Outcome(run)
    others = list(outcome.others)
    for rest in list_remainders(query, run, outcome):
        other = _check_what_is_supported(rest.query, rest.run, end)
        if other.fallback and isinstance(rest.run, Search):
            bounded = replace(rest.run.on_own_network(), capacity=other.needs)
            suspect = other
            other = _check_what_is_supported(rest.query, bounded, end)
            if suspect.unconfirmed and not other.is_exhaustive:
                unrefuted = suspect
        others += [warning for warning in (other.invalid, *other.also_invalid) if isinstance(warning, Diagnostic)]
        if is_violation(other, query.ignored) or other.unfinished or other.is_untraced:
            return replace(other, run=run, also_invalid=(outcome.warning, *others))
        has_checked_rest = other.is_exhaustive and rest.query.without == query.without
    skipped = Outcome(run, invalid=outcome.warning, also_invalid=tuple(others), has_checked_rest=has_checked_rest)
    # Nearly all lean bounds shrink a group, so an error that needs the smaller group must be open to refutation too.
    needs_declared = run.stands_for is not None and run.purpose is Purpose.LEAN_BOUNDS
    return replace(skipped, unconfirmed=unrefuted.unconfirmed, needs=unrefuted.needs, needs_declared=needs_declared)


def _attempt(query: SearchQuery, run: Run, end: float) -> Outcome | Dismissal:
    try:
        problem = query.problem_at(run.parameters)
        left = Deadline.until(end)
        is_budget = query.options.limits.seconds is None  # `end` does not come from a limit of the user's
        limits = replace(query.options.limits, seconds=left.seconds, since=left.since, is_budget=is_budget)
        options = replace(query.options, limits=limits, brief=_is_brief(run))
        with enforce_time_limit(query.options.limits):
            if isinstance(run, Search):
                result = _search(run, problem, options)
                share = 1.0
            else:
                result, share = _walk(run, problem, options)
    except LimitExceeded as reached:
        return Outcome(run, stop=reached.stop)
    except SpuriousTrace as spurious:
        return spurious.outcome(run)
    except UnconfirmedTrace as stopped:
        return Outcome(run, stopped.result, is_untraced=True)
    except LargeTables as reason:
        return Outcome(run, fallback=NetworkFallback(str(reason), FallbackCause.LARGE_TABLES))
    except NotReducible as reason:
        return Outcome(run, fallback=NetworkFallback(str(reason)))
    except _NeedsReference:
        return Outcome(run, lacks_native=True)
    except ModelError as error:
        return _judge(query).dismiss_or_raise(error, run)
    if _is_stopped_in_analysis(query, run, result):
        return Outcome(run, fallback=SLOW_ANALYSIS)
    if result.violations and (dismissal := _judge(query).dismiss_all(result.violations, run)):
        return dismissal
    if run.stands_for is not None and result.violations:
        return _confirm_on_declared_clusters(query, run, result)
    return Outcome(run, result, is_untraced=not all(violation.found for violation in result.violations), share=share)


def _judge(query: SearchQuery) -> FailureJudge:
    return FailureJudge(Bounds.of(query.program, query.protocol, pinned=query.pinned), query.properties, query.ignored)


def _is_stopped_in_analysis(query: SearchQuery, run: Run, result: SearchResult) -> bool:
    """Return whether a search at raised bounds has covered nothing, so that a bounded network would do more."""
    if not isinstance(run, Search) or not run.any_messages or run.has_own_allowance:
        return False
    return query.options.limits.is_out_of_work and not (result.generated_states or result.violations)


def _is_brief(run: Run) -> bool:
    return not isinstance(run, Search) or (run.limit > 0 and run.kind is not SearchKind.EXTENDED)


def _confirm_on_declared_clusters(query: SearchQuery, run: Run, result: SearchResult) -> Outcome:
    violation = result.violations[0]
    if violation.found is None:
        return Outcome(run, UnconfirmedTrace(result).result, is_untraced=True)
    trace = replay_on_declared_clusters(run, violation.found)
    if not trace:
        what = f"{violation.name} fails, but not by the same steps with the declared clusters"
        what += query.describe_changes(run.parameters)
        text = f"skipped these bounds: {what}"
        failing = FailingRun(what, FITS_HINT, violation.name, violation.found)
        warning = Diagnostic(text, Code.SKIPPED_BOUNDS, detail=checksum(text), run=failing)
        return Outcome(run, invalid=warning, needs_declared=True)
    violation = replace(violation, found=verify_and_explain(trace), shortest=False)
    return Outcome(run, replace(result, parameters=trace.system.protocol.parameters, violations=(violation,)))


def _search(run: Search, problem: CompiledProblem, options: Options) -> SearchResult:
    # `Limits.states` would record every path, and the cost of a distinct state varies too much.
    limits = replace(options.limits, generated=run.limit or None, patience=run.patience, table_values=run.table_values)
    options = replace(options, limits=limits)
    if not run.any_messages:
        return explore("auto", with_room(problem, run.capacity), options)
    moves = MOVES_PER_STATE * run.limit if run.limit and not run.is_thorough else None
    search = partial(explore, "auto")
    options = replace(options, confirmed=run.confirmed)
    return check_unbounded(
        problem, search, options, moves=moves, any_crashes=run.any_crashes, consumption=run.consumption
    )


def _walk(run: Run, problem: CompiledProblem, options: Options) -> tuple[SearchResult, float]:
    """Return the result of the walks, and the part of them that was taken."""
    assert isinstance(run, Walks)
    walks = WalkOptions(MAX_VIEW_WALKS if run.has_views else run.count, run.steps, run.seed)

    def reference(given: Problem, options: Options) -> Runner:
        if run.engine is WalkEngine.NATIVE:
            raise _NeedsReference
        given.evaluator.assume_constant(constant_invariants(problem.program))
        return Walker(given, options, walks)

    engine: Engine = "reference" if run.engine is WalkEngine.REFERENCE else "auto"
    if run.has_views:
        finished = run_on_engine(
            engine, problem, options, reference, partial(NativeWalker, walks=walks, task=ViewWalks)
        )
    else:
        native = partial(NativeWalker, walks=walks)
        finished = run_on_engine(engine, problem, options, reference, native, kernels=WALK_KERNELS)
    result = finished.result()
    if result.violations or (options.limits.is_out_of_work and not run.has_views):
        return result, min(1.0, finished.statistics.walks / run.count)
    return result, 1.0
