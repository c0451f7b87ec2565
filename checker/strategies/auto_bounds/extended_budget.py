"""The extended budget, which the search at the declared bounds may get because no pass is possible without it.

A search that has used up its allowance is repeated with twenty times as much. One whose growth predicts far more states
than that ends at once, and `lean.py` takes over. The output calls the extended budget `overtime`.
"""

from __future__ import annotations

import math
from dataclasses import replace

from ....models.language import MessageSet
from ...core import SearchResult
from ...core.run_kinds import Purpose, SearchKind
from ...core.runs import Outcome, Search
from ...core.trend import WINDOW_LEVELS, growth, remaining_states
from ..schedules import perform_run
from .budget import Series

INITIAL_SECONDS = 20.0
"""The nominal seconds for the declared bounds on each network, after which the search has to look promising."""

EXTENDED_SECONDS = 400.0
"""The nominal seconds of the extended budget. Optimised code takes about four minutes for them."""

HOPELESS = 50
"""The factor by which the estimated states must exceed the extended budget. Estimates are often far too high."""

SLOWING = 0.8
"""The part of its rate at half the depth to which growth must have fallen, before an estimate is trusted."""

MAX_UNBOUNDED_STATES = 500_000
"""The states on an unbounded network beyond which the protocol's own network is tried, in place of an extension."""


def search_with_extension(run: Search, network: object = None) -> Series:
    """Do a search and, if it runs out of work but may finish, repeat it with far more. Return the last outcome."""
    outcome = yield from perform_run(run)
    result = outcome.result
    if result is None or not is_worth_extending(outcome) or math.isinf(run.allowance) or run.is_unbounded_attempt:
        return outcome
    has_alternative = run.any_messages and not isinstance(network, MessageSet)
    if has_alternative and result.distinct_states >= MAX_UNBOUNDED_STATES:
        return outcome
    longer = extend(run, EXTENDED_SECONDS)
    if not run.any_messages and result.generated_states:
        # The first attempt has measured the cost of a state. Without the meter, the search can use several threads.
        limit = int(result.generated_states * EXTENDED_SECONDS / INITIAL_SECONDS)
        longer = replace(longer, allowance=math.inf, limit=limit)
    return (yield from perform_run(longer))


def extend(run: Search, seconds: float) -> Search:
    """Return the repetition of a search with an extended budget."""
    return replace(run, purpose=Purpose.EXTENDED, allowance=seconds, kind=SearchKind.EXTENDED)


def is_worth_extending(outcome: Outcome) -> bool:
    """Return whether to retry a search with the extended budget.

    It must have run out of work. If its frontier suggests far more states than the extended budget allows, a retry
    only delays the inconclusive result.
    """
    if not (isinstance(outcome.run, Search) and outcome.run.may_extend):
        return False
    return outcome.result is not None and outcome.is_out_of_work and not _is_hopeless(outcome.result)


def _is_hopeless(result: SearchResult) -> bool:
    sizes = [level.frontier for level in result.levels]
    if len(sizes) < 2 * WINDOW_LEVELS:
        return False
    # A state space that grows at a steady rate, as the lists up to some length do, may end at any level.
    if math.log(growth(sizes)) > SLOWING * math.log(growth(sizes[: len(sizes) // 2])):
        return False
    return remaining_states(sizes) > HOPELESS * sum(sizes) * EXTENDED_SECONDS / INITIAL_SECONDS
