"""Scheduling of a CI run: replay saved traces first, then run the checks in parallel."""

from __future__ import annotations

import math
import pickle
import time
from collections.abc import Callable, Generator, Hashable, Iterator, Sequence
from dataclasses import replace
from functools import partial
from typing import NamedTuple

from ....models.language import ModelError
from ....models.language.diagnostics import Code, Diagnostic
from ...core import FinishedRun, Options, Problem, Result, Statistics, Stop, StopReason, symmetry_of
from ...core.results.proof import Proof
from ...pipeline.planning.budget import REPORT_SECONDS
from ...pipeline.planning.phases import CheckLog
from ...pipeline.results.building import build_result
from ...reporting.formats import CaseOutcome, ReportCase
from ...runtime.pool import WorkerPool
from ...runtime.resources import divide_memory
from ...semantics import PropertyEvaluator, System
from ...semantics.properties import properties
from ...strategies.problem import add_never_property
from .entry import ConfiguredCheck
from .next_steps import with_next_step
from .notice import StageNotice
from .regression_traces import identify_replay, replay_saved_traces
from .task import CheckTask, ResourceShare

RunningCallback = Callable[[Sequence[str]], None]
"""A callback that regularly receives the names of the running checks, each with its stage."""


def run_configured_checks(
    entries: Sequence[ConfiguredCheck],
    progress: RunningCallback,
    keep_going: bool = False,
    only_kept: bool = False,
) -> Generator[ReportCase]:
    """Yield the outcome of each replay and check as it finishes, up to the first violation unless `keep_going`.

    `only_kept` replays the saved traces and skips the checks. Closing the generator stops all workers. Only internal
    errors are raised.
    """
    for case in _run_all(entries, progress, only_kept):
        yield case
        if case.outcome is CaseOutcome.VIOLATED and not keep_going:
            return


def _strictest(group: Sequence[ConfiguredCheck]) -> ConfiguredCheck:
    """Return the last check, with only those acceptances that every strict one has."""
    strict = [entry for entry in group if entry.is_strict]
    accepted = tuple(dict.fromkeys(own for entry in (group[-1], *strict) for own in entry.accepted))
    for entry in strict:
        accepted = tuple(kept for kept in accepted if any(own.covers(kept) for own in entry.accepted))
    return group[-1] if accepted == group[-1].accepted else replace(group[-1], accepted=accepted)


def _run_all(entries: Sequence[ConfiguredCheck], progress: RunningCallback, only_kept: bool) -> Iterator[ReportCase]:
    tasks = []
    for entry in entries:
        try:
            tasks.append(CheckTask(entry, entry.protocol()))
        except ModelError as error:
            yield with_next_step(ReportCase(entry.name, entry.command, error, 0.0, entry.known), entry)
    groups: dict[Hashable, list[ConfiguredCheck]] = {}
    for entry, _ in sorted(tasks, key=lambda task: task.entry.is_strict):
        groups.setdefault(identify_replay(entry), []).append(entry)
    for group in groups.values():  # of the checks that would replay the same, a strict one does it
        strictest = _strictest(group)
        for case in replay_saved_traces(strictest, [entry.name for entry in group]):
            yield with_next_step(case, strictest)
    if not only_kept:
        yield from _CheckScheduler(tasks, progress).cases()


def allocate_threads(min_threads: Sequence[int], free: int) -> int:
    """Return the thread count for the first waiting task, or 0 if fewer are free than it needs.

    Spare threads are divided among the tasks that can start now, so that no core is idle or oversubscribed.
    """
    left, starting = free, 0
    for number, needed in enumerate(min_threads):
        if needed <= left:
            left, starting = left - needed, starting + 1
        elif number == 0:
            return 0
    return min_threads[0] + left // starting


class _TaskResult(NamedTuple):
    """A task's index and its pickled outcome, which is None if the worker died."""

    number: int
    payload: bytes | None


