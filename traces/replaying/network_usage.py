"""The network capacity and duplication that a trace requires."""

from __future__ import annotations

from collections import Counter

from ...checker.semantics import Envelope, Kind
from ...models.language import Bag, Fifo
from ..display.model_values import pluralise
from ..explanation.message_flow import track_messages
from ..trace import Trace


def peak_in_flight(trace: Trace) -> int:
    """Return the most messages that a state of the trace has in flight."""
    states = [moment.state for moment in trace.moments if moment.state is not None]
    return max((len(list(trace.system.network_semantics.contents(state.network))) for state in states), default=0)


def needed_capacity(trace: Trace) -> int:
    """Return the least capacity that allows a trace: that of its longest queue, or else its `peak_in_flight`."""
    if not isinstance(type(trace.system.protocol).network, Fifo):
        return peak_in_flight(trace)
    states = [moment.state for moment in trace.moments if moment.state is not None]
    return max((len(queue) for state in states for queue in state.network), default=0)


def needs(trace: Trace) -> str:
    """Describe a trace's peak network use: `5 messages in flight, 1 delivered twice`.

    Return "" if the network is not a `Bag` or the trace has no messages.
    """
    peak = peak_in_flight(trace)
    if not peak or not isinstance(type(trace.system.protocol).network, Bag):
        return ""
    repeats = (f"{count} delivered {how_often}" for count, how_often in _count_repeats(trace))
    return ", ".join([f"{pluralise(peak, 'message')} in flight", *repeats])


def describe_repeats(trace: Trace) -> str:
    """Describe only the duplicates of a `Bag`, which are easy to overlook in the steps: `1 message delivered twice`."""
    if not isinstance(type(trace.system.protocol).network, Bag):
        return ""
    return ", ".join(
        f"{pluralise(count, 'message')} delivered {how_often}" for count, how_often in _count_repeats(trace)
    )


def _count_repeats(trace: Trace) -> list[tuple[int, str]]:
    times = Counter(len(flight.received) for flight in track_messages(trace) if not flight.forged)
    return [(times[n], "twice" if n == 2 else f"{n} times") for n in sorted(times) if n > 1]


def find_repeats(trace: Trace) -> list[int]:
    """Return the numbers of the steps that receive a message more often than it was sent, and would consume it."""
    shape, faulty = trace.system.shape, trace.moments[0].step.faulty
    in_flight, repeats = Counter[Envelope](), []
    for number, moment in enumerate(trace.moments):
        envelope = moment.step.envelope
        if envelope is not None and moment.step.kind is Kind.RECEIVE and envelope.source not in faulty:
            handler = shape.shapes[envelope.target.cluster].handlers.get(type(envelope.message))
            if handler is not None and not handler.keeps:
                if in_flight[envelope]:
                    in_flight[envelope] -= 1
                else:
                    repeats.append(number)
        in_flight.update(moment.sent)
    return repeats
