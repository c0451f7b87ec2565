"""Run Z3 within the current limit, and count the resource units that it uses."""

from __future__ import annotations

import math
from collections.abc import Iterator
from contextlib import contextmanager
from functools import cache

import z3

from ..deadline import remaining_seconds, remaining_work, spend

MAX_SETTING = 2**32 - 2
"""The highest limit that Z3 accepts."""


def check_within_limit(
    solver: z3.Solver, unit_cost: float, *assumptions: z3.BoolRef, units: float = math.inf
) -> z3.CheckSatResult:
    """Check satisfiability in at most this many `units`. The answer is unknown if the limit is reached first."""
    restrict(solver, unit_cost, units)
    with counting_units(unit_cost):
        return solver.check(*assumptions)


def restrict(solver: z3.Solver, unit_cost: float, units: float = math.inf) -> None:
    """Limit each later check to what is left now."""
    solver.set(
        rlimit=_as_setting(min(units, remaining_work() / unit_cost)), timeout=_as_setting(remaining_seconds() * 1000)
    )


def _as_setting(amount: float) -> int:
    """Round up, so that a check which Z3 stops has reached the limit. A setting of 0 would mean no limit."""
    return int(max(0, min(amount, MAX_SETTING - 1))) + 1


@contextmanager
def counting_units(unit_cost: float) -> Iterator[None]:
    """Count the units that Z3 uses within the block."""
    before = _read_units()
    yield
    spend((_read_units() - before) * unit_cost)


def _read_units() -> float:
    statistics = _idle_solver().statistics()
    try:
        return float(statistics.get_key_value("rlimit count"))
    except z3.Z3Exception:  # nothing has been counted yet
        return 0.0


@cache
def _idle_solver() -> z3.Solver:
    """Return a solver with few statistics. The count belongs to the context, which all solvers share."""
    return z3.SimpleSolver()
