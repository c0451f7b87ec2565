"""One search or batch of walks at fixed bounds, as a worker performs it."""

from __future__ import annotations

import math
from collections.abc import Callable
from dataclasses import replace
from functools import partial

from ...models.semantics import Outcome as Taken
from ...models.semantics import System
from ...models.semantics.walks import candidate_steps
from ...traces import Trace
from ..core import (
    Doubt,
    LimitExceeded,
    ModelFailed,
    NotReducible,
    Options,
    Problem,
    Progress,
    Result,
    Runner,
    Statistics,
    Stop,
    StopReason,
    WalkOptions,
    decide,
    verify_and_explain,
)
from ..core.omissions import REFERENCE_SLOWDOWN
from ..core.runs import WALK_STEPS, Outcome, Run, Search, Walks
from ..engines.native.engine import NativeExplorer, NativeWalker
from ..engines.reference import Walker
from ..runtime.deadline import Deadline
from .declared_clusters import replay_with_sizes
from .exhaustive import make_reference_explorer, run_on_engine
from .problem import CompiledProblem
from .query import InvalidBounds, SearchQuery
from .scheduler import is_violation
from .unbounded_network import SpuriousTrace, UnconfirmedTrace, check_unbounded, with_room
from .unsupported_bounds import find_size_assertion, list_remainders

REFERENCE_WALK_SLOWDOWN = 512
"""The divisor of the steps of walks on the reference engine, where a walk computes every successor of each state."""

AFFORDABLE_CHOICES = 750
"""The steps to choose from up to which a model gets all long walks. With 6,000, a step of Voting takes 5 ms."""

MOVES_PER_STATE = 8
"""The local moves that the analysis before a search may try for each state of its limit."""


class _NeedsReference(Exception):
    pass


def perform(query: SearchQuery, run: Run, end: float) -> Outcome:
    """Do a run by the `time.monotonic` value `end`. Raises: as `SearchQuery.evaluate`."""
    limit = query.options.state_limit
    if limit is None or not isinstance(run, Search) or run.needs_trace:
        return _perform(query, run, end)
    stop, is_stopped = Stop.at_states(limit), False

    # `Limits.states` would change the order of the search, and so the bounds that it covers within its own limit.
    def poll(statistics: Statistics) -> None:
        nonlocal is_stopped
        query.options.progress(statistics)
        if statistics.distinct >= limit:
            is_stopped = True
            raise LimitExceeded(stop)

    outcome = _perform(replace(query, options=replace(query.options, progress=poll)), run, end)
    result = outcome.result
    if result is None:
        return replace(outcome, capped=stop) if is_stopped else outcome
    # A search that ends between two polls gets the verdict that it would get on a slower machine.
    if not is_stopped and (result.violations or result.distinct_states < limit):
        return outcome
    return replace(outcome, result=decide(result, [Doubt(stop, stop.reason)]), capped=stop)


def _perform(query: SearchQuery, run: Run, end: float) -> Outcome:
    """Do a run. If the model does not support its bounds, check what can be checked there."""
    outcome = _attempt(query, run, end)
    if isinstance(outcome, Outcome):
        return outcome
    has_checked_rest = False
    for rest in list_remainders(query, run, outcome):
        other = _perform(rest.query, rest.run, end)
        if other.bounded and isinstance(rest.run, Search):
            bounded = replace(rest.run, any_messages=False, limit=rest.run.bounded_limit, capacity=other.needs)
            other = _perform(rest.query, bounded, end)
        if is_violation(other, query.ignored) or other.unfinished or other.is_untraced:
            return replace(other, run=run)
        has_checked_rest = other.is_exhaustive and rest.query.without == query.without
    return Outcome(run, invalid=outcome.warning, has_checked_rest=has_checked_rest)


