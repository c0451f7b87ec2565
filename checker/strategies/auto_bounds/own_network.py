"""The decision to search higher bounds on the protocol's own network too, after the trials on the unbounded one.

A protocol may pass its trials up to `epochs=2`, and rely on the order of its queues from `epochs=3` on. Only its own
network can then say anything about three epochs.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace

from ...core.run_kinds import SearchKind
from ...core.runs import Outcome, Search
from .budget import SEARCH_SETUP_SECONDS, SECONDS_PER_STATE, Series
from .overtime import INITIAL_SECONDS
from .raising import TINY_SEARCH

RIVAL_FACTOR = 2
"""The multiple of a trial's work beyond which the protocol's own network cannot get further within its budget."""

COMPARISON = "comparison of networks"


def begin_own_network(trials: Sequence[Outcome]) -> Series:
    """Search the declared bounds on the protocol's own network, and return the outcome, or None if that is pointless.

    It is pointless if the unbounded network has applied at all bounds, and is clearly the cheaper one at the highest.
    """
    initial = trials[0].run
    assert isinstance(initial, Search)
    if not any(trial.bounded and not trial.consumption for trial in trials):
        largest = max((trial for trial in trials if trial.is_exhaustive), key=_count_work)
        assert isinstance(largest.run, Search)
        if _count_work(largest) < TINY_SEARCH and all(trial.is_exhaustive or trial.bounded for trial in trials):
            return None
        rival = Search(largest.run.parameters, COMPARISON, stands_for=largest.run.stands_for)
        outcome: Outcome = yield replace(rival, limit=max(TINY_SEARCH, RIVAL_FACTOR * _count_work(largest)))
        if not outcome.is_exhaustive:
            return None
    run = Search(initial.parameters, "initial bounds", kind=SearchKind.AFTER_TRIALS, allowance=INITIAL_SECONDS)
    outcome = yield run
    # It is the first search of its own series, but the log has another initial one.
    return replace(outcome, run=replace(run, kind=SearchKind.INITIAL)) if outcome.is_exhaustive else None


def _count_work(outcome: Outcome) -> int:
    """Return the generated states of a search or, if each had many sets of messages, as many as its work is worth."""
    assert outcome.result is not None
    return max(outcome.result.generated_states, int((outcome.cost.seconds - SEARCH_SETUP_SECONDS) / SECONDS_PER_STATE))
