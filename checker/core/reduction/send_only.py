"""Send-only steps: take them eagerly during a search, and remove the unnecessary ones from its traces."""

from __future__ import annotations

from collections.abc import Collection
from dataclasses import replace
from itertools import pairwise

from ....traces import Moment, Trace
from ....traces.replaying.violations import ExpectedViolation
from ...semantics import Kind, Outcome, State, Step, System
from .dead_messages import is_eager


def saturating_steps(system: System, state: State) -> list[Moment]:
    """Return a sequence of send-only steps after which no new message can be sent."""
    moments: list[Moment] = []
    before = None
    while state != before:
        before = state
        for step, outcome in system.attempts(before):
            if isinstance(outcome, Outcome) and is_eager(system, before, step, outcome):
                after = state._replace(network=system.network_semantics.send(state.network, outcome.sent))
                if after != state:
                    moments.append(Moment(step, outcome.sent, after))
                state = after
    return moments


def saturate_network(system: System, state: State) -> State:
    """Return the state after taking all send-only steps."""
    return next((moment.state for moment in reversed(saturating_steps(system, state)) if moment.state), state)


def send_only_steps(trace: Trace) -> list[int]:
    """Return the indices of the steps of a trace that a search takes eagerly."""
    numbers = []
    for number, (before, moment) in enumerate(pairwise(trace.moments), 1):
        if not (before.state and moment.state):
            continue
        if is_eager(trace.system, before.state, moment.step, Outcome(moment.state, moment.sent)):
            numbers.append(number)
    return numbers


def without_idle_sends(trace: Trace) -> Trace:
    """Remove unnecessary send-only steps from a trace on a `MessageSet`.

    A step is necessary if a later step receives or hears its message, or if the violation depends on that message.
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
    for moment in (trace.moments[number] for number in sorted(_with_senders(trace, numbers))):
        if moment.step.envelope is not None:
            network = network_semantics.received(network, moment.step.envelope)
        network = network_semantics.send(network, moment.sent)
        moments.append(replace(moment, state=moment.state and moment.state._replace(network=network)))
    return replace(trace, moments=tuple(moments))


def _with_senders(trace: Trace, numbers: Collection[int]) -> set[int]:
    needed, moments = set(numbers), trace.moments
    for number in reversed(range(1, len(moments))):
        before, step = moments[number - 1].state, moments[number].step
        if number not in needed or before is None:
            continue
        # A guard should make do with what the steps that stay anyway have sent.
        kept = {envelope for n in needed if n < number for envelope in moments[n].sent}
        fewer = before._replace(network=tuple(in_flight for in_flight in before.network if in_flight in kept))
        used = [step.envelope]
        if not _passes_guards(trace.system, fewer, step):
            used += trace.system.heard_by(before, step)
        for envelope in used:
            senders = [n for n, moment in enumerate(moments[:number]) if envelope in moment.sent]
            if senders and needed.isdisjoint(senders):  # A forged message has none.
                needed.add(senders[0])
    return needed


def _passes_guards(system: System, state: State, step: Step) -> bool:
    if not system.shape.hears or step.process is None or step.kind not in (Kind.ACTION, Kind.RECEIVE):
        return True
    number, inbox = system.number(step.process), system.inbox(state, step.process)
    return system.moves.execute(step._replace(crash=None), number, state.processes[number], inbox=inbox) is not None


def ends_in_violation(trace: Trace) -> bool:
    """Return whether a trace ends in the violation that it records."""
    before, last = (trace.moments[-2].state if trace.length else None), trace.moments[-1]
    expected = ExpectedViolation(trace.system, trace.kind, trace.violated, trace.recovery)
    return last.state is None or expected.occurs(before, last.step, last.state)
