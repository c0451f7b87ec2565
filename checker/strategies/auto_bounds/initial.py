"""The searches at the declared bounds, from the unbounded network down to the protocol's own.

A protocol with a `Fifo` gets a short turn on its own network, which often finds a bug or finishes before the analysis
for the unbounded one would. An attempt on the unbounded network follows in any case, since that covers more. If a vote
counts twice when it is repeated, the next attempt delivers votes at most once. If the protocol needs the order too, its
own network decides.
"""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from dataclasses import replace

from ....models.language import MessageSet
from ...core import StopReason
from ...core.run_kinds import FallbackCause, Purpose, SearchKind, SearchNetwork
from ...core.runs import Outcome, Search, Walks, is_within
from ..bounds.facts import Bounds
from ..network_levels import FIRST_ATTEMPT_SECONDS, SECOND_ATTEMPT_SECONDS, SHORT_TURN_SECONDS
from ..query import SearchQuery
from ..schedules import is_violation, perform_run
from ..unbounded_network import has_messages, has_queues
from . import extended_budget
from .budget import Series
from .extended_budget import INITIAL_SECONDS, extend, is_worth_extending, search_with_extension
from .raising import TIME_SHARE
from .series import search_bounded

MAX_TABLE_VALUES = 4_000_000
"""The local states and moves, about 1.5 GB, after which a `MessageSet` is searched without tables."""


def search_initial(query: SearchQuery, bounds: Bounds, *, is_timed: bool) -> Series:
    """Search the declared bounds on the first network that can decide them, and return that outcome."""
    outcome: Outcome = yield from _search_networks(query, bounds, is_timed=is_timed)
    if query.known is None or not outcome.is_out_of_work:
        return outcome
    network = SearchNetwork.UNBOUNDED if _knows_unbounded(query) else SearchNetwork.OWN
    return (yield from perform_run(Search(bounds.declared, Purpose.INITIAL, kind=SearchKind.KNOWN, network=network)))


def _knows_unbounded(query: SearchQuery) -> bool:
    return query.known is not None and query.known.network_level == "repeating"


def _has_done_usual_work(outcome: Outcome) -> bool:
    """Return whether a search with a share of ample time got as far as one that a default check gives up."""
    states = outcome.result.distinct_states if outcome.result is not None else 0
    return outcome.unfinished.reason is StopReason.TIME or states >= extended_budget.MAX_UNBOUNDED_STATES


def _search_networks(query: SearchQuery, bounds: Bounds, *, is_timed: bool) -> Series:
    network = query.program.network
    may_extend = query.known is None and not query.needs_no_property  # otherwise no verdict depends on it
    is_unbounded = query.any_messages and has_messages(query.program)
    run = Search(bounds.declared, Purpose.INITIAL, kind=SearchKind.INITIAL, may_extend=may_extend)
    if is_unbounded:
        run = replace(run, network=SearchNetwork.UNBOUNDED)
    if not is_timed:
        run = replace(run, allowance=INITIAL_SECONDS)
    elif is_unbounded:  # leave the means to fall back to bounded messages
        run = replace(run, share=TIME_SHARE)
    if is_unbounded and isinstance(network, MessageSet) and not is_timed:
        # Both searches cover any number of messages here, so leaving the tables loses nothing.
        run = replace(run, table_values=MAX_TABLE_VALUES)

    def as_attempt(search: Search) -> Search:
        allowance = search.allowance if is_timed else FIRST_ATTEMPT_SECONDS
        return replace(search, network=SearchNetwork.UNBOUNDED_ATTEMPT, allowance=allowance)

    def needs_own_network(outcome: Outcome) -> bool:
        if outcome.capped or outcome.is_exhaustive:
            return False
        if outcome.is_out_of_work and _knows_unbounded(query):
            return False
        if outcome.unfinished and not (is_timed and _has_done_usual_work(outcome)):
            return False  # a lack of time or memory must not weaken the default check
        if outcome.fallback or is_timed:
            return True
        return not isinstance(network, MessageSet)  # it has no bound to fall back on

    is_unbounded_attempt = is_unbounded and has_queues(query.protocol)
    # With `--all`, a first violation must not end the check. With deadlocks, the attempt gives up at once.
    if is_unbounded_attempt and not (query.options.go_on or query.options.deadlock):
        short = Search(bounds.declared, Purpose.INITIAL, kind=SearchKind.SHORT_TURN, allowance=SHORT_TURN_SECONDS)
        yield from perform_run(short)
    first: Outcome = yield from search_with_extension(as_attempt(run) if is_unbounded_attempt else run, network)
    last = first
    if first.consumption is not None:
        at_most_once = replace(run, parameters=first.run.parameters, consumption=first.consumption)
        last = yield from perform_run(as_attempt(at_most_once))
    if not (is_unbounded and needs_own_network(last)):
        return last
    own: Outcome = yield from search_bounded(replace(first, run=replace(run, parameters=first.run.parameters)))
    assert isinstance(last.run, Search)
    if is_timed or not own.is_out_of_work or not may_extend:
        return own
    # Neither network has finished, so the unbounded one may be the cheaper after all.
    if last.falls_back_for(FallbackCause.LARGE_TABLES):
        unlimited = replace(last.run, table_values=None)
        return (yield from perform_run(extend(unlimited, extended_budget.EXTENDED_SECONDS)))
    if last.run.is_unbounded_attempt and is_worth_extending(last):
        return (yield from perform_run(extend(last.run, SECOND_ATTEMPT_SECONDS)))
    return own


def initial_outcomes(outcomes: Iterable[Outcome]) -> list[Outcome]:
    """Return the outcomes of the searches at the declared bounds."""
    return [outcome for outcome in outcomes if isinstance(outcome.run, Search) and outcome.run.is_initial]


def drop_preliminary(outcomes: Sequence[Outcome], expected: str) -> list[Outcome]:
    """Return the outcomes without those that only gave an early answer, unless they have an unexpected violation.

    Those are the short turn, and the lean searches within the declared bounds once those have finished. Without them,
    the coverage and the warnings of a result do not depend on whether they ran.
    """
    later = [outcome for outcome in initial_outcomes(outcomes) if not _is_short_turn(outcome)]
    decided = [outcome.run.parameters for outcome in later if outcome.is_exhaustive]

    def is_superseded(outcome: Outcome) -> bool:
        run = outcome.run
        if _is_short_turn(outcome):
            return bool(later)
        if run.purpose is not Purpose.LEAN_BOUNDS or isinstance(run, Walks):
            return False
        return any(is_within(run.stands_for or run.parameters, declared) for declared in decided)

    return [outcome for outcome in outcomes if is_violation(outcome, expected) or not is_superseded(outcome)]


def _is_short_turn(outcome: Outcome) -> bool:
    return isinstance(outcome.run, Search) and outcome.run.kind is SearchKind.SHORT_TURN
