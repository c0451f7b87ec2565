"""The runs that supply the start states of a goal: all states at rising bounds, and walks at higher ones.

They come in three stages. The first runs beside the safety check, and always has walks with one more process, with four
and with five. The second knows what safety has cost: it finishes the declared bounds, and uses the budget that is left.
Both count their work, so a pass covers the same on every machine. Only the third, which uses up the time that the user
gave, is optional.
"""

from __future__ import annotations

import math
from collections.abc import Iterator, Sequence
from dataclasses import replace
from itertools import product

from ....models.language import Crash
from ....models.language.arithmetic import names_in
from ...core import Ceiling, Parameters
from ...core.focus import Focus
from ...core.results.coverage import Coverage, SearchCost
from ...core.run_kinds import Purpose, SearchKind
from ...core.runs import Outcome, Search, Walks
from ...runtime.deadline import Deadline
from ..auto_bounds.budget import (
    RECOVERY_INITIAL_SECONDS,
    RECOVERY_RAISING_SECONDS,
    RECOVERY_WALKS_SECONDS,
    spare_for_recovery,
    total_cost,
)
from ..auto_bounds.required import plan_walks
from ..auto_bounds.table import WalkRow
from ..auto_bounds.templates import BoundTemplate, is_costly
from ..bounds import adjust
from ..bounds.facts import Bounds
from ..bounds.frontier import find_frontier
from ..bounds.smaller_clusters import list_smaller_clusters
from ..schedules import Schedule, in_parallel, perform_run
from .omissions import list_left_out
from .undecided import is_undecided, merge_repetitions, repeat_if_undecided

RAISES = (1, 1, 2)
"""The amounts by which each bound rises, in turns. Clusters grow afterwards, since each size costs a compilation."""

TIMED_TURNS = 4
"""The times that they do so in all if the user has given the time."""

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
    WalkRow(Purpose.BY_ROUNDS,  BoundTemplate("4+",  "4+",  "+1",  "+1", "+1",  "+1",  "1+",  "."),  4096),
    WalkRow(Purpose.BY_ROUNDS,  BoundTemplate("5+",  "5+",  "+1",  "+1", "+1",  "+1",  "1+",  "."),  4096),
    WalkRow(Purpose.BY_ROUNDS,  BoundTemplate(".",   ".",   "+6",  "+4", "+6",  "+6",  "3+",  "."),  4096),
    WalkRow(Purpose.NEW_VALUES, BoundTemplate("5+",  ".",   "+2",  "+1", "+2",  "+1",  "1+",  "."),  4096),
)
# fmt: on

REQUIRED_ROWS = range(2)
LARGER_ROWS = range(2, 5)
"""The rows that are walked whatever they cost to compile, and those that are if no earlier one has their clusters."""

ALONE_ROWS = 2, 4
"""The rows that each of several clusters also gets while the others keep their size."""

WALK_SECONDS = 1.0
"""The allowance of one row, for all goals."""

LARGER_SHARE = 0.5
"""The part of it for a row that is required for its clusters, since a stall that a size causes affects most states.

More than two goals do not share it, or the set-up would leave them nothing.
"""


