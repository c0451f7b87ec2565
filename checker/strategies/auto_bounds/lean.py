"""The searches and walks at the bounds of `lean_rows`, for a model in which the other searches give up early.

1. Each row gets a short search, unless one below it has not finished. The rows that finish are coverage.
2. The first rows that are left get one long search. It is breadth-first, so it finds the bugs up to some depth even if
   it does not finish.
3. Beside that search, walks by views take as many of the rows as can get enough steps.

If the declared bounds are too large, the rows that hold are the answer. They then go on towards the declared values.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import replace
from itertools import count

from ...core import Parameters
from ...core.run_kinds import Purpose, SearchKind, SearchNetwork
from ...core.runs import Outcome, Search, Walks, is_within
from ...parameters import ParameterRole
from ..bounds import adjust
from ..bounds.facts import Bounds
from ..bounds.smaller_clusters import list_smaller_clusters
from ..query import SearchQuery
from ..schedules import Schedule, in_parallel, perform_run
from .budget import (
    LEAN_SEARCH_SECONDS,
    SECONDS_PER_STATE,
    Series,
    ask_allowance,
    usual_allowance,
    within,
)
from .initial import initial_outcomes
from .lean_rows import DEEP_ROUNDS, LeanRow, list_lean_rows, plan_ample_events
from .required import plan_views
from .series import Known, search, settle_shrunk

SHORT_SECONDS = 7.0
SHORT_LIMIT = 600_000
"""The nominal seconds for all short searches, and the generated states after which one of them gives up."""

LOWER_SECONDS = 18.0
LOWER_LIMIT = int(6 / SECONDS_PER_STATE)
"""The same for the searches towards declared bounds that are too large."""

LONG_LIMIT = 40_000_000
LEAST_LONG_SECONDS = 4.0
"""The limit of a long search, which its allowance mostly ends before, and the least that is worth its build."""

VIEWS_SECONDS = 22.0
LEAST_VIEW_RUNS = 3
"""The most nominal seconds for the walks, and the rows that are walked even if the budget is used up."""


class LeanRuns:
    """The lean runs of one check. Without `walks_far`, it only gets short searches, if its bounds are too large."""

    def __init__(self, query: SearchQuery, bounds: Bounds, seed: int, *, walks_far: bool) -> None:
        self._bounds = bounds
        self._seeds = count((seed << 32) + 2**17)
        self._walks_far = walks_far
        self._outcomes: list[Outcome] = []
        # A deadlock or a reachable state in a smaller cluster says nothing about the declared one.
        self._may_shrink = not (query.options.deadlock or query.options.go_on or query.asks_reachability)

    def _list_rows(self) -> list[LeanRow]:
        return list_lean_rows(self._bounds, may_shrink=self._may_shrink)

    def answer_instead(self, initial: Search) -> Schedule:
        """Do the runs for an `initial` search that is too large, unless an earlier call has settled its network."""
        network = SearchNetwork.OWN
        if initial.any_messages and not initial.is_unbounded_attempt:
            network = SearchNetwork.UNBOUNDED
        for earlier in self._outcomes:
            if earlier.is_exhaustive or (isinstance(earlier.run, Search) and earlier.run.network is network):
                return
        is_first = not self._outcomes
        yield from self._do(within(SHORT_SECONDS, self._search_briefly(network, (), [self._bounds.declared])))
        yield from self._do(within(LOWER_SECONDS, self._approach_declared(network)))
        if is_first and self._walks_far:
            rows = self._list_open(())
            # The extended search has the declared bounds, and a row above them would get no further.
            lower = [row for row in rows if not is_within(self._bounds.declared, row.parameters)]
            walked = [LeanRow(self._bounds.declared, None, 0, ()), *self._order_for_walks(rows)]
            yield from self._go_deep(lower if network is SearchNetwork.OWN else [], walked, VIEWS_SECONDS)

    def is_needed(self, earlier: Sequence[Outcome]) -> bool:
        """Return whether the `earlier` runs of a check call for `deepen`.

        A model in which no row of the table gives up is small, and `raising` has gone further in it than these rows.
        On the unbounded network, the rows of the table are lean already. They are enough if they reach deep rounds.
        """
        if self._outcomes or not self._walks_far:
            return False
        searches = [outcome for outcome in earlier if isinstance(outcome.run, Search)]
        finished = [outcome.result for outcome in initial_outcomes(searches) if outcome.is_exhaustive]
        if not any(result is not None and result.engine == "native" for result in finished):
            return False
        for outcome in searches:
            assert isinstance(outcome.run, Search)
            rounds = (outcome.run.parameters[name] for name in self._bounds.round_counters)
            if outcome.is_exhaustive and outcome.run.any_messages and all(each >= DEEP_ROUNDS[0] for each in rounds):
                return False
        return any(outcome.is_out_of_work and outcome.run.purpose is not Purpose.HIGHER_BOUNDS for outcome in searches)

    def deepen(self, earlier: Sequence[Outcome], left: float) -> Schedule:
        """Do the runs that the `earlier` ones do not cover. The walks get what the searches leave of `left` seconds."""
        # Where the unbounded network applies, a search of a few messages would cover little that the table has not.
        searches = any(
            isinstance(outcome.run, Search) and outcome.is_exhaustive and not outcome.run.any_messages
            for outcome in earlier
            if outcome.run.purpose in (Purpose.INITIAL, Purpose.EXTENDED)
        )
        if searches:
            yield from self._do(within(SHORT_SECONDS, self._search_briefly(SearchNetwork.OWN, earlier, ())))
            left -= SHORT_SECONDS + LEAN_SEARCH_SECONDS
        rows = self._list_open(earlier)
        yield from self._go_deep(rows if searches else [], self._order_for_walks(rows), min(left, VIEWS_SECONDS))

    def _do(self, *schedules: Schedule) -> Schedule:
        self._outcomes += yield from in_parallel(schedules)

    def _go_deep(self, searched: Sequence[LeanRow], walked: Sequence[LeanRow], seconds: float) -> Schedule:
        if any(outcome.result is not None and outcome.result.engine != "native" for outcome in self._outcomes):
            return
        walks = [within(usual_allowance(run), _walk(run)) for run in self._plan_walks(walked, seconds)]
        yield from self._do(within(LEAN_SEARCH_SECONDS, self._search_at_length(searched)), *walks)

    def _list_open(self, earlier: Sequence[Outcome]) -> list[LeanRow]:
        """Return the rows with deep rounds that no search has covered."""
        known = Known([*earlier, *self._outcomes], self._bounds.only_pruning)
        invalid = [outcome.run.parameters for outcome in self._outcomes if outcome.invalid]
        # Only a small search can show cheaply that a model works with shrunk groups, or refute a run that needs them.
        self._may_shrink &= any(outcome.is_exhaustive and outcome.run.stands_for for outcome in self._outcomes)
        deep = (row for row in self._list_rows() if row.rounds in DEEP_ROUNDS or not self._bounds.round_counters)
        return [row for row in deep if not known.has_reached(row.parameters) and row.parameters not in invalid]

    def _search_briefly(
        self, network: SearchNetwork, earlier: Sequence[Outcome], too_large: Sequence[Parameters]
    ) -> Series:
        """Search each row, except those that are covered or lie above bounds that are `too_large`."""
        outcomes = list(earlier)
        unfinished = list(too_large)
        for row in self._list_rows():
            known = Known(outcomes, self._bounds.only_pruning)
            if known.has_reached(row.parameters) or any(is_within(lower, row.parameters) for lower in unfinished):
                continue
            run = _plan_search(row.parameters, row.stands_for, network, SHORT_LIMIT)
            if (yield from ask_allowance(run)) <= 0:
                return
            outcome = yield from search(run, known)
            if outcome.needs_declared:
                # The model needs its declared groups. The first rows are small enough to refute that run.
                self._may_shrink = False
                outcomes.append((yield from settle_shrunk(outcome)))
                yield from self._search_briefly(network, outcomes, unfinished)
                return
            outcomes.append(outcome)
            if not (outcome.is_exhaustive or outcome.invalid):
                unfinished.append(row.parameters)

    def _search_at_length(self, rows: Sequence[LeanRow]) -> Series:
        """Search the rows in turn, until one does not finish.

        The most rounds alone go first. Short runs cannot use them up, so they cost little more than fewer rounds would.
        """
        outcomes: list[Outcome] = []
        for row in sorted(rows, key=lambda row: row.rounds != DEEP_ROUNDS[-1] or bool(row.raised)):
            if Known(outcomes, self._bounds.only_pruning).has_reached(row.parameters):
                continue
            run = replace(
                _plan_search(row.parameters, row.stands_for, SearchNetwork.OWN, LONG_LIMIT), kind=SearchKind.LONG
            )
            if (yield from ask_allowance(run)) < LEAST_LONG_SECONDS:
                return
            outcomes.append((yield from settle_shrunk((yield from perform_run(run)))))
            if not (outcomes[-1].is_exhaustive or outcomes[-1].invalid):
                return

    def _order_for_walks(self, rows: Sequence[LeanRow]) -> list[LeanRow]:
        """Put the rows with ample events or one raised bound first. The long search has the rounds alone."""
        ordered = sorted(rows, key=lambda row: len(row.raised) != 1)
        if ample := plan_ample_events(self._bounds):
            ordered.insert(1, ample)
        return ordered

    def _plan_walks(self, rows: Sequence[LeanRow], seconds: float) -> Iterator[Walks]:
        """Yield the walks of the first rows, as many as fit into the `seconds`."""
        for number, row in enumerate(rows):
            run = plan_views(row.parameters, Purpose.LEAN_BOUNDS)
            run = replace(run, seed=next(self._seeds), stands_for=row.stands_for)
            seconds -= usual_allowance(run)
            if seconds < 0 and number >= LEAST_VIEW_RUNS:
                return
            yield run

    def _approach_declared(self, network: SearchNetwork) -> Series:
        """Double each bound in turn from its least value towards the declared one, until it is too large.

        A range that is declared as 1,000 is far from every row. Only bounds that merely prune are lowered, so a
        violation there is one at the declared bounds. If even their least values are too large, the clusters shrink.
        """
        bounds = self._bounds
        best = adjust.without_faults(bounds, adjust.lowest(bounds, 1))
        best = adjust.set_to(bounds, best, {name: min(1, best[name]) for name in bounds.other_ranges})
        names = [name for name in bounds.raisable if best[name] < bounds.declared[name]]
        names.sort(key=lambda name: bounds.roles[name] is ParameterRole.FAULTS)
        known = Known(self._outcomes, bounds.only_pruning)
        if not names or not (yield from search(_plan_search(best, None, network, LOWER_LIMIT), known)).is_exhaustive:
            for smaller in list_smaller_clusters(bounds, best):
                if (yield from search(_plan_search(smaller, best, network, LOWER_LIMIT))).is_exhaustive:
                    break
            return
        while names:
            name = names.pop(0)
            higher = adjust.raise_to(bounds, best, {name: min(2 * best[name] or 1, bounds.declared[name])})
            if higher in (best, bounds.declared):
                continue
            if (yield from search(_plan_search(higher, None, network, LOWER_LIMIT), known)).is_exhaustive:
                best = higher
                names.append(name)


def _plan_search(parameters: Parameters, stands_for: Parameters | None, network: SearchNetwork, limit: int) -> Search:
    return Search(
        parameters, Purpose.LEAN_BOUNDS, network=network, limit=limit, bounded_limit=limit, stands_for=stands_for
    )


def _walk(run: Walks) -> Series:
    yield from settle_shrunk((yield from perform_run(run)))
