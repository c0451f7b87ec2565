"""Searches that raise bounds for as long as that is cheap, or as the user's time lasts.

A small lock service may finish its planned searches in a blink. Its `tokens` then go from 2 to 4, 8 and 16, and its
clients from 2 to 5, until the next search is predicted to exceed the seconds below or adds no state.

All bounds rise in turn, then each alone, and then groups of them. A range that adds no state is still tried at a high
value, since a guard may wait for a high number.
"""

from __future__ import annotations

import math
from collections.abc import Collection, Iterator, Sequence
from dataclasses import replace
from itertools import count, cycle
from random import Random

from ...core import Parameters, SearchResult
from ...core.results.leading_search import highest_search
from ...core.run_kinds import Purpose, SearchKind, SearchNetwork
from ...core.runs import MAX_MEMBERS, Outcome, Search, Walks, covers, find_plateaus
from ...parameters import ParameterRole
from ..bounds import adjust
from ..bounds.facts import Bounds
from ..bounds.frontier import find_frontier
from .budget import SECONDS_PER_STATE, Part, Series, share_budget
from .required import count_nodes
from .series import GROWTH, Known, on_network_of, search
from .templates import count_words, is_costly, lower_until_cheap

MAIN_SECONDS = 2.0
CHEAP_SECONDS = 0.75
"""The nominal seconds for raising the bounds of the main search, and for each series that raises only some."""

SETUP_SECONDS = 0.05
SECONDS_PER_NODE = 300e-6
"""The least charge for a search and, in a series of the second kind, the charge for compiling each IR node."""

TINY_SEARCH = 5_000
"""The generated states up to which a bound that only prunes is doubled. A step of one would be mostly compilation."""

MAX_DOUBLED = 32
"""The highest range in a series of several bounds. Beyond it, their layouts cost uncounted time."""

SMALL_SEARCH = 50_000
"""The generated states up to which one range is doubled alone."""

MAX_ALONE = 1024
MAX_ADDED_WORDS = 128
"""The highest value to which one range is doubled alone, and the most that one such step may add to a state."""

PATIENCE_FACTOR = 4
LEAST_PATIENCE = 0.25
"""A search that has stalled gives up after these nominal seconds. A main one has this multiple of the one below it."""

TIME_SHARE = 0.35
"""The part of the remaining time for one search, so that one bound that is too large leaves time for the others."""

EXTRA_WALKS = 32_768
"""The walks at each of the random bounds that fill the user's time. With fewer, compiling would dominate."""


def search_by_cost(bounds: Bounds, initial: Outcome, earlier: Sequence[Outcome]) -> Series:
    """Raise all bounds of the highest search so far. Then raise each alone from the declared ones, and then groups.

    There are four series: all bounds in turn, from the highest search so far; each bound alone, from the declared ones;
    the bounds that only prune, while the others keep their declared values; and clusters and symbols, with the other
    bounds on top of them.
    """
    known = list(earlier)
    known += yield from share_budget([Part(1, raise_bounds(bounds, highest_outcome(known), MAIN_SECONDS, known))])
    known += yield from share_budget(
        [Part(1, raise_bounds(bounds, initial, CHEAP_SECONDS, known, [name])) for name in bounds.raisable]
    )
    members = [name for name in bounds.raisable if bounds.roles[name] in (ParameterRole.CLUSTER, ParameterRole.SYMBOLS)]
    others = [name for name in bounds.raisable if name not in members]
    # The main search may have left a declared value that no higher one covers, such as the size of a ring.
    pruning = [name for name in others if name in bounds.only_pruning]
    if not covers(highest_outcome(known).run.parameters, bounds.declared, bounds.only_pruning):
        yield from raise_bounds(bounds, initial, CHEAP_SECONDS, known, pruning)
    largest = yield from raise_bounds(bounds, initial, CHEAP_SECONDS, known, members)
    if largest is not initial:
        yield from raise_bounds(bounds, largest, CHEAP_SECONDS, known, others)
    # These come last, so that a high number takes no work from the other bounds.
    ranges = [name for name in pruning if bounds.roles[name] is ParameterRole.BOUND]
    yield from share_budget([Part(1, _double_alone(bounds, name, known)) for name in ranges])


