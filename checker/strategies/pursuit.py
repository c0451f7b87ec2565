"""The searches that follow the minimum for a pass, where a model gives reason to look further.

They pursue a broken design rule to its harm, take the steps that a candidate change adds, and try a user's protocol on
five servers. All are seeded walks, counted like those of the minimum.
"""

from __future__ import annotations

import math
import time
from collections import Counter
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field, replace
from functools import cached_property, partial
from itertools import count
from typing import NamedTuple

from ...models.semantics import System
from ...models.semantics.lineage import is_unchanged_bundled
from ...models.semantics.properties import properties
from ...traces import Trace
from ...traces.branches import Arm
from ...traces.show import format_source_path
from ..core import (
    COMPLETED,
    Ceiling,
    LimitExceeded,
    Parameters,
    Result,
    Statistics,
    Stop,
    StopReason,
    TracePrefix,
    Verdict,
    run_until_stopped,
)
from ..core.focus import Focus
from ..core.warning import WarningKind, drop_warnings
from ..runtime.deadline import Deadline
from ..runtime.pool import WorkerPool
from .auto_bounds.driver import worker_options
from .auto_bounds.jobs import Job, JobResult, Purpose, run_job
from .bounds import Bounds
from .changes import Change
from .deep_bounds import deep_bounds, far_bounds
from .query import SearchQuery

LARGE_CLUSTER = 5
"""The least number of voters with which an entry can be on two of them and still be lost."""

DEEP_WALKS = 32_768
"""The number of walks of a job on a large cluster. Other jobs get a fraction of it."""

DEEP_JOBS = 2
PURSUING_JOBS = 14
"""The jobs on a large cluster, and those added once a rule has broken. About one in eight finds a late reply's harm."""

DEEP_STEPS = 250

RAISES = (6, 16)
"""The least and the greatest amount by which bounds are raised for code that no search has reached."""

STEPS_PER_RAISE = 25

GRACE_SECONDS = 3.0


class _Task(NamedTuple):
    job: Job
    focus: Focus
    begin: TracePrefix | None = None


@dataclass
class _Progress:
    """The results of the walks so far, and the bounds at which each step, branch or guide was first reached."""

    reached: dict[object, Parameters]
    results: list[Result] = field(default_factory=list)
    warnings: list[str] = field(default_factory=list)
    found: Result | None = None


