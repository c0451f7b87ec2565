"""Searches that raise bounds for as long as that is cheap, or as the user's time lasts."""

from __future__ import annotations

import math
from collections.abc import Collection, Iterator, Sequence
from dataclasses import replace
from itertools import count, cycle
from random import Random

from ...core import Parameters
from ...core.results.claims import main_search
from ...core.runs import Outcome, Search, Walks
from ...ir.roles import ParameterRole
from ..bounds.choices import Bounds
from .budget import SECONDS_PER_STATE, Part, Series, usual_allowance
from .corners import lower_until_cheap
from .required import count_nodes
from .series import GROWTH, Known, on_network_of, search

STATE_BUDGET = 2_000_000
"""The generated states for raising the bounds of the main search. It allows 16 searches at most."""

LEAST_CHARGE = 125_000
"""The least charge in states for a search, which has to be set up and cross-checked however small it is."""

CHEAP_SECONDS, SECONDS_PER_NODE = 0.75, 300e-6
"""The nominal seconds of a series that raises only some bounds, and those to compile an IR node for one search."""

TINY_SEARCH = 5_000
"""The generated states up to which a bound that only prunes is doubled. A step of one would be mostly compilation."""

MAX_DOUBLED, MAX_MEMBERS = 32, 5
"""The highest range, and the most processes or symbols. Beyond them, layouts and permutations cost uncounted time."""

PATIENCE_FACTOR, LEAST_PATIENCE = 4, 0.25
"""A search that has stalled gives up after this multiple of the work of the one below it, or these nominal seconds."""

TIME_SHARE = 0.35
"""The part of the remaining time for one search, so that one bound that is too large leaves time for the others."""

EXTRA_WALKS = 32_768
"""The walks at each of the random bounds that fill the user's time. With fewer, compiling would dominate."""


def search_by_cost(bounds: Bounds, initial: Outcome, earlier: Sequence[Outcome], *, is_timed: bool) -> Series:
    """Raise all bounds of the highest search so far. Then raise each alone from the declared ones, and then groups."""
    known = list(earlier)
    if not is_timed:  # the user's time goes to the same series later
        known += yield [Part(1, raise_bounds(bounds, highest_outcome(known), earlier=known))]
    known += yield [Part(1, raise_while_cheap(bounds, initial, [name], known)) for name in bounds.order]
    members = [name for name in bounds.order if bounds.roles[name] in (ParameterRole.CLUSTER, ParameterRole.SYMBOLS)]
    others = [name for name in bounds.order if name not in members]
    # The main search has left the declared value of a bound that covers no lower one, such as the size of a ring.
    pruning = [name for name in others if name in bounds.only_pruning]
    if pruning != others:
        yield from raise_while_cheap(bounds, initial, pruning, known)
    largest = yield from raise_while_cheap(bounds, initial, members, known)
    if largest is not initial:
        yield from raise_while_cheap(bounds, largest, others, known)


def raise_while_cheap(bounds: Bounds, start: Outcome, names: Sequence[str], earlier: Sequence[Outcome]) -> Series:
    """Raise some bounds of an exhaustive search in turn, and return the outcome of the highest one that finished."""
    assert start.result is not None
    current, seconds, growth = bounds.of_search(start.result), CHEAP_SECONDS, 2.0
    setup = max(0.05, SECONDS_PER_NODE * count_nodes(bounds.program))
    waiting, may_double = list(names), True
    while waiting and setup + growth * start.cost.seconds < seconds:
        name = waiting.pop(0)
        assert start.result is not None
        parameters = _next_bounds(bounds, current, name, may_double and start.result.generated_states < TINY_SEARCH)
        if name not in bounds.frontier(start.result).next or not _is_allowed(bounds, current, parameters, name):
            continue
        limit = int(2 * seconds / SECONDS_PER_STATE)
        run = Search(parameters, "higher bounds", any_messages=True, limit=limit, bounded_limit=limit, raises=name)
        run = on_network_of(start, replace(run, patience=LEAST_PATIENCE))
        # A search that is higher in other bounds too says little about the cost of the next value.
        alike = [outcome for outcome in earlier if _is_alike(bounds, outcome.run.parameters, parameters, name)]
        outcome = Known(alike, bounds.only_pruning).answer(run)
        if outcome is None:
            outcome = yield from search(run, bounds)
            seconds -= setup
        else:
            parameters = bounds.raise_to(parameters, {name: outcome.run.parameters[name]})
        seconds -= outcome.cost.seconds
        if outcome.is_exhaustive:
            growth = max(1.0, outcome.cost.seconds / start.cost.seconds) if start.cost.seconds else growth
            start = outcome
        elif parameters != bounds.increase(current, name) and not outcome.has_checked_rest:
            waiting.append(name)
            may_double = False
            continue
        # A property that fails initially must not hide a bug of the others.
        if outcome.is_exhaustive or (outcome.has_checked_rest and name not in bounds.clusters):
            current = parameters
            waiting.append(name)
    return start


