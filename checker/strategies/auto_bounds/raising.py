"""Searches that raise each bound in turn, for as long as a budget of states, or the user's time, lasts."""

from __future__ import annotations

import math
from collections.abc import Collection, Iterator
from dataclasses import replace
from itertools import count, cycle
from random import Random

from ...core import Parameters
from ...core.results.claims import main_search
from ...core.runs import Outcome, Search, Walks
from ...ir.roles import ParameterRole
from ..bounds.choices import Bounds
from .budget import Series
from .series import GROWTH, Known, on_network_of, search

STATE_BUDGET = 2_000_000
"""The generated states for raising the bounds of a default check. It allows 16 searches at most."""

LEAST_CHARGE = 125_000
"""The least charge in states for a search, which has to be set up and cross-checked however small it is."""

TINY_SEARCH = 5_000
"""The generated states up to which a bound that only prunes is doubled. A step of one would be mostly compilation."""

MAX_DOUBLED, MAX_ADDED_SYMBOLS = 32, 2
"""The limits of a default check. Beyond them, layouts and permutations cost time that no count of states shows."""

MAX_RAISES_PAST_PROPERTY = 3
"""The times that a bound is doubled for the other properties, after one has failed in an initial state."""

TIME_SHARE = 0.35
"""The part of the remaining time for one search, so that one bound that is too large leaves time for the others."""

EXTRA_WALKS = 32_768
"""The walks at each of the random bounds that fill the user's time. With fewer, compiling would dominate."""


def raise_bounds(
    bounds: Bounds,
    start: Outcome,
    *,
    budget: float = STATE_BUDGET,
    kept: Collection[str] = (),
    earlier: Collection[Outcome] = (),
) -> Series:
    """Raise each bound of an exhaustive search in turn, except those `kept`, and repeat no `earlier` one that gave up.

    With an infinite `budget`, the searches are optional and limited by time.
    """
    only_pruning, is_timed = bounds.only_pruning, math.isinf(budget)
    too_large = Known([each for each in earlier if not each.is_exhaustive])
    dropped, careful = set(kept), set[str]()
    ruled_out: list[Search] = []
    for name in cycle(bounds.order):
        result = start.result
        assert result is not None
        wanted = {each: value for each, value in bounds.frontier(result).next.items() if each not in dropped}
        if not wanted or budget < max(1, GROWTH * result.generated_states):
            break
        if name not in wanted:
            continue
        current = bounds.of_search(result)
        parameters = step = bounds.increase(current, name)
        is_symbol = bounds.roles[name] is ParameterRole.SYMBOLS
        if name in only_pruning and name not in careful and result.generated_states < TINY_SEARCH and not is_symbol:
            parameters = bounds.raise_to(step, {name: min(2 * current[name], MAX_DOUBLED)})
        is_main = keeps_majorities(bounds, current, parameters)
        is_costly = current[name] >= (bounds.given[name] + MAX_ADDED_SYMBOLS if is_symbol else MAX_DOUBLED)
        if (is_costly or not is_main) and not is_timed:  # the required searches have the next even cluster
            dropped.add(name)
            continue
        run = Search(parameters, "higher bounds", not is_timed, raises=name)
        run = replace(run, any_messages=True, any_crashes=True, may_be_main=is_main and not kept)
        if is_timed:
            run = replace(run, share=TIME_SHARE)
        else:  # one bound that is too large must not use up the budget
            run = replace(run, limit=int(budget / 2), bounded_limit=int(budget / 2))
        outcome: Outcome = yield from search(on_network_of(start, run), too_large)
        if outcome.is_skipped:
            break
        generated = outcome.result.generated_states if outcome.result is not None else 0
        budget -= max(min(generated, run.limit), LEAST_CHARGE)
        if outcome.is_exhaustive and is_main:
            start = outcome
        elif parameters != step:
            careful.add(name)
        else:
            dropped.add(name)
            if outcome.has_checked_rest and not is_timed and name not in bounds.clusters and not is_symbol:
                ruled_out.append(on_network_of(start, run))
    for run in ruled_out:
        yield from _raise_past_property(bounds, run)


def _raise_past_property(bounds: Bounds, run: Search) -> Series:
    """Go on raising a bound that fails a property initially, so that this property hides no bug of the others."""
    for _ in range(MAX_RAISES_PAST_PROPERTY):
        higher = bounds.raise_to(run.parameters, {run.raises: min(2 * run.parameters[run.raises], MAX_DOUBLED)})
        if higher == run.parameters:
            return
        run = replace(run, parameters=higher, may_be_main=False)
        outcome: Outcome = yield from search(run)
        if not outcome.has_checked_rest:
            return


def keeps_majorities(bounds: Bounds, lower: Parameters, higher: Parameters) -> bool:
    """Return whether no cluster grows, except to the next odd size. Others cost more than they add to a summary."""
    return all(higher[name] in (lower[name], lower[name] | 1) for name in bounds.clusters)


def keep_declared(bounds: Bounds, names: Collection[str]) -> Iterator[tuple[str, ...]]:
    """Yield the parameters to keep at their declared values while the others rise: each of `names`, and all."""
    groups = dict.fromkeys([*((name,) for name in names), tuple(names)])
    return (group for group in groups if group and set(bounds.order) - set(group))


def highest_outcome(outcomes: Collection[Outcome]) -> Outcome:
    """Return the outcome of the main search."""
    main = main_search(outcomes)
    return next(each for each in outcomes if each.result is main)


def random_walks(bounds: Bounds, seed: int) -> Iterator[Walks]:
    """Yield endless walks at wider and then at random bounds."""
    for number, parameters in zip(count(seed), bounds.widenings(Random(seed))):
        yield Walks(parameters, "random bounds", is_required=False, count=EXTRA_WALKS, seed=number)
