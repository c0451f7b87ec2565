"""The time budget of a check with automatic bounds, and its division between the searches.

Temporal properties take their share first, recovery goals take theirs of the rest, and safety properties get what is
left. Without a budget from the user, nothing is divided: each part does a fixed minimum of work.
"""

from __future__ import annotations

from dataclasses import replace
from typing import NamedTuple

from ..strategies.auto_bounds import driver
from .request import CheckRequest

TEMPORAL_SHARE = 1 / 3
"""The part of the budget that temporal properties get, if there are other properties."""

RECOVERY_SHARE = 0.25
"""The part of an explicit budget that recovery goals get, if there are other properties."""

RECOVERY_SECONDS = 60.0
"""Time in which the recovery check must finish its fixed amount of work."""

MIN_GUARANTEE_SECONDS = 5.0
"""Time to look for a broken guarantee in a default check, however long the broken rule took."""

REPORT_SECONDS = 20.0
"""Time after its budget in which an automatic search must shrink and report its counterexample."""


class TemporalBudget(NamedTuple):
    """The `seconds` for raising bounds, and the `deadline` of all temporal searches, counted from the check's start."""

    seconds: float
    deadline: float


def explicit_seconds(request: CheckRequest) -> float | None:
    """Return the user's budget, or None for the default."""
    return request.time_limit if request.seconds is None else request.seconds


def fits_default(seconds: float) -> bool:
    """Return whether a default check usually ends well within `seconds`."""
    return seconds >= 3 * driver.DEFAULT_BUDGET_SECONDS


def share_seconds(request: CheckRequest, share: float) -> float | None:
    """Return a share of the user's budget, or None for the default."""
    seconds = explicit_seconds(request)
    return seconds and share * seconds


def guarantee_seconds(request: CheckRequest, now: float) -> float:
    """Return the time left to look for a broken guarantee after a broken design rule."""
    seconds = explicit_seconds(request)
    left = (request.since or now) + (seconds or driver.DEFAULT_BUDGET_SECONDS) - now
    return left if seconds else max(left, MIN_GUARANTEE_SECONDS)


def enumeration_seconds(seconds: float | None) -> float:
    """Return the time limit of the search for the start states of a goal that has `seconds`."""
    return RECOVERY_SECONDS + (seconds or 0)


def without_temporal_share(request: CheckRequest) -> CheckRequest:
    """Return the request with the part of its budget that temporal properties leave."""
    seconds, limit = (each and each * (1 - TEMPORAL_SHARE) for each in (request.seconds, request.time_limit))
    return replace(request, seconds=seconds, time_limit=limit)


def temporal_budget(request: CheckRequest, share: float, now: float) -> TemporalBudget:
    """Return the time for temporal properties. They keep their `share` even if the other searches overran."""
    seconds = explicit_seconds(request)
    own = share * (seconds or driver.DEFAULT_BUDGET_SECONDS)
    earliest = round(now - (request.since or 0) + own, 1)
    return TemporalBudget(seconds or own, max(seconds or _default_limit(), earliest))


def watchdog_seconds(request: CheckRequest) -> float:
    """Return the time after which the whole check is aborted."""
    searches = 2 if request.deadlock and not request.time_limit else 1
    return searches * (explicit_seconds(request) or _default_limit() + RECOVERY_SECONDS) + REPORT_SECONDS


def _default_limit() -> float:
    return driver.DEFAULT_BUDGET_SECONDS + driver.OVERTIME_SECONDS
