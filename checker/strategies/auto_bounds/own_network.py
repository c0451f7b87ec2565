"""The decision to search higher bounds on the protocol's own network too, after the unbounded attempts.

A protocol may pass on the unbounded network up to `epochs=2`, and rely on the order of its queues from `epochs=3` on.
Only its own network can then say anything about three epochs.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace

from ...core.run_kinds import Purpose, SearchKind
from ...core.runs import Outcome, Search
from ..schedules import perform_run
from .budget import SEARCH_SETUP_SECONDS, SECONDS_PER_STATE, Series
from .extended_budget import INITIAL_SECONDS
from .raising import TINY_SEARCH

RIVAL_FACTOR = 2
"""The multiple of an attempt's work beyond which the protocol's own network cannot get further within its budget."""


def begin_own_network(attempts: Sequence[Outcome]) -> Series:
    """Search the declared bounds on the protocol's own network, and return the outcome, or None if that is pointless.

    It is pointless if the unbounded network has applied at all bounds, and is clearly the cheaper one at the highest.
    """
    initial = attempts[0].run
    assert isinstance(initial, Search)
    # Any table overflows at some range, and the search that has found that has gone on to the own network by itself.
    attempts = [each for each in attempts if not (isinstance(each.run, Search) and each.run.kind is SearchKind.DOUBLED)]
    if not any(attempt.fallback and not attempt.consumption for attempt in attempts):
        largest = max((attempt for attempt in attempts if attempt.is_exhaustive), key=_count_work)
        assert isinstance(largest.run, Search)
        if _count_work(largest) < TINY_SEARCH and all(
            attempt.is_exhaustive or attempt.fallback for attempt in attempts
        ):
            return None
        rival = Search(largest.run.parameters, Purpose.NETWORK_COMPARISON, stands_for=largest.run.stands_for)
        outcome = yield from perform_run(replace(rival, limit=max(TINY_SEARCH, RIVAL_FACTOR * _count_work(largest))))
        if not outcome.is_exhaustive:
            return None
    run = Search(
        initial.parameters, Purpose.INITIAL, kind=SearchKind.AFTER_UNBOUNDED_ATTEMPTS, allowance=INITIAL_SECONDS
    )
    outcome = yield from perform_run(run)
    # It is the first search of its own series, but the log has another initial one.
    return replace(outcome, run=replace(run, kind=SearchKind.INITIAL)) if outcome.is_exhaustive else None


def _count_work(outcome: Outcome) -> int:
    """Return the generated states of a search or, if each had many sets of messages, as many as its work is worth."""
    assert outcome.result is not None
    return max(outcome.result.generated_states, int((outcome.cost.seconds - SEARCH_SETUP_SECONDS) / SECONDS_PER_STATE))
