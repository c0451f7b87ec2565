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

from ...core import Parameters, SearchResult, Verdict
from ...core.run_kinds import FallbackCause, SearchKind
from ...core.runs import Outcome, Run, Search, Walks, covers, find_plateaus, is_within
from ..bounds.facts import Bounds
from ..network_levels import CAPACITY_FACTOR
from ..schedules import perform_run
from .budget import Series, ask_allowance, usual_allowance
from .extended_budget import search_with_extension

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
                # A small search is repeated at a bound that it never met, so that the result shows that value.
                unmet = outcome.unmet if 2 * result.generated_states > run.limit > 0 else ()
                reach = _find_reach(result, run.parameters, unmet)
                if own_crashes >= wanted_crashes and covers(reach, run.parameters, self.only_pruning):
                    return outcome
            elif own_crashes == wanted_crashes and done.parameters == run.parameters and 0 < run.limit <= done.limit:
                return outcome
        return None

    def rules_out(self, run: Run) -> bool:
        """Return whether the earlier outcomes make a run pointless.

        Walks that stand in for a search are pointless once a search on the unbounded network has covered its bounds.
        A search is pointless if it only adds processes or symbols that add no state. On the unbounded network it is
        also pointless if a part of its state space took twice its limit: it cannot finish, and an unfinished search
        there is not breadth-first, so it covers nothing.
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
        """Return an earlier search whose failure shows that this one cannot finish with its `allowance`.

        That search had the same network and a subset of the states, and gave up after at least as much work.
        """
        work = min(allowance, usual_allowance(run))
        for outcome in self.outcomes:
            done = outcome.run
            has_run_out = outcome.is_out_of_work or outcome.falls_back_for(FallbackCause.SLOW_ANALYSIS)
            if not (isinstance(done, Search) and has_run_out):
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

    def find_failed_attempt(self, run: Search) -> Outcome | None:
        """Return an unbounded attempt at lower bounds whose failure this one would repeat.

        A spurious counterexample stays at higher bounds. Too many states stay too, unless the limit is far higher.
        """
        if not run.is_unbounded_attempt:
            return None
        for outcome in self.outcomes:
            done = outcome.run
            if not (
                isinstance(done, Search) and done.is_unbounded_attempt and is_within(done.parameters, run.parameters)
            ):
                continue
            if (outcome.fallback and not outcome.consumption) or (
                outcome.is_out_of_work and run.limit <= 2 * done.limit
            ):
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

    def has_reached(self, parameters: Parameters) -> bool:
        """Return whether a finished search has all states of these bounds, if only because it never met its own."""
        for outcome in self.outcomes:
            if outcome.result is None or not outcome.is_exhaustive:
                continue
            if covers(_find_reach(outcome.result, parameters, outcome.unmet), parameters, self.only_pruning):
                return True
        return False


def _find_reach(result: SearchResult, wanted: Parameters, unmet: Collection[str]) -> Parameters:
    """Return the bounds of a search, with each of the `unmet` ones as it is `wanted`."""
    return {**result.parameters, **{name: wanted[name] for name in unmet}}


NOTHING_KNOWN = Known()


def search(run: Search, known: Known = NOTHING_KNOWN) -> Series:
    """Run a search, on a lower level of the network if its own cannot decide it. Return the last outcome."""
    if earlier := known.answer(run):
        return earlier
    if earlier := known.find_failed_attempt(run):
        return earlier
    allowance = yield from ask_allowance(run)
    if earlier := known.find_abandoned(run, allowance):
        if earlier.fallback and not run.is_unbounded_attempt:  # the protocol's own network needs no analysis
            return (yield from search(run.on_own_network(), known))
        return earlier
    first = yield from perform_run(run)
    return (yield from descend(first))


def descend(first: Outcome, *, may_bound: bool = True) -> Series:
    """Repeat a search on lower levels of the network until one can decide it, and return the last outcome.

    Unless it `may_bound` messages, it searches the protocol's own network only to settle a counterexample.
    """
    assert isinstance(first.run, Search)
    last = first
    if first.consumption is not None:
        run = replace(first.run, consumption=first.consumption)
        last = yield from perform_run(confirming(run) if first.unconfirmed else run)
        if last.is_exhaustive or last.invalid or last.capped:
            return last
    assert isinstance(last.run, Search)
    has_failed = last.fallback or (last.run.consumption is not None and _has_given_up(last))
    # The searches of the protocol's own network follow the unbounded attempts anyway, with another budget.
    if first.unconfirmed or (has_failed and may_bound and not last.run.is_unbounded_attempt):
        return (yield from search_bounded(first))
    return last


def _has_given_up(outcome: Outcome) -> bool:
    return outcome.is_out_of_work or (outcome.is_skipped and not outcome.run.left_out)


def search_bounded(first: Outcome) -> Series:
    """Repeat a search on the protocol's own network, with room for a spurious counterexample. Return the outcome."""
    assert isinstance(first.run, Search)
    run = replace(first.run.on_own_network(), share=1.0, capacity=first.needs)
    if run.is_initial:
        outcome: Outcome = yield from search_with_extension(run)
    elif first.unconfirmed is None:
        outcome = yield from perform_run(run)
    else:
        outcome = yield from perform_run(confirming(run))
    if outcome.is_exhaustive and first.needs:
        # A longer counterexample may have more messages in flight.
        roomier = replace(run, capacity=CAPACITY_FACTOR * first.needs, kind=SearchKind.SIDE)
        yield from perform_run(replace(roomier, limit=run.limit or CONFIRMING_LIMIT // 10))
    return outcome


def settle_shrunk(outcome: Outcome) -> Series:
    """Search the declared clusters if only shrunk ones had a violation. Return the last outcome."""
    run = outcome.run
    if not outcome.needs_declared or run.stands_for is None:
        return outcome
    if not isinstance(run, Search):
        run = Search(run.parameters, run.purpose, limit=CONFIRMING_LIMIT, stands_for=run.stands_for)
    assert run.stands_for is not None
    return (yield from search(confirming(replace(run, parameters=run.stands_for, stands_for=None))))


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
            earlier = yield from perform_run(run)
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
    """Return a run that starts on the level of the network at which an earlier search ended.

    Higher bounds have the same spurious counterexamples, so the levels above it would only fail again. The run also
    inherits the steps and witnesses that the initial search has confirmed on the protocol's own network.
    """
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
