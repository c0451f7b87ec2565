"""The clusters to try when the declared ones have too many states."""

from __future__ import annotations

from collections.abc import Iterator

from ...core import Parameters
from . import adjust
from .facts import Bounds


def list_smaller_clusters(bounds: Bounds, current: Parameters) -> Iterator[Parameters]:
    """Take a third of the processes from the largest cluster, again and again, while it keeps two."""
    while bounds.clusters:
        largest = max(bounds.clusters, key=current.__getitem__)
        sizes = range(current[largest] * 2 // 3, 1, -1)
        allowed = (adjust.resize(bounds, current, [largest], size) for size in sizes)
        current = next((smaller for smaller in allowed if smaller != current), current)
        if not sizes or current[largest] not in sizes:
            return
        yield current
