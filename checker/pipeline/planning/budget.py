"""The time budget of a check with automatic bounds, and its division between the searches.

Temporal properties take their share first, recovery goals take theirs of the rest, and safety properties get what is
left. Without a budget from the user, nothing is divided: each part does a fixed amount of work.
"""

from __future__ import annotations

import time
from dataclasses import replace

from ...runtime.deadline import Clock, Deadline
from ..requests.request import CheckRequest

TEMPORAL_SHARE = 1 / 3
"""The part of the budget that temporal properties get, if there are other properties."""

RECOVERY_SHARE = 0.25
"""The part of an explicit budget that recovery goals get, if there are other properties."""

REVIEW_SHARE = 1 / 3
"""The part of a time limit that the goals of a model without other properties leave for the review of its steps."""

USUAL_SECONDS = 30.0
"""The time that a default check of a protocol such as Raft takes on one core."""

BEYOND_LIMITS_SECONDS = 5.0
"""The time that the steps beyond a limit may add to the user's budget."""

REPORT_SECONDS = 20.0
"""Time after its budget in which an automatic search must shrink and report its counterexample."""


def explicit_seconds(request: CheckRequest) -> float | None:
    """Return the user's budget, or None for the default."""
    return request.time_limit if request.seconds is None else request.seconds


def given_time(request: CheckRequest) -> Deadline | None:
    """Return the user's budget as a deadline, or None for the default."""
    seconds = explicit_seconds(request)
    return None if seconds is None else Deadline.after(seconds, request.since)


def fits_default(seconds: float) -> bool:
    """Return whether a default check usually ends within `seconds`."""
    return seconds >= USUAL_SECONDS


def share_seconds(request: CheckRequest, share: float) -> float | None:
    """Return a share of the user's budget, or None for the default."""
    seconds = explicit_seconds(request)
    return _scale(seconds, share)


def without_temporal_share(request: CheckRequest) -> CheckRequest:
    """Return the request with the part of its budget that temporal properties leave."""
    share = 1 - TEMPORAL_SHARE
    return replace(request, seconds=_scale(request.seconds, share), time_limit=_scale(request.time_limit, share))


def guarantee_seconds(request: CheckRequest, clock: Clock = time.monotonic) -> float | None:
    """Return the time left for the guarantees after a broken design rule, or None for the default."""
    seconds = explicit_seconds(request)
    return Deadline.after(seconds, request.since, clock).remaining if seconds else None


def seconds_beyond_limits(request: CheckRequest, spent: float) -> float | None:
    """Return the time for repeating a check that has `spent` some of its budget, or None for the default work."""
    seconds = explicit_seconds(request)
    if seconds is None or fits_default(seconds - spent):
        return None
    return max(BEYOND_LIMITS_SECONDS, seconds - spent)


def temporal_budget(request: CheckRequest, share: float, clock: Clock = time.monotonic) -> Deadline | None:
    """Return the user's budget for temporal properties, which keep their `share` even if other searches overran."""
    seconds = explicit_seconds(request)
    return Deadline.after(seconds, request.since, clock).with_at_least(share * seconds) if seconds else None


def watchdog_seconds(request: CheckRequest) -> float | None:
    """Return the time after which the whole check is aborted, or None if the user gave no budget."""
    seconds = explicit_seconds(request)
    if not seconds:
        return None
    searches = 2 if request.deadlock and not request.time_limit else 1
    return searches * seconds + REPORT_SECONDS


def _scale(seconds: float | None, share: float) -> float | None:
    return None if seconds is None else share * seconds
