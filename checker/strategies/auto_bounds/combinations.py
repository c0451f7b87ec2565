"""Searches that raise several bounds at once, where the growth of the earlier searches says that they can finish.

If one more term took 12 times the work and one more entry 5 times, a search with both is predicted to take 60 times. It
is tried only if that fits its limit.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import replace
from itertools import product

from ...core import Parameters
from ...core.run_kinds import SearchKind
from ...core.runs import Outcome, Run, Search, is_within
from ...parameters import ParameterRole
from ..bounds.facts import Bounds
from .budget import Series
from .series import Known, on_network_of, search, settle_shrunk

_Sizes = tuple[int, ...]


def search_affordable(attempts: Sequence[Run], bounds: Bounds, known: Known) -> Series:
    """Do each search that the earlier ones predict to fit what is left of its limit, until one does not finish."""
    earlier = list(known.outcomes)
    spent = 0
    for run in attempts:
        assert isinstance(run, Search)
        for previous in earlier:
            if is_within(previous.run.parameters, run.parameters):
                run = on_network_of(previous, run)
        if known.answer(run) or spent + predict_states(run, bounds, earlier) >= run.limit:
            continue
        outcome: Outcome = yield from search(replace(run, limit=run.limit - spent), known)
        outcome = yield from settle_shrunk(outcome)
        if outcome.result is not None:
            if not outcome.is_exhaustive:
                return
            spent += outcome.result.generated_states
        elif run.stands_for is None:
            return
        earlier.append(outcome)


def predict_states(run: Search, bounds: Bounds, earlier: Sequence[Outcome]) -> float:
    """Estimate the states that a search generates, from the largest one below it and the growth along each bound.

    Without a search below it, the estimate is 0.
    """
    finished: dict[_Sizes, int] = {}
    exceeded: dict[_Sizes, int] = {}
    for outcome in earlier:
        done = outcome.run
        result = outcome.result
        if isinstance(done, Search) and result is not None and done.any_messages == run.any_messages:
            if result.exhaustive and done.kind is SearchKind.NEAREST:
                continue  # alone, a bound often adds no state, so its growth would be far too low
            if result.exhaustive:
                finished[_sizes(bounds, done.parameters)] = max(1, result.generated_states)
            else:  # its own count depends on the machine
                exceeded[_sizes(bounds, done.parameters)] = done.limit + 1
    wanted = _sizes(bounds, run.parameters)
    costs = exceeded | finished
    below = [sizes for sizes in costs if all(low <= high for low, high in zip(sizes, wanted, strict=True))]
    if not below:
        return 0
    base = max(below, key=costs.__getitem__)
    growth = _measure_growth(finished)
    states = float(costs[base])
    for axis, (low, high) in enumerate(zip(base, wanted, strict=True)):
        states *= growth.get(axis, max(growth.values(), default=1.0)) ** (high - low)
    return states


def _sizes(bounds: Bounds, parameters: Parameters) -> _Sizes:
    """Return the bounds that vary independently. Budgets and capacities follow them."""
    faults = (name for name in bounds.raisable if bounds.roles[name] is ParameterRole.FAULTS)
    return (
        max((parameters[name] for name in faults), default=0),
        max((parameters[name] for name in bounds.raisable_lengths), default=0),
        parameters[bounds.rounds] if bounds.rounds else 0,
        *(parameters[name] for name in (*bounds.clusters, *bounds.other_ranges)),
        *(parameters[name] for name in bounds.raisable if bounds.roles[name] is ParameterRole.SYMBOLS),
    )


def _measure_growth(costs: Mapping[_Sizes, int]) -> dict[int, float]:
    """Return the factor for one step along each axis, from the largest two searches that differ only there."""
    growth = {}
    for higher, lower in product(sorted(costs, key=costs.__getitem__), repeat=2):
        axes = [axis for axis in range(len(higher)) if higher[axis] != lower[axis]]
        if len(axes) == 1 and (steps := higher[axes[0]] - lower[axes[0]]) > 0:
            growth[axes[0]] = max(1.0, costs[higher] / costs[lower]) ** (1 / steps)
    return growth
