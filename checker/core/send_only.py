"""Send-only steps: take them eagerly during a search, and remove the unnecessary ones from its traces."""

from __future__ import annotations

from collections.abc import Collection
from dataclasses import replace
from itertools import pairwise

from ...models.semantics import Outcome, State, System
from ...traces import Moment, Trace
from ...traces.violations import ExpectedViolation
from .reduction import is_send_only


def saturating_steps(system: System, state: State) -> list[Moment]:
    """Return a sequence of send-only steps after which no new message can be sent."""
    moments: list[Moment] = []
    before = None
    while state != before:
        before = state
        for step, outcome in system.attempts(before):
            if isinstance(outcome, Outcome) and is_send_only(before, outcome.state):
                after = state._replace(network=system.network_semantics.send(state.network, outcome.sent))
                if after != state:
                    moments.append(Moment(step, outcome.sent, after))
                state = after
    return moments


def saturate_network(system: System, state: State) -> State:
    """Return the state after taking all send-only steps."""
    return next((moment.state for moment in reversed(saturating_steps(system, state)) if moment.state), state)


def send_only_steps(trace: Trace) -> list[int]:
    """Return the indices of a trace's send-only steps."""
    states = [moment.state for moment in trace.moments]
    return [n for n, (a, b) in enumerate(pairwise(states), 1) if a and b and is_send_only(a, b)]


def without_idle_sends(trace: Trace) -> Trace:
    """Remove unnecessary send-only steps from a trace on a `MessageSet`.

    A step is necessary if a later step receives its message, or if the violation depends on that message.
    """
    sends = send_only_steps(trace)
    others = set(range(len(trace.moments))) - set(sends)
    shorter = _restrict(trace, others)
    if ends_in_violation(shorter):
        return shorter
    needed = set(sends)
    for number in reversed(sends):
        if ends_in_violation(_restrict(trace, others | needed - {number})):
            needed.remove(number)
    return _restrict(trace, others | needed)


def _restrict(trace: Trace, numbers: Collection[int]) -> Trace:
    """Restrict a trace to the given steps and the steps that send the messages they receive."""
    network, network_semantics, moments = trace.system.network_semantics.empty(), trace.system.network_semantics, []
    for moment in (trace.moments[number] for number in sorted(_with_senders(trace.moments, numbers))):
        network = network_semantics.send(network, moment.sent)
        moments.append(replace(moment, state=moment.state and moment.state._replace(network=network)))
    return replace(trace, moments=tuple(moments))


def _with_senders(moments: tuple[Moment, ...], numbers: Collection[int]) -> set[int]:
    needed = set(numbers)
    for number in reversed(range(len(moments))):
        envelope = moments[number].step.envelope
        if number in needed and envelope is not None:
            senders = [n for n, moment in enumerate(moments[:number]) if envelope in moment.sent]
            if needed.isdisjoint(senders):
                needed.add(senders[0])
    return needed


def ends_in_violation(trace: Trace) -> bool:
    """Return whether a trace ends in the violation that it records."""
    before, last = (trace.moments[-2].state if trace.length else None), trace.moments[-1]
    expected = ExpectedViolation(trace.system, trace.kind, trace.violated, trace.recovery)
    return last.state is None or expected.occurs(before, last.step, last.state)
