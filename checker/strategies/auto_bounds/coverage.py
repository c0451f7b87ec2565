"""Coverage tracking for searches with automatic bounds."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import replace
from functools import reduce

from ...core import Coverage, Parameters, PartialSearch, Result, Verdict
from ...core.warning import WarningKind, drop_warnings
from ..bounds import Bounds
from ..unbounded_network import with_any
from .jobs import JobResult, Purpose
from .schedule import BoundSchedule


class CoverageTracker:
    """A record of partial searches and random walks."""

    def __init__(self, bounds: Bounds) -> None:
        self._bounds = bounds
        self._partial: list[tuple[Parameters, Result]] = []
        self._explored: list[Result] = []
        self._simulated_only: Parameters | None = None
        self._walked = self._on_cluster = 0
        self._widest = bounds.given
        self._sizes: dict[str, set[int]] = {}
        self._reached: dict[object, Parameters] = {}
        self._taken: dict[str, int] = {}
        self._held: set[str] = set()

    def record(self, outcome: JobResult) -> None:
        """Record what a job reached and, unless it explored its state space exhaustively, how far it got."""
        if outcome.result is not None:
            taken = {name: times for name, times in outcome.result.actions.items() if times}
            self._taken = taken | self._taken
            self._held.update(name for name, each in outcome.result.properties.items() if each is Verdict.HOLDS)
            self._reached = dict.fromkeys((*taken, *outcome.result.reached), outcome.job.parameters) | self._reached
        if outcome.result is None or outcome.result.exhaustive or not outcome.result.distinct_states:
            return
        if outcome.job.walks:
            if outcome.job.purpose is Purpose.LEADER_CHANGE:
                self._simulated_only = self._bounds.allow_rounds(2)
            self._walked += outcome.result.generated_states
            self._on_cluster += outcome.result.generated_states if outcome.job.on_cluster else 0
            self._widest = _widest(self._widest, outcome.job.parameters)
            for name in self._bounds.clusters:
                self._sizes.setdefault(name, set()).add(outcome.job.parameters[name])
        else:
            self._partial.append((outcome.job.parameters, outcome.result))

    def record_incomparable(self, parameters: Parameters, result: Result) -> None:
        """Record an exhaustive search whose bounds do not subsume those already covered."""
        self._partial.append((parameters, result))

    def record_explored(self, result: Result) -> None:
        """Record an exhaustive search of the minimum, which the bound schedule may never include."""
        self._explored.append(result)

    def with_usage(self, result: Result) -> Result:
        """Count a step as taken if any job took it, and a property as exercised if any exhaustive search did."""
        if not result.exhaustive or result.verdict is Verdict.INCONCLUSIVE:
            return result
        held = [name for name, each in result.properties.items() if each is Verdict.INCONCLUSIVE and name in self._held]
        warnings = drop_warnings(result.warnings, WarningKind.IDLE_STEP, self._taken)
        return replace(
            result,
            properties={**result.properties, **dict.fromkeys(held, Verdict.HOLDS)},
            actions={name: times or self._taken.get(name, 0) for name, times in result.actions.items()},
            warnings=drop_warnings(warnings, WarningKind.VACUOUS_PROPERTY, held),
        )

    def coverage(self, schedule: BoundSchedule) -> Coverage:
        """Return the coverage so far."""
        explored = schedule.explored
        base = self._bounds.given if explored is None else explored
        partial = {tuple(changed.items()): (changed, result) for changed, result in self._searches_above(base)}
        next_values = {
            name: schedule.bounds.increase(base, name)[name] for name in (schedule.raisable() if explored else ())
        }
        tried = {name for changed, _ in partial.values() for name in changed}
        seen = with_any(base, (*schedule.bounds.free, *schedule.unlimited))
        others = _highest(schedule.bounds, seen, self._explored)
        simulated = self._simulated_only
        return Coverage(
            given=self._bounds.given,
            seen=explored and seen,
            begun=tuple(
                PartialSearch(changed, result.distinct_states, result.depth) for changed, result in partial.values()
            ),
            walked=self._walked,
            widest=self._widest,
            next=next_values,
            untried=tuple(name for name in next_values if name not in tried),
            fixed=self._bounds.fixed,
            on_cluster=self._on_cluster,
            cluster_sizes={name: tuple(sorted(sizes)) for name, sizes in self._sizes.items()},
            also_explored=tuple(
                PartialSearch(_difference(each.parameters, seen), each.distinct_states, each.depth) for each in others
            ),
            simulated_only=None if simulated and schedule.bounds.subsumes(seen, simulated) else simulated,
            unraised=schedule.unraised() if explored else (),
            reached=self._reached,
            unlimited=schedule.unlimited,
        )

    def _searches_above(self, base: Parameters) -> list[tuple[Parameters, Result]]:
        """Return the partial searches that exceed `base`, each with the parameters that differ from it."""
        stopped = ((_difference(parameters, base), result) for parameters, result in self._partial)
        return [(changed, result) for changed, result in stopped if any(changed[n] > base[n] for n in changed)]


def simulation_coverage(bounds: Bounds, within: Iterable[Parameters], steps: int) -> Coverage:
    """Return the coverage of a simulation that took `steps` steps within the given bounds."""
    widest = reduce(_widest, within, bounds.given)
    return Coverage(bounds.given, None, (), steps, widest, next={}, untried=(), fixed=bounds.fixed)


def _widest(parameters: Parameters, others: Parameters) -> Parameters:
    return {name: _maximum(value, others[name]) for name, value in parameters.items()}


def _highest(bounds: Bounds, seen: Parameters, results: Iterable[Result]) -> list[Result]:
    """Return the searches that neither `seen` nor another one includes, in an order that no timing affects."""
    distinct = {tuple(map(str, each.parameters.values())): each for each in results}
    return [
        each
        for _, each in sorted(distinct.items())
        if not bounds.subsumes(seen, each.parameters)
        and not any(bounds.subsumes(one.parameters, each.parameters) for one in distinct.values() if one is not each)
    ]


def _difference(parameters: Parameters, base: Parameters) -> Parameters:
    return {name: value for name, value in parameters.items() if value != base[name]}


def _maximum(one: object, other: object) -> object:
    return max(one, other) if isinstance(one, int) and isinstance(other, int) else one