def _attempt(query: SearchQuery, run: Run, end: float) -> Outcome | InvalidBounds:
    share = 1.0

    def check(problem: CompiledProblem) -> Result:
        nonlocal share
        left = Deadline.until(end)
        limits = replace(query.options.limits, seconds=left.seconds, since=left.since)
        options = replace(query.options, limits=limits, brief=not isinstance(run, Search) or bool(run.limit))
        if isinstance(run, Search):
            return _search(run, problem, options)
        result, share = _walk(run, problem, options)
        return result

    try:
        result = query.evaluate(run.parameters, check)
    except SpuriousTrace as spurious:
        return spurious.outcome(run)
    except UnconfirmedTrace as stopped:
        return Outcome(run, stopped.result, is_untraced=True)
    except NotReducible as reason:
        return Outcome(run, bounded=str(reason))
    except _NeedsReference:
        return Outcome(run, lacks_native=True)
    except ModelFailed as error:
        if not run.is_trial or (error.found and _replay_on_declared_clusters(run, error.found)):
            raise
        return InvalidBounds.after(error)
    if isinstance(result, InvalidBounds):
        return result
    if unsupported := find_size_assertion(query, run, result):
        return unsupported
    if isinstance(run, Search) and run.stands_for is not None and result.violations:
        return _confirm_on_declared_clusters(query, run, result)
    if (
        isinstance(run, Search)
        and result.exhaustive
        and not result.violations
        and 0 < run.limit < result.generated_states
    ):
        # Limits are polled, so whether such a search finishes depends on the machine.
        result = decide(result, [Doubt(stop := _at_limit(run.limit), stop.reason)])
    return Outcome(run, result, is_untraced=not all(each.found for each in result.violations), share=share)


def _replay_on_declared_clusters(run: Run, trace: Trace) -> Trace | None:
    """Return a counterexample on the clusters that a search `stands_for`, if the same steps give one."""
    if not isinstance(run, Search) or run.stands_for is None:
        return None
    sizes = {name: value for name, value in run.stands_for.items() if value != run.parameters[name]}
    return replay_with_sizes(trace, sizes)


def _confirm_on_declared_clusters(query: SearchQuery, run: Search, result: Result) -> Outcome:
    violation = result.violations[0]
    if violation.found is None:
        return Outcome(run, UnconfirmedTrace(result).result, is_untraced=True)
    trace = _replay_on_declared_clusters(run, violation.found)
    if not trace:
        what = f"{violation.name} fails, but not by the same steps with the declared clusters"
        warning = f"skipped these bounds: {what}{query.describe_changes(run.parameters)}"
        return Outcome(run, invalid=warning, needs_declared=True)
    violation = replace(violation, found=verify_and_explain(trace), shortest=False)
    return Outcome(run, replace(result, parameters=trace.system.protocol.parameters, violations=(violation,)))


def _search(run: Search, problem: CompiledProblem, options: Options) -> Result:
    def start(runner: Callable[..., Runner], slowdown: int, model: object, given: Options) -> Runner:
        if run.limit:  # `Limits.states` would record every path, and the cost of a distinct state varies too much
            given = replace(given, progress=partial(_stop_after, math.ceil(run.limit / slowdown), given.progress))
        return runner(
            model, replace(given, limits=replace(given.limits, states=math.ceil(run.states / slowdown) or None))
        )

    def explore(compiled: CompiledProblem, options: Options) -> Result:
        reference = partial(start, make_reference_explorer, REFERENCE_SLOWDOWN)
        return run_on_engine("auto", compiled, options, reference, partial(start, NativeExplorer, 1)).result()

    if not run.any_messages:
        return explore(with_room(problem, run.capacity), options)
    moves = MOVES_PER_STATE * run.limit if run.limit and not run.is_thorough else None
    return check_unbounded(problem, explore, options, moves=moves, any_crashes=run.any_crashes)


def _walk(run: Run, problem: CompiledProblem, options: Options) -> tuple[Result, float]:
    """Return the result of the walks, and the part of them that the engine could afford."""
    assert isinstance(run, Walks)
    count = run.count if run.focus is None else math.ceil(run.count * _affordable_share(problem.problem.system))
    few = math.ceil(count * min(1.0, WALK_STEPS / run.steps) / REFERENCE_WALK_SLOWDOWN)

    def reference(given: Problem, options: Options) -> Runner:
        if run.needs_native:
            raise _NeedsReference
        return Walker(given, options, WalkOptions(few, run.steps, run.seed))

    native = partial(NativeWalker, walks=WalkOptions(count, run.steps, run.seed))
    result = run_on_engine("auto", problem, options, reference, native, walks=True).result()
    taken = few if result.engine == "reference" else count
    return result, taken / max(1, run.count)


def _affordable_share(system: System) -> float:
    """Return the part of the usual long walks that fits the usual time, if actions take many arguments."""
    first = next((each.state for _, each in system.attempts(None) if isinstance(each, Taken)), None)
    choices = 1 if first is None else sum(1 for _ in candidate_steps(system, first, ()))
    return min(1.0, (AFFORDABLE_CHOICES / max(1, choices)) ** 2)


def _stop_after(generated: int, progress: Progress, statistics: Statistics) -> None:
    progress(statistics)
    if statistics.generated > generated:
        raise LimitExceeded(_at_limit(generated))


def _at_limit(generated: int) -> Stop:
    return Stop(f"the search generated {generated:,} states", StopReason.STATES)
