"""Real times for the steps of a run, as a solution of difference constraints."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from decimal import Decimal
from itertools import pairwise
from typing import Any, NamedTuple

from ...checker.semantics import System
from ...checker.semantics.timers.running import running_timers
from ...models.language import Ref
from ...models.language.arithmetic import evaluate_bound
from ..moments import Moment

NO_TIMES = "no real times fit the durations of the timers"


class Constraint(NamedTuple):
    """A lower bound on the time from one step to another. If it `is_strict`, equality is not allowed."""

    since: int
    until: int
    least: Decimal
    is_strict: bool
    process: Ref[Any] | None = None
    """The process whose timer causes it, if any."""


def find_times(system: System, moments: Sequence[Moment]) -> tuple[Decimal, ...]:
    """Return early and round times for the steps, or nothing if no times exist.

    Steps get different times where possible, so that a bug does not seem to need instant messages.
    """
    needed = list(list_constraints(system, moments, drift_rate(system)))
    # Each bound is a multiple of 0.01, so the smallest gap fits in whenever any does.
    gaps = [Decimal(10) ** -digits for digits in range(3 + len(str(len(moments))))]
    if not _solve(needed, gaps[-1]):
        return ()
    apart = [Constraint(*pair, Decimal(0), True) for pair in pairwise(range(1, len(moments)))]
    return next(filter(None, (_solve(constraints, gap) for constraints in ([*needed, *apart], needed) for gap in gaps)))


def drift_rate(system: System) -> Decimal:
    """Return the factor by which a timer may last longer than its duration."""
    assert system.shape.timing is not None
    return 1 + Decimal(evaluate_bound(str(system.shape.timing.clocks.drift), system.protocol.parameters)) / 100


def list_constraints(system: System, moments: Sequence[Moment], rate: Decimal) -> Iterator[Constraint]:
    """Yield the constraints of a run in which a timer lasts up to `rate` times its duration.

    A step that starts a timer ties with no earlier step, and with no deadline.
    """
    running = [[live for live in running_timers(system, moment.state) if live.keeps_time] for moment in moments]
    started: dict[object, int] = {}
    for number, (before, after) in enumerate(pairwise(running), 1):
        new = {live.identity for live in after} - {live.identity for live in before}
        yield Constraint(number - 1, number, Decimal(0), bool(new) and number > 1)
        for timer in before:
            start = started[timer.identity]
            yield Constraint(number, start, -rate * timer.duration, bool(new), timer.process)
            if timer.expires_in(moments[number].step):
                yield Constraint(start, number, Decimal(timer.duration), False, timer.process)
        started.update(dict.fromkeys(new, number))


def _solve(constraints: Sequence[Constraint], gap: Decimal) -> tuple[Decimal, ...]:
    """Return the earliest times that meet each strict constraint by at least `gap`, or nothing."""
    import networkx

    graph: networkx.MultiDiGraph[int] = networkx.MultiDiGraph()
    graph.add_node(0)
    for constraint in constraints:
        graph.add_edge(constraint.since, constraint.until, weight=-constraint.least - gap * constraint.is_strict)
    try:
        distances = networkx.single_source_bellman_ford_path_length(graph, 0)
    except networkx.NetworkXUnbounded:
        return ()
    return tuple(abs(Decimal(distances[number])) for number in sorted(graph))
