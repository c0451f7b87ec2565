"""Fingerprint collision probability.

For n stored states it is at most n²/2^65. Shards divide that by their number, and their caches add at most 2^-48 for
each generated state.
"""

from __future__ import annotations

from ....core import Statistics
from .cells import RECENT
from .linker import is_unbounded
from .model import NativeModel


def collision_probability(model: NativeModel, statistics: Statistics, shards: int = 0) -> float:
    """Return the birthday bound for uniform 64-bit fingerprints; `shards` is 0 for the search in memory."""
    # states outside a constraint are in the table too, although they do not count as distinct
    stored = statistics.distinct + sum(statistics.cut[name] for name in model.constraints)
    pairs = stored**2 / 2
    if shards:
        # Only states with the same owner meet in a table, but all meet in a thread's cache of recently sent states.
        cached = statistics.generated * min(statistics.generated / 2, RECENT)
        pairs = pairs / shards + cached if is_unbounded(model.code) else min(pairs, pairs / shards + cached)
    return min(1.0, pairs / 2**64)