def raise_bounds(
    bounds: Bounds, start: Outcome, budget: float = STATE_BUDGET, earlier: Collection[Outcome] = ()
) -> Series:
    """Raise each bound of the main search in turn, and repeat no `earlier` search that gave up.

    With an infinite `budget`, the searches are optional and limited by time.
    """
    is_timed = math.isinf(budget)
    too_large = Known([each for each in earlier if not each.is_exhaustive])
    dropped, careful = set[str](), set[str]()
    growth: dict[str, float] = {}  # the factor on the work of each bound's last raise by one step
    for name in cycle(bounds.order):
        result = start.result
        assert result is not None
        wanted = bounds.frontier(result).next.keys() - dropped
        if not wanted or budget < max(1, GROWTH * result.generated_states):
            break
        if name not in wanted:
            continue
        current = bounds.of_search(result)
        step = bounds.increase(current, name)
        parameters = _next_bounds(bounds, current, name, name not in careful and result.generated_states < TINY_SEARCH)
        is_main = keeps_majorities(bounds, current, parameters)
        run = Search(parameters, "higher bounds", not is_timed, raises=name)
        run = replace(run, any_messages=True, any_crashes=True, may_be_main=is_main)
        if is_timed:
            run = replace(run, share=TIME_SHARE)
        else:  # one bound that is too large must not use up the budget
            patience = max(LEAST_PATIENCE, PATIENCE_FACTOR * start.cost.seconds)
            run = replace(run, limit=int(budget / 2), bounded_limit=int(budget / 2), patience=patience)
            is_hopeless = growth.get(name, 0) * start.cost.seconds > usual_allowance(run)
            if is_hopeless or not is_main or not _is_allowed(bounds, current, parameters, name):
                dropped.add(name)
                continue
        outcome: Outcome = yield from search(on_network_of(start, run), bounds, too_large)
        if outcome.is_skipped and not outcome.run.left_out:
            break
        generated = outcome.result.generated_states if outcome.result is not None else 0
        budget -= max(min(generated, run.limit), LEAST_CHARGE)
        if outcome.is_exhaustive and is_main:
            growth[name] = outcome.cost.seconds / start.cost.seconds if parameters == step and start.cost.seconds else 0
            start = outcome
        elif parameters != step:
            careful.add(name)
        else:
            dropped.add(name)


def _next_bounds(bounds: Bounds, current: Parameters, name: str, may_double: bool) -> Parameters:
    step = bounds.increase(current, name)
    if may_double and name in bounds.only_pruning and bounds.roles[name] is not ParameterRole.SYMBOLS:
        return bounds.raise_to(step, {name: min(2 * current[name], MAX_DOUBLED)})
    return step


def _is_alike(bounds: Bounds, one: Parameters, other: Parameters, raised: str) -> bool:
    ignored = raised, *bounds.names_with_role(ParameterRole.FAULTS), *bounds.on_messages
    return all(one[name] == other[name] for name in one if name not in ignored)


def _is_allowed(bounds: Bounds, current: Parameters, higher: Parameters, name: str) -> bool:
    """Return whether the model accepts a raise, and a default check goes that high."""
    is_group = bounds.roles[name] in (ParameterRole.CLUSTER, ParameterRole.SYMBOLS)
    most: int = max(
        MAX_MEMBERS if is_group else MAX_DOUBLED, bounds.given[name] + (1 if name in bounds.clusters else 2)
    )
    return higher != current and higher[name] <= most


def keeps_majorities(bounds: Bounds, lower: Parameters, higher: Parameters) -> bool:
    """Return whether no cluster grows, except to the next odd size. Others cost more than they add to a summary."""
    return all(higher[name] in (lower[name], lower[name] | 1) for name in bounds.clusters)


def highest_outcome(outcomes: Collection[Outcome]) -> Outcome:
    """Return the outcome of the main search."""
    main = main_search(outcomes)
    return next(each for each in outcomes if each.result is main)


def random_walks(bounds: Bounds, seed: int) -> Iterator[Walks]:
    """Yield endless walks at wider and then at random bounds."""
    for number, parameters in zip(count(seed), bounds.widenings(Random(seed))):
        cheap = lower_until_cheap(bounds, parameters)
        yield Walks(cheap, "random bounds", is_required=False, count=EXTRA_WALKS, seed=number)
