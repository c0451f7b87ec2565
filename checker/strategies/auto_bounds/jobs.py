"""Jobs for worker processes: one search or simulation at fixed bounds."""

from __future__ import annotations

import math
import time
from collections.abc import Callable
from dataclasses import dataclass, replace
from enum import Enum, auto
from functools import partial

from ...core import (
    LimitExceeded,
    ModelFailed,
    NotReducible,
    Options,
    Parameters,
    Result,
    Runner,
    Statistics,
    Stop,
    StopReason,
    WalkOptions,
)
from ...engines.native.engine import NativeExplorer, NativeWalker
from ...engines.reference import Walker
from ..exhaustive import make_reference_explorer, run_on_engine
from ..problem import CompiledProblem
from ..query import InvalidBounds, SearchQuery
from ..unbounded_network import check_unbounded

MAX_WALK_STEPS = 60
"""Maximum length of a random walk. Longer walks waste their time after the bounds have disabled most actions."""

UNLIMITED_WALKS = 10**9
"""A walk count that no job reaches before its time limit."""

REFERENCE_SLOWDOWN = 100
"""The divisor of a job's state limits for a model that only the reference engine can run."""

REFERENCE_WALK_SLOWDOWN = 512
"""The divisor of a job's walks on the reference engine, where a walk computes every successor of each state."""

MOVES_PER_STATE = 8
"""The local moves that the analysis before a search of a series may try, for each state that it may generate."""


class Purpose(Enum):
    """The reason for running a job."""

    SCHEDULE = auto()
    """It explores the initial bounds, or uses up the time budget."""
    MINIMUM = auto()
    """A pass requires it."""
    NEXT_SIZE = auto()
    """A pass of a small model requires it."""
    LEADER_CHANGE = auto()
    """A pass requires it, and the bound schedule continues from its bounds."""
    THIN = auto()
    """A pass requires it. It does not affect the bound schedule, so any worker can run it."""


@dataclass(frozen=True)
class Job:
    """An exhaustive search or, if `walks` is set, a simulation. `seconds` excludes compilation."""

    parameters: Parameters
    seconds: float
    walks: bool = False
    any_messages: bool = False
    seed: int = 0
    threads: int = 1
    on_cluster: bool = False
    is_retry: bool = False
    count: int = 0
    """If set, the number of walks or distinct states that ends the job, in place of `seconds`."""
    is_trial: bool = False
    """Whether the model may not be meant for these cluster sizes, so that raising an exception is no failure."""
    tests_quorums: bool = False
    """Whether the job adds voters, so that a property that fails initially may show a bug and not invalid bounds."""
    max_generated: int = 0
    """If set, the number of generated states after which a search gives up, in place of `seconds`."""
    bounded_factor: float = 1.0
    """The factor on `max_generated` for a bounded network."""
    purpose: Purpose = Purpose.SCHEDULE
    fallback: Job | None = None
    """The job to run if this search gives up."""
    later: tuple[Job, ...] = ()
    """The rest of this job's series."""
    covers: Parameters | None = None
    """The bounds of the search that a simulation stands in for, which have less room for messages."""
    any_crashes: bool = False
    """Whether a search on the unbounded network allows any number of each crash that it allows at all, if it can."""
    must_finish: bool = False
    """Whether the search is needless unless it finishes, because it is for coverage and not for new bugs."""
    steps: int = MAX_WALK_STEPS
    """The maximum length of a walk."""

    @property
    def is_required(self) -> bool:
        """Whether the job belongs to the minimum for a pass."""
        return self.purpose is not Purpose.SCHEDULE

    @property
    def moves_schedule(self) -> bool:
        """Whether the bound schedule may continue from this job's bounds. Such jobs must not overlap."""
        return not self.walks and self.purpose is not Purpose.THIN


@dataclass(frozen=True)
class JobResult:
    """The outcome of a job.

    `result` is None if the worker died or ran out of memory, the bounds are `invalid`, the model raised an `error` on a
    cluster, or the network must be bounded, for which `bounded` gives the reason.
    """

    job: Job
    result: Result | None = None
    invalid: InvalidBounds | None = None
    bounded: str = ""
    setup_seconds: float = 0.0
    error: ModelFailed | None = None
    lost: bool = False
    """Whether the worker died before it reported."""

    @property
    def is_finished(self) -> bool:
        """Whether the job ended for a reason that does not depend on the machine."""
        if self.result is None:
            return self.invalid is not None or bool(self.bounded)
        return self.result.stop_reason not in (StopReason.TIME, StopReason.MEMORY, StopReason.INTERRUPTED)


