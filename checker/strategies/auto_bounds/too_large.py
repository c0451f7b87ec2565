"""The reason that a default check gives if its declared bounds are too large to finish.

If `terms=6 entries=4` cannot finish, the result is inconclusive. It can still say that `terms=4 entries=2` holds, and
give the command that checks just that.
"""

from __future__ import annotations

from ....traces.display.model_values import format_bounds, pluralise
from ...core import Coverage


def describe_too_large(coverage: Coverage) -> str:
    """Return the reason of the result: what was too large, and what was covered instead."""
    given = coverage.given
    lower = coverage.passes_with
    if lower is None:
        parts = ["no violation found, but the declared bounds are too large to finish"]
    else:
        names = [name for name in given if type(lower[name]) is int and lower[name] != given[name]]
        parts = [
            f"no violation found, but too large to finish with {format_bounds({name: given[name] for name in names})}",
            f"exhaustive with {format_bounds({name: lower[name] for name in names})}",
        ]
    if coverage.walked:
        raised = [name for name, value in coverage.widest.items() if value != given[name]]
        steps = pluralise(coverage.walked, "random step")
        parts.append(f"{steps}, up to {coverage.format_widest(raised)}" if raised else steps)
    return "; ".join(parts)
