"""Entry point of a check with automatic bounds."""

from __future__ import annotations

import time
from dataclasses import replace

from ...core import FinishedRun, NotSymmetric, Options, Result, Statistics, Stop, StopReason, Verdict, run_until_stopped
from ...core.warning import TaggedWarning, WarningKind
from ...runtime.deadline import Deadline
from ...runtime.resources import divide_memory
from ..bounds import Bounds
from ..problem import CompiledProblem
from ..query import SearchQuery

DEFAULT_BUDGET_SECONDS = 10.0
"""The default time budget."""

OVERTIME_SECONDS = 230.0
"""Extra time to finish the initial bounds and the rest of the minimum for a pass. Not added to an explicit budget."""


def search_with_automatic_bounds(
    compiled: CompiledProblem, query: SearchQuery, seconds: float | None, seed: int
) -> Result:
    """Explore increasing bounds and simulate wider ones for `seconds`, or for the default budget."""
    from .search import AutoBoundsSearch  # slow to import, and every check needs this module's constants
    from .swarm import validate_swarm

    if query.cluster is not None:
        validate_swarm(query.cluster, query.protocol)
    progress, since = query.options.progress, query.options.limits.since or time.monotonic()
    budget, overtime = (DEFAULT_BUDGET_SECONDS, OVERTIME_SECONDS) if seconds is None else (seconds, 0.0)
    query = replace(query, options=worker_options(query.options))
    bounds = Bounds.of(compiled.program, query.protocol, grows=query.begin is None)
    deadline = Deadline(budget, since)
    search = AutoBoundsSearch(query, bounds, seed, deadline, overtime)
    warnings: tuple[str, ...] = ()

    def run() -> None:
        search.run(lambda: progress(Statistics(started=since, within=search.within)))

    try:
        stop = run_until_stopped(run)
    except NotSymmetric as difference:
        # the user did not ask for symmetry, so an asymmetric model is no error
        text = f"states were not merged under symmetry: {difference}"
        warnings = (TaggedWarning(text, WarningKind.SYMMETRY_FALLBACK, str(difference), compiled.program.place),)
        search = AutoBoundsSearch(replace(query, symmetry=False), bounds, seed, deadline, overtime)
        stop = run_until_stopped(run)
    stop = stop or search.lost or search.shortfall
    stop = stop or Stop(f"the time budget of {budget + overtime:g} s ran out", StopReason.TIME)
    result = search.best if search.found is None else search.found
    if result is None or (search.lost and search.found is None):
        result = FinishedRun("native", compiled.problem, Statistics(), (), stop).result()
    coverage = search.coverage
    is_cut_short = result.exhaustive and not (result.violations or (coverage.is_final and coverage.minimum_met))
    interrupted = stop.reason is StopReason.INTERRUPTED
    is_ignored = result.violations and result.exhaustive and search.found is None  # the expected violation can pass
    if (result.verdict is Verdict.HOLDS or is_ignored) and not coverage.minimum_met:
        reason = f"{stop} before the minimum for a pass finished"
        if seconds is None:
            undecided = dict.fromkeys(result.properties, Verdict.INCONCLUSIVE)
            undecided |= {each.name: Verdict.VIOLATED for each in result.violations}
            result = replace(result, verdict=Verdict.INCONCLUSIVE, reason=reason, properties=undecided)
            result = replace(result, exhaustive=False, stop_reason=stop.reason)
        else:
            warnings += (f"{reason}, so this result covers less than a default check",)
    if coverage.simulated_only and not result.violations:
        warnings += (
            f"a change of leader{query.describe_changes(coverage.simulated_only)} was covered only by simulation; "
            "to explore it exhaustively, set those bounds with -p",
        )
    warnings += tuple(
        f"the violation has {name}={result.parameters[name]}; if the model needs more, declare that with @fits"
        for name in bounds.clusters
        if result.parameters[name] < bounds.given[name]
    )
    return replace(
        result,
        elapsed_seconds=time.monotonic() - since,
        coverage=coverage,
        warnings=tuple(dict.fromkeys((*result.warnings, *warnings, *search.warnings))),
        interrupted=interrupted,
        stop_reason=stop.reason if is_cut_short or interrupted else result.stop_reason,
        bounded=search.bounded,
    )


def worker_options(options: Options) -> Options:
    """Return the options of the workers: as many as the memory suffices for, a share of it each, and no progress."""
    share = divide_memory(options.limits.memory, options.workers, at_least=2)
    threads, limits = min(options.workers, share.workers), replace(options.limits, memory=share.each)
    return replace(options, threads=threads, limits=limits, progress=lambda statistics: None)