@dataclass(frozen=True)
class Pursuit:
    """The further searches for a query. `lead` is a counterexample to a design rule that it does not check."""

    query: SearchQuery
    seed: int
    lead: Trace | None = None

    @cached_property
    def _change(self) -> Change:
        return Change(self.query.program, self.query.protocol)

    @cached_property
    def _bounds(self) -> Bounds:
        return Bounds.of(self.query.program, self.query.protocol)

    @cached_property
    def _guides(self) -> tuple[str, ...]:
        if (checked := self.query.properties) is None:
            return ()
        declared = properties(System(self.query.protocol).shape)
        return tuple(each.name for each in declared if each.is_rule and not each.lemma and each.name not in checked)

    def focus(self, missing: Sequence[object] = ()) -> Focus:
        """Return the focus of all searches for the query."""
        return replace(self._change.focus(missing), guides=self._guides)

    @property
    def may_search(self) -> bool:
        """Whether `extend` may need time."""
        return bool(self._is_new_protocol or self._guides or self._missing({}))

    @property
    def _is_new_protocol(self) -> bool:
        """Whether the model has voters, and code that the test suite has not searched deeply."""
        model = type(self.query.protocol)
        has_voters = any(name in self._bounds.majorities for name in self._bounds.clusters)
        return has_voters and not is_unchanged_bundled(model)

    def _missing(self, reached: dict[object, Parameters]) -> list[object]:
        if self.query.without:  # the omitted steps may be the only way to others
            return []
        return [each for each in (*self._change.added_steps, *sorted(self._change.branches)) if each not in reached]

    def extend(self, result: Result, deadline: Deadline, *, is_required: bool) -> Result:
        """Return the result of a search with automatic bounds, after the further searches if it holds.

        If they cannot finish, the result is inconclusive if they are required, and otherwise has a warning.
        Raises: as `SearchQuery.evaluate`.
        """
        coverage, started = result.coverage, time.monotonic()
        if result.verdict is not Verdict.HOLDS or result.interrupted or coverage is None or not self.may_search:
            return result
        progress = _Progress(dict(coverage.reached))
        stop = self._run(iter(()) if coverage.complete else self._rounds(progress, result.engine), progress, deadline)
        elapsed = result.elapsed_seconds + time.monotonic() - started
        if progress.found is not None:
            return replace(progress.found, coverage=coverage, elapsed_seconds=elapsed)
        result = replace(_with_walks(result, progress), elapsed_seconds=elapsed)
        if stop and (is_required or stop.reason is not StopReason.TIME):
            return _undecided(result, Stop(f"{stop} before the walks at high bounds finished", stop.reason))
        if stop:
            short = "the time budget ran out before the walks at high bounds finished"
            result = replace(result, warnings=(*result.warnings, f"{short}, so this covers less than a default check"))
        return self._report_missing(result, self._missing(progress.reached))

    def find_despite_errors(self, deadline: Deadline) -> Result | None:
        """Look for a violation after the `lead`, on walks that avoid the steps that raise."""
        assert self.lead is not None
        focus, progress = replace(self.focus(), phased=True, skips_errors=True), _Progress({})
        tasks = [*self._from_lead(focus), *self._deep(self._with_voters(3), DEEP_WALKS // 2, focus)]
        if self._run(iter([tasks]), progress, deadline).reason is StopReason.INTERRUPTED:
            raise KeyboardInterrupt
        return progress.found

    def _rounds(self, progress: _Progress, engine: str) -> Iterator[list[_Task]]:
        """Yield groups of jobs, each of which depends on the progress of the earlier ones."""

        def focus() -> Focus:
            return replace(self.focus(self._missing(progress.reached)), phased=True)

        def broken() -> list[Parameters]:
            return [progress.reached[name] for name in self._guides if name in progress.reached]

        large, usual = self._with_voters(LARGE_CLUSTER), self._with_voters(3)
        if engine == "native" and (self._is_new_protocol or self.lead or broken()):
            sizes = [usual, *(self._with_sizes_of(each) for each in broken())]
            others = {tuple(each.values()): each for each in sizes if each != large}.values()
            smaller = (task for each in others for task in self._deep(each, DEEP_WALKS // 4, focus()))
            yield [*self._from_lead(focus()), *DEEP_JOBS * self._deep(large, DEEP_WALKS, focus()), *smaller]
        if engine == "native" and (self.lead or broken()) and large != usual:
            yield PURSUING_JOBS * self._deep(large, DEEP_WALKS, focus())
        if missing := self._missing(progress.reached):
            yield [self._far(base, self.focus(missing)) for base in (usual, self._with_larger_clusters())]

    def _with_voters(self, size: int) -> Parameters:
        bounds = self._bounds
        return bounds.resize(bounds.given, [name for name in bounds.resizable if bounds.given[name] < size], size)

    def _with_sizes_of(self, other: Parameters) -> Parameters:
        return self._bounds.update(self._bounds.given, {name: other[name] for name in self._bounds.clusters})

    def _with_larger_clusters(self) -> Parameters:
        bounds, larger = self._bounds, self._bounds.given
        for name in bounds.clusters:
            larger = bounds.resize(larger, [name], max(larger[name] + 2, min(self._change.largest_number + 2, 7)))
        return larger

    def _from_lead(self, focus: Focus) -> list[_Task]:
        if self.lead is None or self.lead.moments[-1].state is None:
            return []
        base, begin = self.lead.system.protocol.parameters, TracePrefix.of(self.lead)
        return [task._replace(begin=begin) for task in self._deep(base, DEEP_WALKS // 4, focus)]

    def _deep(self, base: Parameters, walks: int, focus: Focus) -> list[_Task]:
        is_small = all(base[name] < LARGE_CLUSTER for name in self._bounds.clusters)
        deep = deep_bounds(self.query.program, self._bounds, base, is_varied=is_small)
        return [_Task(self._job(deep.parameters, math.ceil(deep.share * walks), DEEP_STEPS), focus)] if deep else []

    def _far(self, base: Parameters, focus: Focus) -> _Task:
        by = min(max(RAISES[0], self._change.largest_number + 2), RAISES[1])
        parameters = far_bounds(self.query.program, self._bounds, base, by)
        return _Task(self._job(parameters, DEEP_WALKS // 8, STEPS_PER_RAISE * by), focus)

    def _job(self, parameters: Parameters, walks: int, steps: int) -> Job:
        given = self._bounds.given
        added = [parameters[name] - given[name] for name in self._bounds.clusters]
        job = Job(parameters, 0.0, walks=True, count=walks, steps=steps, purpose=Purpose.MINIMUM)
        return replace(job, is_trial=any(not 0 <= each <= 1 for each in added), tests_quorums=any(added))

    def _run(self, rounds: Iterator[list[_Task]], progress: _Progress, deadline: Deadline) -> Stop:
        """Run the jobs until one finds a violation. Return the reason if they could not finish."""
        # With no bounds planned, the ceiling only lets jobs at equal bounds share their code.
        options = replace(worker_options(self.query.options), ceiling=Ceiling(self.query.program, ()))
        query, seeds = replace(self.query, options=options), count((self.seed << 32) + 2**14)
        statistics = Statistics(within="high bounds")
        heartbeat = partial(self.query.options.progress, statistics)

        started: dict[int, _Task] = {}

        def submit(pool: WorkerPool[JobResult], slot: int, task: _Task) -> None:
            own = replace(query, options=replace(query.options, focus=task.focus), begin=task.begin)
            started[task.job.seed] = task
            pool.submit(slot, partial(run_job, own, task.job, deadline.end), lost=JobResult(task.job, lost=True))

        def run_all() -> None:
            with WorkerPool[JobResult](query.options.workers) as pool:
                for tasks in rounds:
                    seeded = [task._replace(job=replace(task.job, seed=next(seeds))) for task in tasks]
                    waiting, unfinished = seeded[::-1], len(tasks)
                    while unfinished:
                        for slot in pool.idle[: len(waiting)]:
                            submit(pool, slot, waiting.pop())
                        if not (outcomes := pool.collect(deadline.end + GRACE_SECONDS, heartbeat)):
                            raise LimitExceeded(Stop("the time budget ran out", StopReason.TIME))
                        # An error at bounds that the model may not support must not hide a violation there.
                        failed = [started[each.job.seed] for each in outcomes if each.invalid and each.invalid.warning]
                        again = [_avoiding_errors(task) for task in failed if not task.focus.skips_errors]
                        waiting, unfinished = [*waiting, *again], unfinished + len(again) - len(outcomes)
                        stops = [_record(each, progress) for each in outcomes]
                        if progress.found is not None:
                            return
                        if any(stops):
                            raise LimitExceeded(next(filter(None, stops)))

        return run_until_stopped(run_all)

    def _report_missing(self, result: Result, missing: Sequence[object]) -> Result:
        """Warn about the branches that no search took, and withhold the verdict if it never took a step."""
        steps = [each for each in missing if isinstance(each, str)]
        if steps:
            reason = (
                f"the change adds {', '.join(steps)}, but no search took {'it' if len(steps) == 1 else 'them'}, "
                "even at raised bounds; look for a guard that is never true, or start from higher bounds with -p"
            )
            return _undecided(result, Stop(f"{reason} and --time", result.stop_reason))
        # Only machine code reports the branches that it takes.
        arms = [each for each in missing if isinstance(each, Arm) and result.engine == "native"]
        warnings = (
            f"a branch of the change was never taken: {arm.condition} was never {str(arm.holds).lower()}, "
            f"at {format_source_path(arm.file)}:{arm.line}"
            for arm in arms
        )
        return replace(result, warnings=(*result.warnings, *warnings))


def _avoiding_errors(task: _Task) -> _Task:
    return task._replace(focus=replace(task.focus, skips_errors=True))


def _record(outcome: JobResult, progress: _Progress) -> Stop:
    """Add a job's outcome to the progress, and return the reason if it did not finish."""
    result = outcome.result
    if outcome.invalid is not None:
        progress.warnings += filter(None, [outcome.invalid.warning])
        return COMPLETED
    if result is None or (result.interrupted and not result.violations):  # this process sent no signal
        return Stop("a worker process died or ran out of memory", StopReason.WORKER_LOST)
    if result.violations:  # the trace includes any prefix
        progress.found = progress.found or replace(result, beginning=None)
    taken = (name for name, times in result.actions.items() if times)
    for each in (*taken, *result.reached):
        progress.reached.setdefault(each, outcome.job.parameters)
    progress.results.append(result)
    return COMPLETED if outcome.is_finished else Stop(result.reason, result.stop_reason)


def _with_walks(result: Result, progress: _Progress) -> Result:
    """Add the walks to a result's coverage and to its counts of steps."""
    coverage, walks = result.coverage, progress.results
    assert coverage is not None
    widest = {
        name: max(value, *(each.parameters[name] for each in walks)) if walks and type(value) is int else value
        for name, value in coverage.widest.items()
    }
    sizes = {
        name: tuple(sorted({*values, *(each.parameters[name] for each in walks)}))
        for name, values in coverage.cluster_sizes.items()
    }
    walked = coverage.walked + sum(each.generated_states for each in walks)
    taken = sum((Counter(each.actions) for each in walks), Counter[str]())
    return replace(
        result,
        coverage=replace(coverage, walked=walked, widest=widest, cluster_sizes=sizes, reached=progress.reached),
        actions={name: times or taken[name] for name, times in result.actions.items()},
        warnings=tuple(
            dict.fromkeys((*drop_warnings(result.warnings, WarningKind.IDLE_STEP, taken), *progress.warnings))
        ),
    )


def _undecided(result: Result, stop: Stop) -> Result:
    return replace(
        result,
        verdict=Verdict.INCONCLUSIVE,
        reason=str(stop),
        stop_reason=stop.reason,
        interrupted=stop.reason is StopReason.INTERRUPTED,
    )
