"""Detect a network that grows indefinitely, to explain why a search reached its limit."""

from __future__ import annotations

from ....models.language import Bag, Fifo
from ...semantics import Outcome, State, Step, System

REPETITIONS = 32
"""A constraint that allows this many copies of a message is assumed not to bound the network."""


def unbounded_network(system: System, state: State) -> str:
    """Describe a step that can send indefinitely from this state, or return an empty string.

    Such a step changes only the network, so only a network bound can disable it.
    """
    if not _is_unbounded(system):
        return ""
    for step, tried in system.attempts(state):
        consumes = step.envelope is not None and not system.stays(step.envelope)
        if isinstance(tried, Outcome) and tried.sent and not consumes and _repeats(system, step, state):
            return f"{step.title} sends {type(tried.sent[0].message).__name__} indefinitely"
    return ""


def _repeats(system: System, step: Step, state: State) -> bool:
    """Return whether a step can repeat indefinitely while changing only the network.

    One repetition proves it, unless there are constraints or assumptions, which may read the network.
    """
    repetitions = 1
    if system.shape.constraints or system.shape.assumptions:
        repetitions = REPETITIONS
    for _ in range(repetitions):
        tried = system.take(state, step)
        if not isinstance(tried, Outcome) or not system.within(tried.state):
            return False
        if tried.state._replace(network=state.network, sent=state.sent) != state:
            return False
        state = tried.state
    return True


def _is_unbounded(system: System) -> bool:
    match type(system.protocol).network:
        case Bag(copies=None, capacity=None) | Fifo(capacity=None):
            return bool(system.refs)
    return False
