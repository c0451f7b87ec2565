"""Simulation: random walks at a protocol's bounds and at wider ones."""

from __future__ import annotations

import math
import time
from collections import Counter
from collections.abc import Iterator, Sequence
from dataclasses import replace
from functools import partial
from itertools import islice
from random import Random

from ...models.language import ModelError
from ..core import Doubt, SearchResult, Stop, StopReason, WalkOptions, decide, explain_no_transitions
from ..core.focus import Focus
from ..core.results.search_result import collect_pruned
from ..core.results.verdict import restate
from ..core.runs import Outcome, Run, Walks
from ..engines.native.walks.linking import WALK_KERNELS
from ..engines.native.walks.simulation import NativeWalker
from ..engines.reference import Walker
from ..runtime.deadline import Deadline
from .bounds import adjust
from .bounds.facts import Bounds
from .bounds.failures import Dismissal, FailureJudge
from .bounds.frontier import build_scope
from .exhaustive import Engine, run_on_engine
from .problem import CompiledProblem
from .query import SearchQuery
from .scheduler import Scheduler
from .schedules import Schedule, Work, perform_run

WIDER_BOUNDS_COUNT = 3
"""Number of wider bounds to simulate after the initial ones. Each costs a compilation."""


def run_simulation(query: SearchQuery, engine: Engine, walks: WalkOptions, *, wider: bool) -> SearchResult:
    """Take random walks within the protocol's bounds and, if `wider`, within higher ones too."""
    bounds = Bounds.of(query.program, query.protocol, grows=query.begin is None, pinned=query.pinned)
    judge = FailureJudge(bounds, query.properties, query.ignored)

    def perform(run: Run, end: float) -> Iterator[Outcome]:
        assert isinstance(run, Walks)
        # The walks at bounds that the user chose are those of `--exactly`, so that raising the others loses no bug.
        is_chosen = bool(bounds.pinned) and run.parameters == bounds.declared
        steered = replace(query, options=replace(query.options, focus=Focus())) if is_chosen else query
        try:
            result = _walk(steered, engine, replace(walks, walks=run.count), query.problem_at(run.parameters))
        except ModelError as error:
            dismissal: Dismissal | None = judge.dismiss_or_raise(error, run)
        else:
            dismissal = judge.dismiss_all(result.violations, run)
        if dismissal is None:
            yield Outcome(run, result)
        else:
            yield Outcome(run, invalid=dismissal.warning, also_invalid=dismissal.others)

    if not wider:
        return _walk(query, engine, walks, query.problem_at(bounds.declared))
    # Each run has all threads and its own time limit, so they take turns in this process.
    runs = _divide_walks(bounds, walks)
    log = Scheduler(0).finish(Work(_perform_in_order(runs), perform, budget=Deadline.after(math.inf)))
    if not log.results:
        raise KeyboardInterrupt
    total = replace(walks, walks=sum(run.count for run in runs))
    return decide(_merge(query, total, log.results), (), log, build_scope(bounds))


def _divide_walks(bounds: Bounds, walks: WalkOptions) -> list[Walks]:
    """Divide the walks equally among the initial bounds and wider ones. Bounds that the user chose get all of them."""
    widenings = islice(adjust.widenings(bounds, Random(walks.seed)), WIDER_BOUNDS_COUNT)
    # At equal bounds, the same seed would take the same walks.
    wider = list({tuple(parameters.values()): parameters for parameters in (bounds.declared, *widenings)}.values())
    share = -(-walks.walks // len(wider))
    counts = [min(share, walks.walks - number * share) for number in range(len(wider))]
    if bounds.pinned:
        counts[0] = walks.walks
    return [
        Walks(parameters, "simulation", is_required=False, count=count, seed=walks.seed, steps=walks.steps)
        for parameters, count in zip(wider, counts, strict=True)
        if count > 0
    ]


def _perform_in_order(runs: Sequence[Walks]) -> Schedule:
    for run in runs:
        yield from perform_run(run)


def _walk(query: SearchQuery, engine: Engine, walks: WalkOptions, problem: CompiledProblem) -> SearchResult:
    reference = partial(Walker, walks=walks)
    native = partial(NativeWalker, walks=walks)
    run = run_on_engine(engine, problem, query.options, reference, native, kernels=WALK_KERNELS)
    if run.ended and run.ended.reason is not StopReason.INTERRUPTED:
        message = explain_no_transitions(run.problem.system, run.statistics.depth) or run.ended
        run = replace(run, ended=Stop(message, run.ended.reason))
    return run.result()


def _merge(query: SearchQuery, walks: WalkOptions, results: Sequence[SearchResult]) -> SearchResult:
    """Return the last result with the statistics of all."""
    last = results[-1]
    is_finished = last.stop_reason is StopReason.WALKS and max(result.depth for result in results) > 1
    if is_finished and last.doubts:
        last = restate(last, [Doubt(walks.found_nothing, StopReason.WALKS)])
    return replace(
        last,
        parameters=last.parameters if last.violations else query.protocol.parameters,
        distinct_states=sum(result.distinct_states for result in results),
        generated_states=sum(result.generated_states for result in results),
        depth=max(result.depth for result in results),
        cut=sum((Counter(result.cut) for result in results), Counter()),
        pruned=collect_pruned(results),
        actions=sum((Counter(result.actions) for result in results), Counter()),
        elapsed_seconds=time.monotonic() - (query.options.limits.since or 0),
        warnings=results[0].warnings,
    )
