"""The searches of a series, each on the best network that can decide it, unless its outcome is known.

Suppose that a series asks for `terms=3`. If `terms=4` has finished and a higher `terms` only prunes less, that is the
answer. If `terms=2` gave up with as much work, this search would too, and is not tried. Otherwise it runs on the
unbounded network. A counterexample there that repeats a message sends it down to at-most-once delivery, and then to the
protocol's own network.

A search that is wrongly skipped loses coverage, but claims none: the result is computed from the searches that ran.
"""

from __future__ import annotations

import math
from collections.abc import Collection, Iterable, Sequence
from dataclasses import replace
from typing import NamedTuple, overload

from ...core import SearchResult, Verdict
from ...core.run_kinds import SearchKind
from ...core.runs import SLOW_ANALYSIS, Outcome, Run, Search, Walks, covers, find_plateaus, is_within
from ..bounds.choices import Bounds
from ..network_levels import CAPACITY_FACTOR
from .budget import Quote, Series, usual_allowance
from .overtime import is_too_large, persist

GROWTH = 12
"""The factor by which the next bounds multiply the work on an unbounded network. For Raft it is 8 to 17."""

CONFIRMING_LIMIT = 30_000_000
"""The limit of the search that settles a spurious counterexample. Its share of the budget usually ends it sooner."""


class Known(NamedTuple):
    """The outcomes of earlier runs, and the parameters of which a higher value covers a lower one."""

    outcomes: Sequence[Outcome] = ()
    only_pruning: Collection[str] = ()
    interchangeable: Collection[str] = ()
    """As in `Scope`."""

    def answer(self, run: Search) -> Outcome | None:
        """Return the outcome of a search that covers this one, or of the same search if that had too many states."""
        for outcome in self.outcomes:
            done = outcome.run
            result = outcome.result
            if not isinstance(done, Search) or result is None or outcome.unfinished:
                continue
            if (done.any_messages, done.capacity) != (run.any_messages, run.capacity):
                continue
            own_crashes = done.any_crashes and done.any_messages
            wanted_crashes = run.any_crashes and run.any_messages
            if result.exhaustive and not result.doubts:
                if own_crashes >= wanted_crashes and covers(result.parameters, run.parameters, self.only_pruning):
                    return outcome
            elif own_crashes == wanted_crashes and done.parameters == run.parameters and 0 < run.limit <= done.limit:
                return outcome
        return None

    def rules_out(self, run: Run) -> bool:
        """Return whether a search would add no state, or is unbounded and has a limit far below what a part needed.

        Walks are needless if an exhaustive search on that network covers the one that they stand in for.
        """
        if isinstance(run, Walks) and run.replaces:
            passed = _list_passes(filter(_is_unbounded, self.outcomes))
            return any(covers(result.parameters, run.replaces, self.only_pruning) for result in passed)
        if not isinstance(run, Search) or self.answer(run):
            return False
        if self.is_on_plateau(run):
            return True
        if not run.any_messages:
            return False
        # Another value of a parameter that does not only prune may show a bug within the first states.
        unbounded = filter(_is_unbounded, self.outcomes)
        parts = (
            outcome.result for outcome in unbounded if covers(run.parameters, outcome.run.parameters, self.only_pruning)
        )
        return any(part is not None and part.exhaustive and part.generated_states > 2 * run.limit for part in parts)

    def find_abandoned(self, run: Search, allowance: float = math.inf) -> Outcome | None:
        """Return a search that had a part of the states of this one, and did not finish with as much work."""
        work = min(allowance, usual_allowance(run))
        for outcome in self.outcomes:
            done = outcome.run
            if not isinstance(done, Search) or not (is_too_large(outcome) or outcome.bounded == SLOW_ANALYSIS):
                continue
            if (done.network, done.consumption) != (run.network, run.consumption) or done.capacity > run.capacity:
                continue
            if done.any_messages and done.any_crashes and not run.any_crashes:
                continue
            generated = outcome.result.generated_states if outcome.result is not None else 0
            had_as_much = generated >= run.limit or outcome.cost.seconds >= work
            if run.limit and had_as_much and covers(run.parameters, done.parameters, self.only_pruning):
                return outcome
        return None

    def find_failed_trial(self, run: Search) -> Outcome | None:
        """Return a trial that failed at lower bounds, for a reason that the limit of this one would not remove."""
        if not run.is_trial:
            return None
        for outcome in self.outcomes:
            done = outcome.run
            if not (isinstance(done, Search) and done.is_trial and is_within(done.parameters, run.parameters)):
                continue
            if (outcome.bounded and not outcome.consumption) or (is_too_large(outcome) and run.limit <= 2 * done.limit):
                return outcome
        return None

    def is_on_plateau(self, run: Search) -> bool:
        """Return whether a search has processes or symbols that are known to add no state."""
        results = [outcome.result for outcome in self.outcomes if outcome.result is not None]
        for name, reached in find_plateaus(results, self.interchangeable):
            same = {**run.parameters, name: reached[name]}
            if run.parameters[name] >= reached[name] and covers(reached, same, self.only_pruning):
                return True
        return False

    def has_covered(self, run: Run) -> bool:
        """Return whether a search has passed at bounds that cover those of a run, on whichever network."""
        passed = _list_passes(self.outcomes)
        return any(covers(result.parameters, run.parameters, self.only_pruning) for result in passed)


NOTHING_KNOWN = Known()