class _CheckScheduler:
    """A scheduler that gives each check its minimum number of cores plus an equal share of the rest."""

    def __init__(self, tasks: Sequence[CheckTask], progress: RunningCallback) -> None:
        self._tasks = sorted(tasks, key=lambda task: task.seconds)
        self._progress = progress
        self._cores, self._memory_per_core = divide_memory(None, Options().workers)
        self._waiting = list(range(len(tasks)))
        self._busy: dict[int, int] = {}
        self._notices = [StageNotice() for _ in tasks]

    def cases(self) -> Iterator[ReportCase]:
        """Run the checks and yield their outcomes in order of completion."""
        with WorkerPool[_TaskResult](len(self._tasks)) as pool:
            while self._waiting or self._busy:
                while threads := self._next_threads():
                    self._start_next(pool, threads)
                try:
                    finished = pool.collect(math.inf, self._report_progress)
                except KeyboardInterrupt:
                    yield from self._collect_violations(pool)
                    raise
                for done in finished:
                    del self._busy[done.number]
                    yield self._case(done)

    def _collect_violations(self, pool: WorkerPool[_TaskResult]) -> Iterator[ReportCase]:
        """Interrupt the running checks, and yield those that had already confirmed a violation."""
        pool.interrupt()
        end = time.monotonic() + REPORT_SECONDS
        while any(self._notices[number].has_violation for number in self._busy):
            finished = pool.collect(end, self._report_progress)
            if not finished:
                return
            for done in finished:
                del self._busy[done.number]
                if (case := self._case(done)).outcome is CaseOutcome.VIOLATED:
                    yield case

    def _next_threads(self) -> int:
        min_threads = [min(self._cores, self._tasks[number].min_threads) for number in self._waiting]
        return allocate_threads(min_threads, self._cores - sum(self._busy.values())) if min_threads else 0

    def _start_next(self, pool: WorkerPool[_TaskResult], threads: int) -> None:
        number = self._waiting.pop(0)
        self._busy[number] = threads
        task, share = self._tasks[number], ResourceShare(threads, self._memory_per_core * threads)
        with task.entry.imported.activate():
            run = partial(_run_task, number, task, share, self._notices[number])
            pool.submit(number, run, lost=_TaskResult(number, None))

    def _report_progress(self) -> None:
        self._progress([self._notices[number].describe(self._tasks[number].entry.name) for number in self._busy])

    def _case(self, done: _TaskResult) -> ReportCase:
        task = self._tasks[done.number]
        with task.entry.imported.activate():
            case: ReportCase = _lost_case(task) if done.payload is None else pickle.loads(done.payload)
            # a worker that was terminated from outside reports only the bounds it had finished
            is_terminated = isinstance(case.found, Result) and case.found.interrupted
            if is_terminated and case.outcome is not CaseOutcome.VIOLATED:
                case = _lost_case(task)
        return with_next_step(case, task.entry)


def _run_task(number: int, task: CheckTask, share: ResourceShare, notice: StageNotice) -> _TaskResult:
    return _TaskResult(number, task.run(share, notice))


def _lost_case(task: CheckTask) -> ReportCase:
    """Return an inconclusive outcome for a check whose worker died."""
    entry = task.entry
    if entry.proof:
        warnings = (Diagnostic("the worker process died", Code.DOUBT),)
        lost = replace(Proof.stopped(str(entry.asked), task.protocol.parameters), warnings=warnings)
        return ReportCase(entry.name, entry.command, lost, 0.0)
    safety, selected = [declared.name for declared in properties(System(task.protocol).shape)], entry.request.properties
    names = selected and tuple(name for name in selected if name in safety)
    protocol, names = add_never_property(task.protocol, names, entry.request.never)
    system = System(protocol)  # not compiled, since external nodes cannot be
    problem = Problem(system, PropertyEvaluator(system, names), symmetry_of(system, wanted=False))
    stop = Stop("the worker process died; if memory ran out, set a lower memory-limit", StopReason.WORKER_LOST)
    result = build_result(type(protocol), CheckLog(FinishedRun("native", problem, Statistics(), (), stop).result()))
    return ReportCase(entry.name, entry.command, result.named(str(entry.asked)), 0.0, entry.known)
