"""The time budget of a check with automatic bounds, and its division between the searches.

Temporal properties take their share first, recovery goals take theirs of the rest, and safety properties get what is
left. Without a budget from the user, nothing is divided: each part does a fixed minimum of work.
"""

from __future__ import annotations

import time
from dataclasses import replace

from ..runtime.deadline import Clock, Deadline
from ..strategies.auto_bounds import driver
from .request import CheckRequest

TEMPORAL_SHARE = 1 / 3
"""The part of the budget that temporal properties get, if there are other properties."""

RECOVERY_SHARE = 0.25
"""The part of an explicit budget that recovery goals get, if there are other properties."""

RECOVERY_SECONDS = 60.0
"""Time in which the recovery check must finish its fixed amount of work."""

PURSUIT_SHARE = 0.2
MAX_PURSUIT_SECONDS = 40.0
"""The part of an explicit budget that is kept for the walks which follow the minimum, and its limit."""

REPORT_SECONDS = 20.0
"""Time after its budget in which an automatic search must shrink and report its counterexample."""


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


def check_deadline(request: CheckRequest, clock: Clock = time.monotonic) -> Deadline:
    """Return the user's or the default budget, counted from the start of the check."""
    return Deadline.after(explicit_seconds(request) or driver.DEFAULT_BUDGET_SECONDS, request.since, clock)


def guarantee_seconds(request: CheckRequest, clock: Clock = time.monotonic) -> float | None:
    """Return the time left for the guarantees after a broken design rule, or None for the whole minimum."""
    return check_deadline(request, clock).remaining if explicit_seconds(request) else None


def before_pursuit(seconds: float | None) -> float | None:
    """Return the part of a search's budget that is not kept for the walks which follow its minimum."""
    return seconds and seconds - min(PURSUIT_SHARE * seconds, MAX_PURSUIT_SECONDS)


def pursuit_deadline(seconds: float | None, since: float | None) -> Deadline:
    """Return the end of those walks, in a search that began at `since` with a budget of `seconds` or the default."""
    return Deadline.after(seconds or driver.DEFAULT_BUDGET_SECONDS + driver.OVERTIME_SECONDS, since)


def enumeration_seconds(seconds: float | None) -> float:
    """Return the time limit of the search for the start states of a goal that has `seconds`."""
    return RECOVERY_SECONDS + (seconds or 0)


def without_temporal_share(request: CheckRequest) -> CheckRequest:
    """Return the request with the part of its budget that temporal properties leave."""
    seconds, limit = (each and each * (1 - TEMPORAL_SHARE) for each in (request.seconds, request.time_limit))
    return replace(request, seconds=seconds, time_limit=limit)


def temporal_budget(request: CheckRequest, share: float, clock: Clock = time.monotonic) -> Deadline:
    """Return the time from now in which the temporal check keeps raising bounds, unless it reaches its limit first."""
    return Deadline.after(explicit_seconds(request) or share * driver.DEFAULT_BUDGET_SECONDS, clock=clock)


def temporal_limit(request: CheckRequest, share: float, clock: Clock = time.monotonic) -> Deadline:
    """Return the limit of all temporal searches. They keep their `share` even if the other searches overran."""
    whole = check_deadline(request, clock)
    limit = whole if explicit_seconds(request) else whole.extended(driver.OVERTIME_SECONDS)
    return limit.with_at_least(whole.share(share).seconds)


def watchdog_seconds(request: CheckRequest) -> float:
    """Return the time after which the whole check is aborted."""
    searches = 2 if request.deadlock and not request.time_limit else 1
    default = driver.DEFAULT_BUDGET_SECONDS + driver.OVERTIME_SECONDS + RECOVERY_SECONDS
    return searches * (explicit_seconds(request) or default) + REPORT_SECONDS
