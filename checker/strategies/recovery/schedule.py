"""The runs that supply the start states of a goal: all states at rising bounds, and walks at higher ones."""

from __future__ import annotations

import math
from collections.abc import Iterator, Sequence
from dataclasses import replace
from itertools import count

from ....models.language import Crash
from ....models.language.arithmetic import names_in
from ...core import Ceiling, Parameters
from ...core.focus import Focus
from ...core.results.coverage import SearchCost
from ...core.run_kinds import Purpose, SearchKind
from ...core.runs import Outcome, Search, Walks
from ...runtime.deadline import Deadline
from ..auto_bounds.budget import RECOVERY_INITIAL_SECONDS, RECOVERY_RAISING_SECONDS, RECOVERY_WALKS_SECONDS, total_cost
from ..auto_bounds.required import plan_walks
from ..auto_bounds.table import WalkRow
from ..auto_bounds.templates import BoundTemplate, is_costly
from ..bounds import adjust
from ..bounds.facts import Bounds
from ..bounds.frontier import find_frontier
from ..bounds.smaller_clusters import list_smaller_clusters
from ..schedules import Schedule, in_parallel, perform_run
from .undecided import is_undecided, merge_repetitions, repeat_if_undecided

RAISES = (1, 1, 2)
"""The amounts by which each bound rises, in turns. Clusters grow afterwards, since each size costs a compilation."""

TIMED_TURNS = 4
"""The times that they do so if the user has given the time."""

LEAST_SEARCH_SECONDS = 0.8
"""The allowance of a search at raised bounds, if that much is left. Its set-up would use up less."""

COMPLETION_SECONDS = 120.0
"""The allowance of the second search at the declared bounds, for the states that safety has covered."""

COMPLETION_SHARE = 0.25
"""The part of it that the tests may be expected to take. The rest is for an error of that estimate."""

LISTING_FACTOR = 4
"""The multiple of the safety search's work with which a listing finishes, since its sweep gets only half."""

# fmt: off
WALKS = (
    #                                         voters others rounds items events ranges faults symbols
    WalkRow(Purpose.BY_ROUNDS,  BoundTemplate("3+",  ".",   "+1",  "+1", "+1",  "+1",  "1+",  "."),  8192),
    WalkRow(Purpose.NEW_VALUES, BoundTemplate("3+",  ".",   "+2",  "+2", "+2",  "+2",  "2+",  "."),  8192),
    WalkRow(Purpose.NEW_VALUES, BoundTemplate("+1",  "+1",  "+1",  "+1", "+1",  "+1",  "1+",  "2+"), 4096),
    WalkRow(Purpose.BY_ROUNDS,  BoundTemplate(".",   ".",   "+6",  "+4", "+6",  "+6",  "3+",  "."),  4096),
    WalkRow(Purpose.BY_ROUNDS,  BoundTemplate("5+",  ".",   "+2",  "+1", "+2",  "+1",  "1+",  "."),  4096),
)
# fmt: on

REQUIRED_WALKS = 2
"""The rows that are walked whatever they cost to compile."""

WALK_SECONDS = 1.0
"""The allowance of one row, for all goals."""


