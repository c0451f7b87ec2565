"""The budget of a default check, in the nominal seconds of `meter`, and its division among the runs.

Series that run side by side get fixed shares, because a common pot would depend on which of them is faster. What a
series leaves passes on only in the order of the schedule.

For example, two series of equal weight that have 50 seconds get 25 each. If the first needs only 5, the second still
ends at 25, and the other 20 go to the step that follows both.
"""

from __future__ import annotations

from collections.abc import Generator, Iterable, Mapping, Sequence
from dataclasses import replace
from typing import Any, NamedTuple

from ...core.run_kinds import BudgetAccount, SearchKind, WalkEngine
from ...core.runs import Outcome, Run, Search, Walks
from ..schedules import Schedule, in_parallel, perform_run

BUDGET_SECONDS = 120.0
"""The budget of all searches and walks: about a minute on two cores."""

SEARCHES_SECONDS = 50.0
WALKS_SECONDS = 45.0
"""The shares of the searches and of the walks beside them. The walks that follow both get the rest."""

UNBOUNDED_ATTEMPTS_SECONDS = 30.0
"""The addition for searches at higher bounds on a network that may cost more than the protocol's own."""

RECOVERY_INITIAL_SECONDS = 13.0
RECOVERY_RAISING_SECONDS = 3.0
RECOVERY_WALKS_SECONDS = 4.5
"""The shares of recovery: for the declared bounds of each goal, and for the higher bounds and the walks of all."""

RECOVERY_SPARE_SECONDS = 12.0
CHEAP_SAFETY_SECONDS = 40.0
"""The most that recovery gets of what safety has left, and the cost of safety from which it gets nothing.

A check that has cost more is slow enough already, and a few seconds would not finish another search of such a model.
"""

SECONDS_PER_WALK = 220e-6
SECONDS_PER_STATE = 2.5e-6
"""The most that a run may take for each walk, or each generated state of its limit: about twice what Raft takes."""

WALKS_SETUP_SECONDS = 0.5
SEARCH_SETUP_SECONDS = 1.0
THOROUGH_SETUP_SECONDS = 3.0
"""The nominal seconds added to a run's allowance for its set-up: cross-checks and the analysis of each process."""

MAX_SEARCH_SECONDS = 15.0
"""The most for one search at raised bounds, unless they are the nearest or it is a long one at lean bounds."""

LEAN_SEARCH_SECONDS = 26.0
"""The share of those long searches. It reaches two million states of a specification of production size."""

LEAST_WALKS_SHARE = 0.5
"""The part of their usual allowance that walks get even if the budget is used up. They cover what no search does."""


class Part(NamedTuple):
    """A series that runs beside others, and its weight in the division of their budget."""

    weight: float
    series: Series


class _OwnBudget(NamedTuple):
    seconds: float
    series: Series


class _AllowanceQuery(NamedTuple):
    run: Run


Series = Generator[Run | _OwnBudget | _AllowanceQuery | Sequence[Part], Any, Any]
"""A `Schedule` whose runs have no allowance yet. It waits for `perform_run` or for one of the next four functions."""


def share_budget(parts: Sequence[Part]) -> Generator[Sequence[Part], Any, list[Outcome]]:
    """Run some series in parallel, and divide what is left among them by weight. Return all their outcomes."""
    outcomes: list[Outcome] = yield parts
    return outcomes


def with_share(share: float, series: Series) -> Generator[Sequence[Part], Any, list[Outcome]]:
    """Run a series with a `share` of what is left, and return its outcomes."""
    return (yield from share_budget([Part(share, series), reserve(1 - share)]))


def with_own_budget(seconds: float, series: Series) -> Generator[_OwnBudget, Any, list[Outcome]]:
    """Run a series with nominal `seconds` for which the caller is not charged, and return its outcomes."""
    outcomes: list[Outcome] = yield _OwnBudget(seconds, series)
    return outcomes


def ask_allowance(run: Run) -> Generator[_AllowanceQuery, Any, float]:
    """Return the allowance that a run would get if it started now."""
    allowance: float = yield _AllowanceQuery(run)
    return allowance