def _double_alone(bounds: Bounds, name: str, known: Sequence[Outcome]) -> Series:
    """Go on doubling a range that has reached `MAX_DOUBLED`, while the searches stay small.

    It starts from the largest such search, then from the smallest with one of each fault, and then from the smallest
    itself, which gets furthest.
    """
    starts = [outcome for outcome in known if _is_small(outcome) and outcome.run.parameters[name] >= MAX_DOUBLED]
    if not starts:
        return
    largest = max(starts, key=lambda outcome: outcome.cost.seconds)
    smallest = min(starts, key=lambda outcome: outcome.cost.seconds)
    assert smallest.result is not None
    calm = bounds.of_search(smallest.result)
    faulty = adjust.raise_to(bounds, calm, dict.fromkeys(bounds.names_with_role(ParameterRole.FAULTS), 1))
    reached = Known([(yield from _double(bounds, name, largest))], bounds.only_pruning)
    for parameters in (faulty, calm) if faulty != calm else (calm,):
        if reached.has_covered(Search({**parameters, name: MAX_ALONE}, Purpose.HIGHER_BOUNDS)):
            return
        start = smallest if parameters == calm else (yield from _search_briefly(smallest, parameters, CHEAP_SECONDS))
        if start is not largest:
            reached = Known([(yield from _double(bounds, name, start))], bounds.only_pruning)


def _double(bounds: Bounds, name: str, start: Outcome) -> Series:
    """Double one range of a search for `MAIN_SECONDS`, and return the last outcome that finished."""
    last = start
    seconds = MAIN_SECONDS
    may_leap = True
    while _is_small(last) and seconds > 0 and last.run.parameters[name] < MAX_ALONE:
        assert last.result is not None
        current = bounds.of_search(last.result)
        leaps = may_leap and name not in last.result.cut  # a guard may wait for a far higher value
        parameters = _raise_while_small(bounds, current, name, MAX_ALONE if leaps else 2 * current[name])
        if parameters[name] <= current[name]:
            break
        outcome: Outcome = yield from _search_briefly(last, parameters, min(seconds, CHEAP_SECONDS), name)
        seconds -= outcome.cost.seconds + max(SETUP_SECONDS, SECONDS_PER_NODE * count_nodes(bounds.program))
        if outcome.is_exhaustive:
            last = outcome
        elif not leaps:
            break
        may_leap = False
    return last


def _search_briefly(earlier: Outcome, parameters: Parameters, seconds: float, raises: str = "") -> Series:
    limit = int(2 * seconds / SECONDS_PER_STATE)
    run = Search(parameters, Purpose.HIGHER_BOUNDS, network=SearchNetwork.UNBOUNDED, raises=raises)
    run = on_network_of(
        earlier, replace(run, kind=SearchKind.DOUBLED, limit=limit, bounded_limit=limit, patience=seconds)
    )
    outcome: Outcome = yield from search(run)
    if outcome.fallback and run.is_unbounded_attempt:  # no series on the own network follows for its sake
        outcome = yield from search(run.on_own_network())
    return outcome


def _raise_while_small(bounds: Bounds, current: Parameters, name: str, wanted: int) -> Parameters:
    """Return the bounds with one raised to the `wanted` value, or to half of it and so on, for cheap machine code."""
    most_words = (count_words(bounds, current) or math.inf) + MAX_ADDED_WORDS
    while wanted > current[name]:
        parameters = adjust.raise_to(bounds, current, {name: wanted})
        if not is_costly(bounds, parameters) and (count_words(bounds, parameters) or math.inf) <= most_words:
            return parameters
        wanted //= 2
    return current


def _is_small(outcome: Outcome) -> bool:
    return outcome.result is not None and outcome.is_exhaustive and outcome.result.generated_states < SMALL_SEARCH


