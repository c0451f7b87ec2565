"""Take the steps of a run that exceeds a parameter again, with another value of it or with less room."""

from __future__ import annotations

from ....models.language import ModelError, Protocol
from ....models.language.excess import name_excess
from ....models.language.parameters import source_parameters, without_derived
from ....models.language.protocol import try_parameters
from ....traces import Replay, Trace, replay, write
from ...semantics import Cut, Outcome, StepFailed, System, Tried

NEEDS_EVERY_STEP = "deadlock", "stuck", "temporal"
"""The kinds of violation that also depend on the steps which the run does not take."""


def find_overrun(trace: Trace, name: str) -> int | None:
    """Return the number of the first step that needs the room beyond a parameter, if one does."""
    roomy = trace.system.protocol
    narrow = try_parameters(roomy, {name_excess(type(roomy), name): 0})
    if narrow is None:
        return None
    number, tried = _follow(trace, narrow, len(trace.moments))
    return number if isinstance(tried, Cut) else None


def fails_at_higher_value(trace: Trace, name: str) -> bool:
    """Return whether the run also fails if the parameter itself is raised, so that all code has the room."""
    roomy = trace.system.protocol
    excess = name_excess(type(roomy), name)
    higher = try_parameters(roomy, {**_shift_sources(roomy, name, roomy.parameters[excess]), excess: 0})
    if higher is None or trace.kind in NEEDS_EVERY_STEP:
        return False
    try:
        return replay(write(trace), System(higher)).outcome is Replay.REPRODUCED
    except ModelError:  # an earlier step fails there, which says nothing about this run
        return False


def find_stop_at_lower_value(trace: Trace, name: str, overrun: int) -> int | None:
    """Return the step at which the protocol avoids the `overrun` if its code reads a lower value, in the same types.

    A protocol that only has the parameter as a bound of the search goes on regardless, and the result is None.
    """
    roomy = trace.system.protocol
    lower = try_parameters(roomy, _shift_sources(roomy, name, -1))
    if lower is None or lower.parameters[name] >= roomy.parameters[name]:
        return None
    same_types = try_parameters(
        lower, {name_excess(type(roomy), name): roomy.parameters[name] - lower.parameters[name]}
    )
    if same_types is None:
        return None
    try:
        number, tried = _follow(trace, same_types, overrun + 1)
    except ModelError:  # such as an argument that the lower value lacks
        return None
    return None if isinstance(tried, Cut | StepFailed) or number == 0 else number


def _shift_sources(protocol: Protocol, name: str, amount: int) -> dict[str, int]:
    """Return the parameters from which this one is derived, or itself, changed by an amount."""
    model = type(protocol)
    given = without_derived(model, protocol.parameters)
    sources = (source_parameters(model, [name]) - model._clusters.keys()) & given.keys()
    return {source: given[source] + amount for source in sources}


def _follow(trace: Trace, protocol: Protocol, count: int) -> tuple[int, Tried | StepFailed | None]:
    """Take the first steps of a trace. Return the number and result of the one that is not taken, or of the last."""
    system = System(protocol)
    state = None
    for number, moment in enumerate(trace.moments[:count]):
        tried = next(system.results_of(state, moment.step), None)
        if not isinstance(tried, Outcome) or number == count - 1:
            return number, tried
        state = tried.state
    return 0, None
