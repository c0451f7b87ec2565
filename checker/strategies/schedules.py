"""Schedules: generators that say which runs to do, and leave the workers and the time to `scheduler.py`.

    def schedule() -> Schedule:
        first = yield from perform_run(Search(declared, Purpose.INITIAL))
        if first.is_exhaustive:
            yield from in_parallel([higher_searches(first), walks()])

Read `yield from` as `await`: the schedule waits until that work has ended, and gets its result. Only the functions
here, and those in `auto_bounds/budget.py`, use a bare `yield` to pass a request on.
"""

from __future__ import annotations

from collections.abc import Callable, Generator, Iterable, Sequence
from dataclasses import dataclass, field
from typing import Any

from ..core import COMPLETED, Options, Stop
from ..core.runs import Outcome, Run
from ..runtime.deadline import Deadline
from ..runtime.pool import ReusableWorker
from ..runtime.resources import divide_memory

Schedule = Generator["Run | Sequence[Schedule]", Any, Any]

Perform = Callable[[Run, float], Iterable[Any]]
"""Do a run by a `time.monotonic` value. Yield its outcome last, after any reports of its progress."""


def perform_run(run: Run) -> Generator[Run, Any, Outcome]:
    """Wait for a run, and return its outcome. This is also the schedule of that one run."""
    outcome: Outcome = yield run
    return outcome


def perform_in_order(runs: Iterable[Run]) -> Schedule:
    """Do each run after the one before it has ended."""
    for run in runs:
        yield from perform_run(run)


def in_parallel(schedules: Sequence[Schedule]) -> Generator[Sequence[Schedule], Any, list[Outcome]]:
    """Let some schedules share the workers, and return the outcomes of all their runs.

    The outcomes are in the order of the list, not of their completion, so the next decision is the same on any machine.
    """
    outcomes: list[Outcome] = yield schedules
    return outcomes


def count_workers(options: Options) -> int:
    """Return as many workers as the memory suffices for, but two at least, so that no search can block the walks."""
    return divide_memory(options.limits.memory, options.workers, at_least=2).workers


def is_violation(report: object, expected: str = "") -> bool:
    """Return whether a report is an outcome with a violation, other than the `expected` one."""
    result = report.result if isinstance(report, Outcome) else None
    return result is not None and any(violation.name != expected for violation in result.violations)


@dataclass(eq=False)
class Work:
    """A schedule and its progress. `ends` sees every report, and returns whether the remaining runs are needless."""

    schedule: Schedule
    perform: Perform
    ends: Callable[[Any], bool] = is_violation
    budget: Deadline | None = None
    overtime: Deadline | None = field(default=None, kw_only=True)
    """The time until which required runs go on after the `budget`, if the initial search has finished within that."""
    has_children: bool = False
    """Whether its runs start programs, which they have to stop themselves."""
    is_reusable: Callable[[], bool] = lambda: False
    """Whether the worker that calls it after a run may do another. It misses what has changed here since its fork."""
    is_due: Callable[[Run], bool] = lambda run: True
    """Whether a run may start. If not, that must be for the progress of another run of this schedule."""
    awaits_traces: bool = False
    """Whether its budget only buys search, so that a run with a violation may take any time to find the trace."""
    idle: list[ReusableWorker] = field(default_factory=list, init=False)
    outcomes: dict[tuple[int, ...], Outcome] = field(default_factory=dict, init=False)
    stop: Stop = field(default=COMPLETED, init=False)
    error: Exception | None = field(default=None, init=False)
    is_begun: bool = field(default=False, init=False)
    is_ended: bool = field(default=False, init=False)

    def stop_idle_workers(self) -> None:
        """Stop the workers that wait for another of its runs."""
        while self.idle:
            self.idle.pop().stop()

    def logged(self, prefix: tuple[int, ...] = ()) -> list[Outcome]:
        """Return the outcomes of a part of the schedule, in its own order."""
        return [self.outcomes[key] for key in sorted(self.outcomes) if key[: len(prefix)] == prefix]