class RecoverySchedule:
    """The runs for one of so many `goals`, which share the budget. With a `deadline`, they go on until then.

    If it `renews_time`, the third stage gets all of that time, however long the others have taken.
    """

    def __init__(
        self,
        bounds: Bounds,
        ceiling: Ceiling,
        goals: int,
        seed: int,
        deadline: Deadline | None,
        *,
        renews_time: bool = False,
    ) -> None:
        self._bounds = bounds
        self._goals = goals
        self._seed = seed
        self.deadline = deadline
        self._renews_time = renews_time
        self._safety: SearchCost | None = None
        self._limits = _limit_lasting_crashes(bounds)
        self._required_walks, other_walks = self._plan_walks()
        self._walks = [*self._required_walks, *other_walks]
        self._ranges = [name for name in bounds.raisable if name not in bounds.clusters]
        turns = 1 if deadline is None else TIMED_TURNS
        self._raises = list(self._list_raises()) * turns  # those that no search has finished yet
        self._search_ceiling = ceiling.with_planned([bounds.declared, adjust.extend(bounds, self._ranges, sum(RAISES))])
        self._walk_ceiling = ceiling.with_planned(run.parameters for run in self._required_walks)
        self._own_ceiling = ceiling.with_planned(())

    def _plan_walks(self) -> tuple[list[Walks], list[Walks]]:
        """Return the walks that a pass requires, and those that follow as far as the budget allows."""
        required: list[Walks] = []
        others: list[Walks] = []
        for number, row in enumerate(WALKS):
            run = self._plan_row(row, self._bounds, grows=number in LARGER_ROWS)
            if any((run.parameters, run.purpose) == (other.parameters, other.purpose) for other in required + others):
                continue
            has_new_sizes = all(self._list_sizes(run) != self._list_sizes(other) for other in required)
            if number in REQUIRED_ROWS:
                required.append(run)
            elif number in LARGER_ROWS and has_new_sizes:
                required.append(replace(run, allowance=LARGER_SHARE * WALK_SECONDS / min(2, self._goals)))
            else:
                others.append(run)
        # A stall may need one cluster to outgrow another.
        larger = [row for number, row in enumerate(WALKS) if number in ALONE_ROWS]
        for name, row in product(self._bounds.clusters, larger):
            alone = self._bounds.keeping(set(self._bounds.clusters) - {name})
            run = self._plan_row(row, alone, grows=True)
            if all(self._list_sizes(run) != self._list_sizes(other) for other in required):
                required.append(replace(run, allowance=LARGER_SHARE * WALK_SECONDS / min(2, self._goals)))
        if self._goals > 1 and len(required) > len(REQUIRED_ROWS):
            # The larger rows repeat the first in all but size, so it gives them half of its work, and may get it back.
            others.insert(0, required[0])
            required[0] = replace(required[0], allowance=LARGER_SHARE * required[0].allowance)
        return required, others

    def _plan_row(self, row: WalkRow, bounds: Bounds, *, grows: bool) -> Walks:
        run = plan_walks(bounds, row)
        if grows and (larger := _grow_byzantine_clusters(bounds, run.parameters)) != run.parameters:
            run = plan_walks(bounds, row, base=larger)
        focus = replace(run.focus or Focus(), skips_errors=True, prunes_overflow=True)
        parameters = self._within_limits(run.parameters)
        return replace(run, parameters=parameters, focus=focus, allowance=WALK_SECONDS / self._goals)

    def _list_sizes(self, run: Walks) -> list[int]:
        return [run.parameters[name] for name in self._bounds.clusters]

    def ceiling_of(self, run: Search | Walks, *, reads_network: bool) -> Ceiling:
        """Return the bounds with which a run shares its code."""
        if isinstance(run, Walks):
            return self._walk_ceiling
        # Each state of such a search would be as wide as the messages of the highest bounds.
        is_raised = not run.is_initial and run.stands_for is None
        return self._own_ceiling if reads_network and not is_raised else self._search_ceiling

    def begin(self, goal: str) -> Schedule:
        """Yield the first stage, which does not depend on the safety check."""
        return self._beside_walks(self._search(goal), (), RECOVERY_WALKS_SECONDS / self._goals)

    def follow_safety(self, goal: str, earlier: Sequence[Outcome], safety: Coverage | None) -> Schedule:
        """Yield the second stage, after the `earlier` runs and the `safety` check, if there was one."""
        self._safety = safety.initial_cost if safety else None
        seconds = spare_for_recovery(safety.spent_seconds if safety else 0.0) / self._goals / 2
        completion = COMPLETION_SECONDS if self._can_complete(earlier[0]) else 0.0
        return self._beside_walks(self._search_further(goal, earlier, completion, seconds), earlier, seconds)

    def use_up_time(self, goal: str, earlier: Sequence[Outcome]) -> Schedule:
        """Yield the third stage, which ends at the deadline."""
        assert self.deadline is not None
        if self._renews_time:
            self.deadline = self.deadline.with_at_least(self.deadline.seconds)
        return self._beside_walks(self._search_further(goal, earlier, math.inf, math.inf), earlier, math.inf)

    def list_left_out(self, outcomes: Sequence[Outcome]) -> tuple[str, ...]:
        """Return the usual work that these runs have not done."""
        best = _find_best(outcomes)
        unfinished = []
        if _covers_its_bounds(best):
            names = *self._bounds.clusters, *self._ranges
            unfinished = list(filter(None, (self._raise(best, name, 1) for name in names)))
        return tuple(list_left_out(self._bounds, best, unfinished, self._walks, outcomes))

    def _beside_walks(self, searches: Schedule, earlier: Sequence[Outcome], seconds: float) -> Schedule:
        """Yield some searches and, beside them, the walks after the `earlier` ones, for so many nominal `seconds`."""
        walked = [outcome for outcome in earlier if isinstance(outcome.run, Walks)]
        last = total_cost(walked) + seconds
        outcomes = merge_repetitions((yield from in_parallel([searches, self._walk(walked, last)])))
        if any(is_undecided(outcome) for outcome in outcomes if isinstance(outcome.run, Search)):
            return  # a search has done the work that the undecided states of the walks would get
        while walked and is_undecided(walked[-1]):
            walked[-1] = yield from repeat_if_undecided(walked[-1])
            if is_undecided(walked[-1]):
                return
            yield from self._walk(walked, last)

    def _can_complete(self, initial: Outcome) -> bool:
        """Return whether a search of `COMPLETION_SECONDS` is likely to finish the declared bounds.

        The first search runs beside that for safety, and so cannot know how many states there are.
        """
        if self._safety is None:
            return False
        tests = self._safety.states * initial.detail.seconds_per_state
        can_list = LISTING_FACTOR * self._safety.seconds <= COMPLETION_SECONDS
        return can_list and tests <= COMPLETION_SHARE * COMPLETION_SECONDS

    @property
    def timed_listing_seconds(self) -> float:
        """The work for a listing before a deadline. Its time is lost if it fails, so only safety justifies much."""
        assert self.deadline is not None
        known = LISTING_FACTOR * self._safety.seconds if self._safety else 0.0
        return max(RECOVERY_INITIAL_SECONDS, self.deadline.seconds / 2, known)

    def _has_time(self, seconds: float) -> bool:
        """Return whether a run may start with so many nominal seconds left. Infinitely many last until the deadline."""
        if math.isfinite(seconds):
            return seconds > 0
        return self.deadline is not None and not self.deadline.is_over

    def _search(self, goal: str) -> Schedule:
        initial: Outcome = yield from self._search_declared(goal, RECOVERY_INITIAL_SECONDS)
        if _has_run_out(initial):
            yield from self._search_smaller_clusters(goal)
        else:
            yield from self._search_higher(goal, initial, RECOVERY_RAISING_SECONDS / self._goals)

    def _search_further(self, goal: str, earlier: Sequence[Outcome], completion: float, seconds: float) -> Schedule:
        """Try unfinished declared bounds again with the allowance `completion`, and spend `seconds` on higher ones."""
        best = _find_best(earlier)
        if _has_run_out(best) and self._has_time(completion):
            best = yield from self._search_declared(goal, completion)
        yield from self._search_higher(goal, best, seconds)

    def _search_declared(self, goal: str, allowance: float) -> Schedule:
        run = Search(self._bounds.declared, goal, kind=SearchKind.INITIAL, allowance=allowance)
        first = yield from perform_run(replace(run, is_required=math.isfinite(allowance)))
        return (yield from repeat_if_undecided(first))

    def _search_higher(self, goal: str, best: Outcome, seconds: float) -> Schedule:
        """Raise the bounds of the `best` search in turns, for so many nominal `seconds`."""
        outcomes = [best]
        too_large = list[str]()
        last = total_cost(outcomes) + seconds
        for name, amount in list(self._raises):
            left = last - total_cost(outcomes)
            if not (_covers_its_bounds(best) and self._has_time(left)):
                return
            if left < min(LEAST_SEARCH_SECONDS, best.cost.seconds):  # it would end during its set-up
                return
            higher = None if name in too_large else self._raise(best, name, amount)
            if higher is None:
                continue
            # What one bound leaves may suffice for the others.
            allowance = max(left / 2, min(left, LEAST_SEARCH_SECONDS))
            first = yield from perform_run(Search(higher, goal, is_required=math.isfinite(left), allowance=allowance))
            outcomes.append((yield from repeat_if_undecided(first)))
            if is_undecided(outcomes[-1]):
                return
            if _covers_its_bounds(outcomes[-1]):
                best = outcomes[-1]
                self._raises.remove((name, amount))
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

    def _walk(self, outcomes: list[Outcome], last: float) -> Schedule:
        """Yield the walks that follow those with these `outcomes`, and add theirs, until a state is undecided.

        Once all have cost `last`, only required rows start. Only before a deadline do the rows repeat.
        """
        rows = len(self._walks)
        is_timed = math.isinf(last)
        while len(outcomes) < rows or (is_timed and not _is_fruitless(outcomes[-rows:])):
            number = len(outcomes)
            if number >= len(self._required_walks) and not self._has_time(last - total_cost(outcomes)):
                return
            run = replace(self._walks[number % rows], seed=(self._seed << 32) + number, is_required=not is_timed)
            outcomes.append((yield from perform_run(run)))
            if is_undecided(outcomes[-1]):
                return