def usual_allowance(run: Run) -> float:
    """Return the nominal seconds that a run gets if the budget has them."""
    if isinstance(run, Walks):
        return WALKS_SETUP_SECONDS + SECONDS_PER_WALK * run.count
    assert isinstance(run, Search)
    setup = THOROUGH_SETUP_SECONDS if run.is_thorough else SEARCH_SETUP_SECONDS
    seconds = setup + SECONDS_PER_STATE * run.limit
    if run.kind in (SearchKind.NEAREST, SearchKind.LONG):
        return seconds
    return min(seconds, MAX_SEARCH_SECONDS)


def reserve(weight: float) -> Part:
    """Return a part that does nothing, and so keeps its share for later runs."""

    def idle() -> Series:
        yield from share_budget([])

    return Part(weight, idle())


def weigh(runs: Iterable[Run], series: Series) -> Part:
    """Return a series that may do these runs, weighted by their usual allowances."""
    return Part(sum(map(usual_allowance, runs)), series)


def within(
    seconds: float, series: Series, built: Mapping[str, float] | None = None, *, least_share: float = LEAST_WALKS_SHARE
) -> Schedule:
    """Turn a series into a schedule, by giving each of its runs an allowance out of `seconds`.

    Runs share machine code, and which of them compiles it depends on the workers and the cache. So every run reports
    the builds that it used, and a series pays for each once. It has already paid for those in `built`.

    Its own walks get the `least_share` of their usual allowance in any case.
    """
    paid = dict(built or {})
    received: Any = None
    while True:
        try:
            step = series.send(received)
        except StopIteration as end:
            return end.value
        if isinstance(step, Run):
            received = yield from perform_run(_allow(step, seconds, least_share))
            if _is_charged(received):
                seconds -= _pay([received], paid)
        elif isinstance(step, _AllowanceQuery):
            received = _allow(step.run, seconds, least_share).allowance
        elif isinstance(step, _OwnBudget):
            received = yield from in_parallel([within(step.seconds, step.series, paid)])
        else:
            total = sum(part.weight for part in step) or 1
            received = yield from in_parallel(
                [within(seconds * part.weight / total, part.series, paid) for part in step]
            )
            seconds -= _pay(filter(_is_charged, received), paid)


def total_cost(outcomes: Iterable[Outcome]) -> float:
    """Return what the budget of the check has paid for some runs."""
    accounts = BudgetAccount.CHECK, BudgetAccount.CHECK_IF_FINISHED
    paid = [outcome for outcome in outcomes if _is_charged(outcome) and outcome.run.account in accounts]
    return _pay(paid, {})


def spare_for_recovery(spent: float) -> float:
    """Return the nominal seconds that recovery gets beyond its own shares, after safety has `spent` so many."""
    return max(0.0, min(RECOVERY_SPARE_SECONDS, CHEAP_SAFETY_SECONDS - spent))


def _is_charged(outcome: Outcome) -> bool:
    """Return whether a run reduces what is left for the later ones of its series."""
    if outcome.run.account is BudgetAccount.CHECK_IF_FINISHED:
        return outcome.is_exhaustive
    return outcome.run.account is not BudgetAccount.NONE


def _allow(run: Run, left: float, least_share: float) -> Run:
    if isinstance(run, Search) and run.has_own_allowance:
        return run
    if isinstance(run, Search) and not run.limit:  # only the user's time limits it
        return run
    if isinstance(run, Walks) and run.engine is WalkEngine.REFERENCE:
        return run
    usual = usual_allowance(run)
    least = least_share * usual if isinstance(run, Walks) else 0
    return replace(run, allowance=max(least, min(usual, left)))


def _pay(outcomes: Iterable[Outcome], paid: dict[str, float]) -> float:
    """Return the cost of some runs, and add their builds to those that are `paid` for."""
    seconds = 0.0
    for outcome in outcomes:
        seconds += outcome.cost.seconds
        seconds += sum(cost for key, cost in outcome.cost.builds.items() if key not in paid)
        paid.update(outcome.cost.builds)
    return seconds