def search(run: Search, known: Known = NOTHING_KNOWN) -> Series:
    """Run a search, on a lower level of the network if its own cannot decide it. Return the last outcome."""
    if earlier := known.answer(run):
        return earlier
    if earlier := known.find_failed_trial(run):
        return earlier
    allowance: float = yield Quote(run)
    if earlier := known.find_abandoned(run, allowance):
        if earlier.bounded and not run.is_trial:  # the protocol's own network needs no analysis
            return (yield from search(run.on_own_network(), known))
        return earlier
    return (yield from descend((yield run)))


def descend(first: Outcome, *, may_bound: bool = True) -> Series:
    """Repeat a search on lower levels of the network until one can decide it, and return the last outcome.

    Unless it `may_bound` messages, it searches the protocol's own network only to settle a counterexample.
    """
    assert isinstance(first.run, Search)
    last = first
    if first.consumption is not None:
        run = replace(first.run, consumption=first.consumption)
        last = yield confirming(run) if first.unconfirmed else run
        if last.is_exhaustive or last.invalid or last.capped:
            return last
    assert isinstance(last.run, Search)
    has_failed = last.bounded or (last.run.consumption is not None and _has_given_up(last))
    # The searches of the protocol's own network follow the trials anyway, and have a budget of their own.
    if first.unconfirmed or (has_failed and may_bound and not last.run.is_trial):
        return (yield from search_bounded(first))
    return last


def _has_given_up(outcome: Outcome) -> bool:
    return is_too_large(outcome) or (outcome.is_skipped and not outcome.run.left_out)


def search_bounded(first: Outcome) -> Series:
    """Repeat a search on the protocol's own network, with room for a spurious counterexample. Return the outcome."""
    assert isinstance(first.run, Search)
    run = replace(first.run.on_own_network(), share=1.0, capacity=first.needs)
    if run.is_initial:
        outcome: Outcome = yield from persist(run)
    elif first.unconfirmed is None:
        outcome = yield run
    else:
        outcome = yield confirming(run)
    if outcome.is_exhaustive and first.needs:
        # A longer counterexample may have more messages in flight.
        roomier = replace(run, capacity=CAPACITY_FACTOR * first.needs, kind=SearchKind.SIDE)
        yield replace(roomier, limit=run.limit or CONFIRMING_LIMIT // 10)
    return outcome


def confirming(run: Search) -> Search:
    """Return a search with the limits for settling a counterexample that may be spurious."""
    if not run.limit:  # only the user's time limits it
        return run
    return replace(run, limit=CONFIRMING_LIMIT, bounded_limit=CONFIRMING_LIMIT)


def follow(runs: Sequence[Run], bounds: Bounds, earlier: Outcome | None = None, known: Known = NOTHING_KNOWN) -> Series:
    """Do the runs of a series in order, except those that an earlier search covers or shows to be too large."""
    only_pruning = bounds.only_pruning
    rest = [later for later in runs if not known.rules_out(later)]
    while rest := [later for later in rest if earlier is None or _is_open(later, earlier, only_pruning)]:
        run = rest.pop(0)
        if isinstance(run, Search):
            earlier = yield from search(run, known)
        else:
            earlier = yield run
        if isinstance(run, Search) and run.any_messages:
            rest = [
                on_network_of(earlier, later) if is_within(run.parameters, later.parameters) else later
                for later in rest
            ]


@overload
def on_network_of(earlier: Outcome, run: Search) -> Search: ...
@overload
def on_network_of(earlier: Outcome, run: Run) -> Run: ...
def on_network_of(earlier: Outcome, run: Run) -> Run:
    """Return a run that starts on the level of an earlier search, and does not confirm the same steps again."""
    done = earlier.run
    result = earlier.result
    if not isinstance(run, Search) or not isinstance(done, Search):
        return run
    if not done.any_messages:
        return replace(run.on_own_network(), capacity=done.capacity)
    if not run.any_messages:
        return run
    consumption = done.consumption
    if consumption is not None and result is not None and result.consumed:
        consumption = consumption.restricted_to(result.consumed)
    confirmed = done.confirmed
    if done.is_initial and result is not None and result.verdict is Verdict.HOLDS:
        confirmed = _list_exercised(result)
    return replace(run, consumption=consumption or run.consumption, network=done.network, confirmed=confirmed)


def _list_passes(outcomes: Iterable[Outcome]) -> list[SearchResult]:
    """Return the results of the exhaustive searches that hold."""
    results = [outcome.result for outcome in outcomes if outcome.result is not None]
    return [result for result in results if result.exhaustive and result.verdict is Verdict.HOLDS]


def _list_exercised(passed: SearchResult) -> frozenset[str]:
    taken = (title for title, times in passed.actions.items() if times)
    return frozenset((*taken, *(name for name, verdict in passed.properties.items() if verdict is Verdict.HOLDS)))


def _is_unbounded(outcome: Outcome) -> bool:
    return isinstance(outcome.run, Search) and outcome.run.any_messages


def _is_open(run: Run, earlier: Outcome, only_pruning: Collection[str]) -> bool:
    """Return whether a run is still worth its time after an earlier one of its series."""
    if isinstance(earlier.run, Walks) or earlier.invalid:
        return True
    result = earlier.result
    done = earlier.run.parameters
    # walks have more room for messages than a search on a bounded network
    own = run.replaces if isinstance(run, Walks) and run.replaces and _is_unbounded(earlier) else run.parameters
    if earlier.is_exhaustive and covers(done, own, only_pruning):
        return False
    if not isinstance(run, Search) or not is_within(done, own):
        return True
    if result is None or not result.exhaustive:
        return False
    # only a bounded network is searched breadth-first, so that even an unfinished search covers all short runs
    return not _is_unbounded(earlier) or GROWTH * result.generated_states <= run.limit