def raise_bounds(
    bounds: Bounds, start: Outcome, seconds: float, earlier: Sequence[Outcome] = (), names: Sequence[str] | None = None
) -> Series:
    """Raise the bounds of an exhaustive search in turn, and return the outcome of the highest one that finished.

    With `names`, only those rise, and no search is the main one. With infinite `seconds`, the searches are optional
    and limited by the user's time.
    """
    assert start.result is not None
    result = start.result
    current = bounds.of_search(start.result)
    is_main = names is None
    is_timed = math.isinf(seconds)
    setup = SETUP_SECONDS if is_main else max(SETUP_SECONDS, SECONDS_PER_NODE * count_nodes(bounds.program))
    rising = set(bounds.raisable if names is None else names)
    careful = set[str]()  # those that rise by one step, since doubling them was too much
    growth = dict.fromkeys(rising, 1.0)  # the factor on the work of each bound's last raise by one step
    seen = [*earlier, start]
    resting: set[str] = set()  # those that add no state, until another bound does
    for name in cycle(bounds.raisable):
        wanted = (find_frontier(bounds, result).next.keys() & rising) - resting
        affordable = seconds / SECONDS_PER_STATE
        if not wanted or seconds < setup or GROWTH * result.generated_states > 4 * affordable:
            break
        if name not in wanted:
            continue
        step = adjust.increase(bounds, current, name)
        parameters = step
        may_double = name in bounds.only_pruning and bounds.roles[name] is not ParameterRole.SYMBOLS
        if may_double and name not in careful and result.generated_states < TINY_SEARCH:
            # A guard may wait for a far higher value, so a range that has added no state gets one more try.
            is_flat = name not in result.cut and name in dict(find_plateaus(_results(seen), [name]))
            parameters = adjust.raise_to(
                bounds, step, {name: MAX_DOUBLED if is_flat else min(2 * current[name], MAX_DOUBLED)}
            )
        may_go_on = not is_main or keeps_majorities(bounds, current, parameters)
        run = Search(
            parameters,
            Purpose.HIGHER_BOUNDS,
            is_required=not is_timed,
            kind=SearchKind.LEADING if is_main and may_go_on else SearchKind.SIDE,
            network=SearchNetwork.UNBOUNDED,
            any_crashes=is_main and bounds.allows_any_crashes,
            raises=name,
            share=TIME_SHARE if is_timed else 1.0,
        )
        if Known(seen, bounds.only_pruning, bounds.interchangeable).is_on_plateau(run):
            if is_main or name not in bounds.clusters or current[name] >= MAX_MEMBERS:
                resting.add(name)
                continue
            # Processes without a state of their own may still make up a number that a guard waits for.
            parameters = adjust.resize(bounds, current, [name], MAX_MEMBERS)
            run = replace(run, parameters=parameters)
        if not is_timed:
            is_cheap = setup + growth[name] * start.cost.seconds < seconds
            if not (is_cheap and may_go_on and current[name] < parameters[name] <= _highest(bounds, name)):
                rising.remove(name)
                continue
            patience = max(LEAST_PATIENCE, PATIENCE_FACTOR * start.cost.seconds if is_main else 0)
            run = replace(run, limit=int(2 * affordable), bounded_limit=int(2 * affordable), patience=patience)
        run = on_network_of(start, run)
        if Known(earlier, bounds.only_pruning).find_abandoned(run):
            if parameters == step:
                rising.remove(name)
            careful.add(name)
            continue
        # A search that is higher in other bounds too says little about the cost of the next value.
        alike = [known for known in earlier if _is_alike(bounds, known.run.parameters, parameters, name)]
        usable = [known for known in alike if not (is_main and known.is_exhaustive)]
        outcome: Outcome = yield from search(run, Known(usable, bounds.only_pruning))
        seen.append(outcome)
        if outcome.is_skipped and not outcome.run.left_out:
            break
        seconds -= outcome.cost.seconds + (0 if any(outcome is known for known in usable) else setup)
        if outcome.result is not None and outcome.is_exhaustive and may_go_on:
            if parameters == step and start.cost.seconds:
                growth[name] = outcome.cost.seconds / start.cost.seconds
            if outcome.result.distinct_states != result.distinct_states:
                resting.clear()
            start = outcome
            result = outcome.result
            reached = bounds.of_search(result)
            current = reached if is_main else adjust.raise_to(bounds, parameters, {name: reached[name]})
        elif outcome.has_checked_rest and not is_main and name not in bounds.clusters:
            current = parameters  # a property that fails initially must not hide a bug of the others
        elif parameters != step and outcome.cost.seconds < (run.patience or math.inf):
            careful.add(name)
        else:
            rising.remove(name)
    return start


def _results(outcomes: Sequence[Outcome]) -> list[SearchResult]:
    return [outcome.result for outcome in outcomes if outcome.result is not None]


def _is_alike(bounds: Bounds, one: Parameters, other: Parameters, raised: str) -> bool:
    ignored = raised, *bounds.names_with_role(ParameterRole.FAULTS), *bounds.on_messages
    return all(one[name] == other[name] for name in one if name not in ignored)


def _highest(bounds: Bounds, name: str) -> int:
    declared: int = bounds.declared[name]
    if name in bounds.clusters:
        return max(MAX_MEMBERS, declared + 1)
    return max(MAX_MEMBERS if bounds.roles[name] is ParameterRole.SYMBOLS else MAX_DOUBLED, declared + 2)


def keeps_majorities(bounds: Bounds, lower: Parameters, higher: Parameters) -> bool:
    """Return whether each cluster keeps its size, or grows from an even size to the next odd one.

    Only such a search may lead the result. Any other larger cluster would use up the work that higher rounds need, so
    it is left to the series that raise one bound alone.
    """
    return all(higher[name] in (lower[name], lower[name] | 1) for name in bounds.clusters)


def highest_outcome(outcomes: Collection[Outcome]) -> Outcome:
    """Return the outcome of the `highest_search`."""
    main = highest_search(outcomes)
    return next(outcome for outcome in outcomes if outcome.result is main)


def random_walks(bounds: Bounds, seed: int) -> Iterator[Walks]:
    """Yield endless walks at wider and then at random bounds."""
    for number, parameters in zip(count(seed), adjust.widenings(bounds, Random(seed))):
        cheap = lower_until_cheap(bounds, parameters)
        yield Walks(cheap, Purpose.RANDOM_BOUNDS, is_required=False, count=EXTRA_WALKS, seed=number)
