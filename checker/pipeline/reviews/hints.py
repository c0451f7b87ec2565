"""Hints for a violation that may owe itself to bounds for which the model is not meant."""

from __future__ import annotations

from collections.abc import Iterator

from ....models.language.diagnostics import Code, Diagnostic
from ....models.language.external import is_external
from ...core import Parameters
from ...frontend import compile_model
from ...parameters import TimeRole, describe_parameters
from ...strategies.bounds.facts import Bounds
from .evidence import Evidence


def find_unusual_bounds(evidence: Evidence) -> Iterator[Diagnostic]:
    """Yield the hints about the bounds that quorate chose for a violation."""
    found = evidence.result.parameters
    protocol = evidence.protocol or evidence.plan.protocol
    if found != protocol.parameters and not evidence.plan.request.walks and not is_external(protocol):
        yield from list_hints(Bounds.of(compile_model(protocol), protocol), found)


def list_hints(bounds: Bounds, found: Parameters) -> Iterator[Diagnostic]:
    """Yield a warning for each doubtful value among those at which a violation was `found`, after shrinking."""
    for name in bounds.clusters:
        size = found[name]
        declared = bounds.declared[name]
        if size < declared:
            advice = "if the model needs more"
        elif size > declared + 1 and name not in (*bounds.majorities, *bounds.byzantine, bounds.lone_client):
            advice = "if the model is meant for fewer"
        else:
            continue
        text = f"the violation has {name}={size}; {advice}, declare that with @fits"
        yield Diagnostic(text, Code.UNUSUAL_BOUNDS, name)
    for name in sorted(describe_parameters(bounds.program).select(lambda facts: facts.time_role is TimeRole.COUNTER)):
        if found[name] != bounds.declared[name]:
            text = (
                f"the violation has {name}={found[name]}, which allows longer timers; if the design has a limit, "
                "declare that with @fits"
            )
            yield Diagnostic(text, Code.UNUSUAL_BOUNDS, name)
