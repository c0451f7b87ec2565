"""Bands of message counts. Larger sets are expanded first, so that they subsume those that still wait."""

from __future__ import annotations

BANDS = 12
"""Number of bands, by message count, for a level with at least MANY_STATES states."""
MANY_STATES = 2000


def bands_between(least: int, most: int) -> list[tuple[int, int]]:
    """Split a range of message counts into inclusive bands, highest first."""
    width = -(-(most + 1 - least) // BANDS)
    return [(fewest, fewest + width - 1) for fewest in range(least, most + 1, width)][::-1]
