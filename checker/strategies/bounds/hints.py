"""Hints for a violation that may owe itself to bounds for which the model is not meant."""

from __future__ import annotations

from collections.abc import Iterator

from ...core import Parameters
from ...ir.durations import TimeRole, classify_time_parameters
from .choices import Bounds


def list_hints(bounds: Bounds, found: Parameters) -> Iterator[str]:
    """Yield a warning for each doubtful value among those at which a violation was `found`, after shrinking."""
    for name in bounds.clusters:
        size, declared = found[name], bounds.given[name]
        if size < declared:
            advice = "if the model needs more"
        elif size > declared + 1 and name not in (*bounds.majorities, *bounds.byzantine, bounds.lone_client):
            advice = "if the model is meant for fewer"
        else:
            continue
        yield f"the violation has {name}={size}; {advice}, declare that with @fits"
    for name, role in classify_time_parameters(bounds.program).items():
        if role is TimeRole.COUNTER and found[name] != bounds.given[name]:
            yield (
                f"the violation has {name}={found[name]}, which allows longer timers; if the design has a limit, "
                "declare that with @fits"
            )
