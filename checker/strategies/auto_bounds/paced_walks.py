"""The walks that go on beside a search that has the extended budget.

They keep pace with the work of that search, and not with the clock: a run may start once the search has done as much
work as the runs before it were allowed, and the series ends with the first run that the search did not get to. So the
same walks count on every machine, and a search that needs little of its extension waits for few.
"""

from __future__ import annotations

import math
import mmap
from collections.abc import Callable, Iterator
from dataclasses import replace

from ...core import Statistics
from ...core.run_kinds import SearchKind, WalkKind
from ...core.runs import Outcome, Run, Search, Walks
from ...runtime.meter import work_done
from ..schedules import Schedule, in_parallel, perform_run
from . import extended_budget
from .budget import usual_allowance

UNCOUNTED_SECONDS = 2.0
"""The nominal seconds by which a report stays behind the meter, which may still take back some work."""

_STATES = 0
_SECONDS = 1


class InitialProgress:
    """The progress of the search at the declared bounds, in memory that its worker shares with the parent."""

    def __init__(self) -> None:
        self._cells = memoryview(mmap.mmap(-1, 16)).cast("d")

    @property
    def states(self) -> int:
        """The distinct states so far."""
        return int(self._cells[_STATES])

    def report(self, run: Search, statistics: Statistics) -> None:
        """Publish the statistics of the search, in its worker."""
        self._cells[_STATES] = float(statistics.distinct)
        if run.kind is SearchKind.EXTENDED:
            seconds = _measure_work(run, statistics.generated, work_done()) - UNCOUNTED_SECONDS
            self._cells[_SECONDS] = max(self._cells[_SECONDS], seconds)

    def is_due(self, run: Run) -> bool:
        """Return whether a run may start."""
        if isinstance(run, Walks) and run.kind is WalkKind.PACED:
            return run.waits_for <= self._cells[_SECONDS]
        return True

    def accompany(
        self, schedule: Schedule, walks: Iterator[Walks], before: Callable[[Search], Schedule] | None = None
    ) -> Schedule:
        """Pass on the requests of a schedule. Add the runs `before` each extended search, and `walks` beside it."""
        received: object = None
        while True:
            try:
                step = schedule.send(received)
            except StopIteration as end:
                return end.value
            if isinstance(step, Search) and step.kind is SearchKind.EXTENDED:
                if before is not None:
                    yield from before(step)
                self._cells[_STATES] = self._cells[_SECONDS] = 0.0
                ended: list[Outcome] = []
                yield from in_parallel([self._search(step, ended), _keep_pace(step, ended, walks)])
                [received] = ended
            elif isinstance(step, Run):
                received = yield from perform_run(step)
            else:
                received = yield from in_parallel(step)

    def _search(self, run: Search, ended: list[Outcome]) -> Schedule:
        ended.append((yield from perform_run(run)))
        self._cells[_SECONDS] = math.inf  # for the run that is waiting


def _keep_pace(search: Search, ended: list[Outcome], walks: Iterator[Walks]) -> Schedule:
    """Take walks until one has waited for more work than the search did, or may do."""
    most = search.allowance if math.isfinite(search.allowance) else extended_budget.EXTENDED_SECONDS
    seconds = 0.0
    for run in walks:
        paced = replace(run, kind=WalkKind.PACED, is_required=False, allowance=usual_allowance(run), waits_for=seconds)
        yield from perform_run(paced)
        if ended:
            result = ended[0].result
            generated = 0 if result is None else result.generated_states
            most = min(most, _measure_work(search, generated, ended[0].cost.seconds))
        if seconds > most:
            return
        seconds += usual_allowance(run)


def _measure_work(run: Search, generated: int, metered: float) -> float:
    """Return the nominal seconds of an extended search. One on several threads has a limit in place of the meter."""
    if math.isfinite(run.allowance):
        return metered
    return extended_budget.EXTENDED_SECONDS * min(1.0, generated / run.limit)
