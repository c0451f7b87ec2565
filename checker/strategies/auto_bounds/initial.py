"""The searches at the declared bounds, from the unbounded network down to the protocol's own.

A protocol with a `Fifo` first gets a trial on the unbounded network. If a vote counts twice when it is repeated, the
next trial delivers votes at most once. If the protocol needs the order too, its own network decides.
"""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import replace

from ....models.language import MessageSet
from ...core.results.coverage import OVERTIME
from ...core.run_kinds import SearchKind, SearchNetwork
from ...core.runs import Outcome, Search
from ..bounds.choices import Bounds
from ..network_levels import FIRST_TRIAL_SECONDS, SECOND_TRIAL_SECONDS
from ..query import SearchQuery
from ..unbounded_network import has_messages, has_queues
from .budget import Series
from .overtime import INITIAL_SECONDS, is_too_large, may_finish, persist
from .raising import TIME_SHARE
from .series import search_bounded


def search_initial(query: SearchQuery, bounds: Bounds, *, is_timed: bool) -> Series:
    """Search the declared bounds on the first network that can decide them, and return that outcome."""
    network = query.program.network
    is_unbounded = query.any_messages and has_messages(query.program)
    run = Search(bounds.given, "initial bounds", kind=SearchKind.INITIAL)
    if is_unbounded:
        run = replace(run, network=SearchNetwork.UNBOUNDED)
    if not is_timed:
        run = replace(run, allowance=INITIAL_SECONDS)
    elif is_unbounded:  # leave the means to fall back to bounded messages
        run = replace(run, share=TIME_SHARE)

    def as_trial(search: Search) -> Search:
        allowance = search.allowance if is_timed else FIRST_TRIAL_SECONDS
        return replace(search, network=SearchNetwork.TRIAL, allowance=allowance)

    def has_failed(outcome: Outcome) -> bool:
        assert isinstance(outcome.run, Search)
        if outcome.capped or outcome.is_exhaustive:
            return False
        # A lack of time or memory must not weaken the default check. A `MessageSet` has no bound to fall back on.
        return bool(outcome.bounded) or is_timed or not (outcome.unfinished or isinstance(network, MessageSet))

    is_trial = is_unbounded and has_queues(query.protocol)
    first: Outcome = yield from persist(as_trial(run) if is_trial else run, network)
    last = first
    if first.consumption is not None:
        last = yield as_trial(replace(run, parameters=first.run.parameters, consumption=first.consumption))
    if not (is_unbounded and has_failed(last)):
        return last
    own: Outcome = yield from search_bounded(replace(first, run=replace(run, parameters=first.run.parameters)))
    assert isinstance(last.run, Search)
    if is_too_large(own) and last.run.is_trial and not is_timed and may_finish(last):
        return (yield replace(last.run, purpose=OVERTIME, allowance=SECOND_TRIAL_SECONDS, kind=SearchKind.OVERTIME))
    return own


def initial_outcomes(outcomes: Iterable[Outcome]) -> list[Outcome]:
    """Return the outcomes of the searches at the declared bounds."""
    return [outcome for outcome in outcomes if isinstance(outcome.run, Search) and outcome.run.is_initial]