def _grow_byzantine_clusters(bounds: Bounds, parameters: Parameters) -> Parameters:
    """Give each cluster with Byzantine members the next size that the model allows. No row changes those."""
    for name in filter(bounds.byzantine.__contains__, bounds.clusters):
        sizes = bounds.byzantine[name].list_between(parameters, bounds.raisable_for_constraints)
        if sizes:
            parameters = adjust.pad(bounds, parameters, name, sizes[0])
        else:
            parameters = adjust.increase(bounds, parameters, name)
    return parameters


def _limit_lasting_crashes(bounds: Bounds) -> dict[str, int]:
    """Return the highest value of each bound on crashes that stay down. No cluster survives any number of those."""
    lasting = [fault for fault in bounds.program.faults if isinstance(fault, Crash) and fault.stays_down]
    names = [name for fault in lasting if isinstance(fault.times, str) for name in names_in(fault.times)]
    return {name: max(1, bounds.declared[name]) for name in names}


def _covers_its_bounds(outcome: Outcome) -> bool:
    return outcome.is_exhaustive and not (outcome.detail.undecided or outcome.detail.unknown)


def _has_run_out(outcome: Outcome) -> bool:
    return outcome.detail is not None and outcome.detail.has_run_out and not is_undecided(outcome)


def _find_best(outcomes: Sequence[Outcome]) -> Outcome:
    """Return the highest search that covers its bounds, or else that at the declared ones."""
    best = outcomes[0]
    for outcome in outcomes:
        if isinstance(outcome.run, Search) and outcome.run.stands_for is None and _covers_its_bounds(outcome):
            best = outcome
    return best


def _is_fruitless(latest: Sequence[Outcome]) -> bool:
    """Return whether none of some walks used up its allowance, so that more time would add little."""
    return all(outcome.cost.seconds < outcome.run.allowance for outcome in latest)
