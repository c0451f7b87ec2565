"""The bounds of a search that are literals in the model, and that no option can raise."""

from __future__ import annotations

from ...core import SearchResult
from ...ir import Program
from ...parameters.literal_bounds import literal_bounds


def list_literals(program: Program, result: SearchResult) -> tuple[str, ...]:
    """Return the literal bounds that apply to the search or the walks of a result."""
    has_walks = result.coverage is not None and result.coverage.walked and not result.coverage.is_final
    listed = []
    for bound in literal_bounds(program):
        if not bound.is_ignored(result.network_level):
            listed.append(str(bound))
        elif has_walks and bound.keyword != "copies":
            listed.append(f"{bound} in random walks")
    return tuple(listed)
