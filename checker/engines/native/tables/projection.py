"""The choice of the fields from which a sample of local states predicts the others."""

from __future__ import annotations

from collections.abc import Sequence, Set

from ....core.reduction.dead_messages import Sampling
from ....semantics.domains import NamedDomain

PROJECTIONS = (2**12, 2**6)
"""The limits to try on the number of values of a projection. The second serves if the sample is still too large."""


def coarsen(sampling: Sampling, process: int) -> Sampling | None:
    """Return the sampling with the next smaller projection of a process, or None if it has the smallest."""
    current = sampling.projections.get(process)
    for most in PROJECTIONS:
        if current is None or most < current:
            return sampling._replace(projections={**sampling.projections, process: most})
    return None


def projected_cells(fields: Sequence[tuple[NamedDomain, int]], symmetric: Set[object], most: int) -> list[int]:
    """Return a mask for each cell of the fields, which come with their sizes.

    It selects the smallest fields, such as a round and a role, which usually decide what a process will ignore.
    """
    chosen, values = set(), 1
    for field, _ in sorted(fields, key=lambda entry: entry[0].domain.cardinality):
        if not field.domain.names & symmetric and values * field.domain.cardinality <= most:
            chosen.add(field.name)
            values *= field.domain.cardinality
    return [-(field.name in chosen) for field, size in fields for _ in range(size)]