def run_job(query: SearchQuery, job: Job, deadline: float) -> JobResult:
    """Run a job, stopping at the `time.monotonic` deadline at the latest. Raises: as `SearchQuery.evaluate`."""
    started = time.monotonic()
    try:
        outcome = _evaluate(query, job, deadline)
    except NotReducible as reason:
        return JobResult(job, bounded=str(reason))
    except MemoryError:
        return JobResult(job)
    except ModelFailed as error:
        if not job.is_trial:
            raise
        outcome = InvalidBounds(f"skipped these bounds: {error.what}")
    if job.is_trial and isinstance(outcome, Result) and any(each.kind == "assertion" for each in outcome.violations):
        outcome = InvalidBounds(f"skipped these bounds: an assertion fails{query.describe_changes(job.parameters)}")
    if isinstance(outcome, InvalidBounds):
        return JobResult(job, invalid=outcome)
    return JobResult(job, outcome, setup_seconds=time.monotonic() - started - outcome.elapsed_seconds)


def _evaluate(query: SearchQuery, job: Job, deadline: float) -> Result | InvalidBounds:
    """Run the job. If it `tests_quorums`, set aside the properties that fail initially and check the others."""
    results: list[Result] = []

    def run(problem: CompiledProblem) -> Result:
        results.append(_run_engine(query.options, job, deadline, problem))
        return results[-1]

    outcome = query.evaluate(job.parameters, run)
    if isinstance(outcome, Result) or not (job.tests_quorums and results):
        return outcome
    failed = [violation.name for violation in results[0].violations]
    others = tuple(name for name in results[0].properties if name not in failed)
    if len(others) < len(results[0].properties):
        outcome = _evaluate(replace(query, properties=others), job, deadline)
    if isinstance(outcome, Result) and (outcome.violations or not JobResult(job, outcome).is_finished):
        return outcome
    changes = query.describe_changes(job.parameters)
    return InvalidBounds(f"skipped these bounds: {', '.join(failed)} fails in an initial state{changes}")


def _run_engine(options: Options, job: Job, deadline: float, problem: CompiledProblem) -> Result:
    options = replace(options, threads=job.threads, brief=job.walks or job.is_required)
    reference, native = (Walker, NativeWalker) if job.walks else (make_reference_explorer, NativeExplorer)

    def start(runner: Callable[..., Runner], slowdown: int, model: object, _: Options) -> Runner:
        count, generated = math.ceil(job.count / slowdown), math.ceil(generated_limit(job) / slowdown)
        # the job's clock starts here, after compilation
        is_counted = count or job.is_required
        timed = _with_deadline(options, deadline if is_counted else min(deadline, time.monotonic() + job.seconds))
        if generated:  # `Limits.states` would record every path, and the cost of a distinct state varies too much
            timed = replace(timed, progress=partial(_stop_after, generated))
        if job.walks:
            return runner(model, timed, WalkOptions(count or UNLIMITED_WALKS, job.steps, job.seed))
        return runner(model, replace(timed, limits=replace(timed.limits, states=count or timed.limits.states)))

    def run(compiled: CompiledProblem) -> Result:
        return run_on_engine(
            "auto",
            compiled,
            _with_deadline(options, deadline),
            partial(start, reference, REFERENCE_WALK_SLOWDOWN if job.walks else REFERENCE_SLOWDOWN),
            partial(start, native, 1),
            walks=job.walks,
        ).result()

    if not job.any_messages:
        return run(problem)
    moves = MOVES_PER_STATE * job.max_generated if job.later or job.purpose is Purpose.THIN else None
    return check_unbounded(problem, run, _with_deadline(options, deadline), moves=moves, any_crashes=job.any_crashes)


def generated_limit(job: Job) -> int:
    """Return the number of generated states after which a search gives up on the native engine, or 0."""
    return math.ceil(job.max_generated * (1 if job.any_messages else job.bounded_factor))


def _stop_after(generated: int, statistics: Statistics) -> None:
    if statistics.generated > generated:
        raise LimitExceeded(Stop(f"the search generated {generated:,} states", StopReason.STATES))


def _with_deadline(options: Options, deadline: float) -> Options:
    now = time.monotonic()
    return replace(options, limits=replace(options.limits, seconds=max(0.0, deadline - now), since=now))