class RecoverySchedule:
    """The runs for one of so many `goals`, which share the budget. With a `deadline`, they go on until then."""

    def __init__(self, bounds: Bounds, ceiling: Ceiling, goals: int, seed: int, deadline: Deadline | None) -> None:
        self._bounds = bounds
        self._goals = goals
        self._seed = seed
        self.deadline = deadline
        self.safety: SearchCost | None = None
        """The cost of the safety search at the declared bounds, once it has finished."""
        self._limits = _limit_lasting_crashes(bounds)
        self._walks = list(self._plan_walks())
        self._ranges = [name for name in bounds.raisable if name not in bounds.clusters]
        self._search_ceiling = ceiling.with_planned([bounds.declared, adjust.extend(bounds, self._ranges, sum(RAISES))])
        self._walk_ceiling = ceiling.with_planned(run.parameters for run in self._walks[:REQUIRED_WALKS])
        self._own_ceiling = ceiling.with_planned(())

    def _plan_walks(self) -> Iterator[Walks]:
        planned = []
        for row in WALKS:
            run = plan_walks(self._bounds, row)
            run = replace(run, parameters=self._within_limits(run.parameters))
            if (run.parameters, row.purpose) not in planned:
                planned.append((run.parameters, row.purpose))
                focus = replace(run.focus or Focus(), skips_errors=True, prunes_overflow=True)
                yield replace(run, focus=focus, left_out="", allowance=WALK_SECONDS / self._goals)

    def ceiling_of(self, run: Search | Walks, *, reads_network: bool) -> Ceiling:
        """Return the bounds with which a run shares its code."""
        if isinstance(run, Walks):
            return self._walk_ceiling
        # Each state of such a search would be as wide as the messages of the highest bounds.
        is_raised = not run.is_initial and run.stands_for is None
        return self._own_ceiling if reads_network and not is_raised else self._search_ceiling

    def schedule(self, goal: str) -> Schedule:
        """Yield the searches and, beside them, the walks."""
        walked: list[Outcome] = []
        outcomes = merge_repetitions((yield from in_parallel([self._search(goal), self._walk(walked)])))
        if any(is_undecided(outcome) for outcome in outcomes if isinstance(outcome.run, Search)):
            return  # a search has done the work that the undecided states of the walks would get
        while walked and is_undecided(walked[-1]):
            walked[-1] = yield from repeat_if_undecided(walked[-1])
            if is_undecided(walked[-1]):
                return
            yield from self._walk(walked)

    def can_complete(self, initial: Outcome) -> bool:
        """Return whether the first search has run out of work, and one of `COMPLETION_SECONDS` is likely to finish.

        The first search runs beside that for safety, and so cannot know how many states there are.
        """
        if self.safety is None or self.deadline is not None or initial.detail is None:
            return False
        tests = self.safety.states * initial.detail.seconds_per_state
        can_list = LISTING_FACTOR * self.safety.seconds <= COMPLETION_SECONDS
        return initial.detail.has_run_out and can_list and tests <= COMPLETION_SHARE * COMPLETION_SECONDS

    def complete(self, goal: str) -> Schedule:
        """Yield that search."""
        run = Search(self._bounds.declared, goal, kind=SearchKind.INITIAL, allowance=COMPLETION_SECONDS)
        yield from repeat_if_undecided((yield from perform_run(run)))

    @property
    def timed_listing_seconds(self) -> float:
        """The work for a listing before a deadline. Its time is lost if it fails, so only `safety` justifies much."""
        assert self.deadline is not None
        known = LISTING_FACTOR * self.safety.seconds if self.safety else 0.0
        return max(RECOVERY_INITIAL_SECONDS, self.deadline.seconds / 2, known)

    def is_cut_short(self, outcomes: Sequence[Outcome]) -> bool:
        """Return whether the deadline left less than the runs that a default check always has."""
        if self.deadline is None:
            return False
        initial = outcomes[0]
        walks = [outcome for outcome in outcomes if isinstance(outcome.run, Walks)]
        if not initial.is_exhaustive and initial.cost.seconds < RECOVERY_INITIAL_SECONDS:
            return True
        return len(walks) < min(REQUIRED_WALKS, len(self._walks))

    def _has_time(self, seconds: float) -> bool:
        return seconds > 0 if self.deadline is None else not self.deadline.is_over

    def _search(self, goal: str) -> Schedule:
        allowance = RECOVERY_INITIAL_SECONDS if self.deadline is None else math.inf
        first = yield from perform_run(
            Search(self._bounds.declared, goal, kind=SearchKind.INITIAL, allowance=allowance)
        )
        best: Outcome = yield from repeat_if_undecided(first)
        if best.detail is not None and best.detail.has_run_out and not is_undecided(best) and self.deadline is None:
            yield from self._search_smaller_clusters(goal)
            return
        outcomes = [best]
        too_large = list[str]()
        last = total_cost(outcomes) + RECOVERY_RAISING_SECONDS / self._goals
        for name, amount in self._list_raises():
            left = last - total_cost(outcomes)
            if not (_covers_its_bounds(best) and self._has_time(left)):
                return
            higher = None if name in too_large else self._raise(best, name, amount)
            if higher is not None:
                # What one bound leaves may suffice for the others.
                allowance = max(left / 2, min(left, LEAST_SEARCH_SECONDS)) if self.deadline is None else math.inf
                first = yield from perform_run(Search(higher, goal, allowance=allowance))
                outcomes.append((yield from repeat_if_undecided(first)))
                if is_undecided(outcomes[-1]):
                    return
                if _covers_its_bounds(outcomes[-1]):
                    best = outcomes[-1]
                else:
                    too_large.append(name)

    def _search_smaller_clusters(self, goal: str) -> Schedule:
        """Spend the share of higher bounds on the largest smaller cluster that it suffices for."""
        declared = self._bounds.declared
        smaller = list(list_smaller_clusters(self._bounds, declared))
        outcomes: list[Outcome] = []
        for parameters in smaller:
            left = RECOVERY_RAISING_SECONDS / self._goals - total_cost(outcomes)
            # The smallest cluster is the likeliest to finish, so it gets a turn even if the others have left nothing.
            allowance = max(left, LEAST_SEARCH_SECONDS) if parameters is smaller[-1] else left / 2
            if allowance < LEAST_SEARCH_SECONDS:
                continue
            outcome = yield from perform_run(Search(parameters, goal, allowance=allowance, stands_for=declared))
            outcomes.append(outcome)
            if outcome.detail is None or not outcome.detail.has_run_out:
                return

    def _list_raises(self) -> Iterator[tuple[str, int]]:
        for _ in range(1 if self.deadline is None else TIMED_TURNS):
            yield from ((name, amount) for amount in RAISES for name in self._ranges)
            yield from ((name, 1) for name in self._bounds.clusters)

    def _raise(self, best: Outcome, name: str, amount: int) -> Parameters | None:
        """Return the bounds of a search with one raised, or None if that could add no start states."""
        assert best.result is not None
        bounds = self._bounds
        higher = best.run.parameters
        if name not in find_frontier(bounds, best.result).next:
            return None
        for _ in range(amount):
            higher = adjust.increase(bounds, higher, name)
        higher = self._within_limits(higher)
        return None if higher == best.run.parameters or is_costly(bounds, higher) else higher

    def _within_limits(self, parameters: Parameters) -> Parameters:
        lowered = {name: most for name, most in self._limits.items() if parameters[name] > most}
        return adjust.update(self._bounds, parameters, lowered) if lowered else parameters

    def _walk(self, outcomes: list[Outcome]) -> Schedule:
        """Yield the walks that follow those with these `outcomes`, and add theirs, until a state is undecided."""
        numbers = range(len(outcomes), len(self._walks)) if self.deadline is None else count(len(outcomes))
        for number in numbers:
            has_time = self._has_time(RECOVERY_WALKS_SECONDS / self._goals - total_cost(outcomes))
            if not has_time and number >= (REQUIRED_WALKS if self.deadline is None else 1):
                return
            run = replace(self._walks[number % len(self._walks)], seed=(self._seed << 32) + number)
            outcomes.append((yield from perform_run(run)))
            if is_undecided(outcomes[-1]):
                return
            if self.deadline is not None and _is_fruitless(outcomes[-len(self._walks) :], len(self._walks)):
                return


def _limit_lasting_crashes(bounds: Bounds) -> dict[str, int]:
    """Return the highest value of each bound on crashes that stay down. No cluster survives any number of those."""
    lasting = [fault for fault in bounds.program.faults if isinstance(fault, Crash) and fault.stays_down]
    names = [name for fault in lasting if isinstance(fault.times, str) for name in names_in(fault.times)]
    return {name: max(1, bounds.declared[name]) for name in names}


def _covers_its_bounds(outcome: Outcome) -> bool:
    return outcome.is_exhaustive and not (outcome.detail.undecided or outcome.detail.unknown)


def _is_fruitless(latest: Sequence[Outcome], rows: int) -> bool:
    """Return whether each row has been walked, and none used up its allowance, so that more time would add little."""
    return len(latest) == rows and all(outcome.cost.seconds < outcome.run.allowance for outcome in latest)
