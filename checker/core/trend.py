"""Estimate whether the frontier of a search is growing or shrinking."""

from __future__ import annotations

import math
from collections.abc import Sequence

WINDOW_LEVELS = 4
"""The number of levels over which growth is averaged, to smooth out outliers."""

SUMMED_LEVELS = 3
"""The number of levels that are added up for an estimate, since their sizes often alternate."""

_MIN_DECAY = 0.01


def growth(frontiers: Sequence[int]) -> float:
    """Return the frontier's recent growth factor per level, or 1 if there are too few levels."""
    recent = frontiers[-WINDOW_LEVELS - 1 :]
    return float((recent[-1] / recent[0]) ** (1 / (len(recent) - 1))) if len(recent) > 2 else 1.0


def peak(frontiers: Sequence[int]) -> int:
    """Return the depth at which the frontier stopped growing."""
    last = len(frontiers)
    while last > 1 and frontiers[last - 2] >= frontiers[last - 1]:
        last -= 1
    return last


def describe_trend(frontiers: Sequence[int]) -> str:
    """Describe the trend as `growing 1.4x per level` or `shrinking since depth 12`; empty if it is unclear."""
    factor, since = growth(frontiers), peak(frontiers)
    is_past_peak = since < len(frontiers)
    if is_past_peak and factor < 1:
        return f"shrinking since depth {since}"
    if is_past_peak or factor <= 1:
        return ""
    if factor < 1.05:
        return "levelling off"
    return f"growing {factor:.2g}x per level"


def remaining_states(levels: Sequence[int]) -> float:
    """Estimate the states in the last of these levels and beyond, if their growth keeps slowing as it has."""
    if len(levels) < 3 * SUMMED_LEVELS:
        return levels[-1] * levels[-1] / levels[max(-2, -len(levels))]
    old, middle, new = (math.log(sum(levels[-n * SUMMED_LEVELS :][:SUMMED_LEVELS])) for n in (3, 2, 1))
    rate = (new - middle) / SUMMED_LEVELS
    decay = max((2 * middle - old - new) / SUMMED_LEVELS**2, rate / (2 * len(levels)), _MIN_DECAY)
    rate -= decay * (SUMMED_LEVELS - 1)
    size, total = float(levels[-1]), 0.0
    while size >= 1 and total < 1e18:
        total += size
        rate -= decay
        size *= math.exp(rate)
    return total
