"""The searches at the declared bounds, from the unbounded network down to the protocol's own.

A protocol with a `Fifo` first gets an attempt on the unbounded network. If a vote counts twice when it is repeated, the
next attempt delivers votes at most once. If the protocol needs the order too, its own network decides.
"""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import replace

from ....models.language import MessageSet
from ...core.run_kinds import Purpose, SearchKind, SearchNetwork
from ...core.runs import Outcome, Search
from ..bounds.facts import Bounds
from ..network_levels import FIRST_ATTEMPT_SECONDS, SECOND_ATTEMPT_SECONDS
from ..query import SearchQuery
from ..schedules import perform_run
from ..unbounded_network import has_messages, has_queues
from .budget import Series
from .extended_budget import INITIAL_SECONDS, is_too_large, is_worth_extending, search_with_extension
from .raising import TIME_SHARE
from .series import search_bounded


def search_initial(query: SearchQuery, bounds: Bounds, *, is_timed: bool) -> Series:
    """Search the declared bounds on the first network that can decide them, and return that outcome."""
    network = query.program.network
    is_unbounded = query.any_messages and has_messages(query.program)
    run = Search(bounds.declared, Purpose.INITIAL, kind=SearchKind.INITIAL)
    if is_unbounded:
        run = replace(run, network=SearchNetwork.UNBOUNDED)
    if not is_timed:
        run = replace(run, allowance=INITIAL_SECONDS)
    elif is_unbounded:  # leave the means to fall back to bounded messages
        run = replace(run, share=TIME_SHARE)

    def as_attempt(search: Search) -> Search:
        allowance = search.allowance if is_timed else FIRST_ATTEMPT_SECONDS
        return replace(search, network=SearchNetwork.UNBOUNDED_ATTEMPT, allowance=allowance)

    def needs_own_network(outcome: Outcome) -> bool:
        if outcome.capped or outcome.is_exhaustive:
            return False
        if outcome.fallback or is_timed:
            return True
        # A lack of time or memory must not weaken the default check. A `MessageSet` has no bound to fall back on.
        return not (outcome.unfinished or isinstance(network, MessageSet))

    is_unbounded_attempt = is_unbounded and has_queues(query.protocol)
    first: Outcome = yield from search_with_extension(as_attempt(run) if is_unbounded_attempt else run, network)
    last = first
    if first.consumption is not None:
        at_most_once = replace(run, parameters=first.run.parameters, consumption=first.consumption)
        last = yield from perform_run(as_attempt(at_most_once))
    if not (is_unbounded and needs_own_network(last)):
        return last
    own: Outcome = yield from search_bounded(replace(first, run=replace(run, parameters=first.run.parameters)))
    assert isinstance(last.run, Search)
    if is_too_large(own) and last.run.is_unbounded_attempt and not is_timed and is_worth_extending(last):
        # Neither network has finished, so the unbounded one may be the cheaper after all.
        longer = replace(last.run, purpose=Purpose.EXTENDED, allowance=SECOND_ATTEMPT_SECONDS, kind=SearchKind.EXTENDED)
        return (yield from perform_run(longer))
    return own


def initial_outcomes(outcomes: Iterable[Outcome]) -> list[Outcome]:
    """Return the outcomes of the searches at the declared bounds."""
    return [outcome for outcome in outcomes if isinstance(outcome.run, Search) and outcome.run.is_initial]
