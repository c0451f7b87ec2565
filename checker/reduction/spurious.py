"""The reason that a counterexample on the unbounded network is none on the protocol's own, and what rules it out."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable

from ...models.language import Bag, Fifo, MessageSet, Place, Protocol
from ...models.language.diagnostics import Code, Diagnostic
from ...models.language.errors import place_of
from ...models.language.faults import forging_faults
from ...traces import Trace
from ...traces.replaying.network_usage import find_repeats
from ..core.reduction.consumption import Consumption
from ..semantics import Envelope, System
from .network_reads import NetworkReads

_EVIDENCE = "as a counterexample on the unbounded network shows"


def explain_spurious(trace: Trace, protocol: Protocol) -> str:
    """Name the message that the trace repeats or takes out of order, at its handler."""
    repeated = _list_repeated(trace)
    if isinstance(type(protocol).network, Fifo) and (overtaking := _find_overtaking(trace)):
        earlier, later = (type(envelope.message).__name__ for envelope in overtaking)
        rule = f"{later} must keep its order" if earlier == later else f"{later} must not overtake {earlier}"
        return _at_handler(f"{rule}, {_EVIDENCE}", trace, overtaking[1])
    if not repeated:  # a property reads the network, in which received messages stay, or a step disconnects
        return "the counterexample on the unbounded network needs a delivery that the network forbids"
    reason = f"{' and '.join(_names(repeated))} must not be repeated, {_EVIDENCE}"
    # On a `Fifo`, the next counterexample may well need another order.
    if isinstance(type(protocol).network, Bag):
        reason += f" (to keep that network, {_advise(trace, repeated[0])})"
    return _at_handler(reason, trace, repeated[0])


def _advise(trace: Trace, repeated: Envelope) -> str:
    handler = trace.system.shape.shapes[repeated.target.cluster].handlers[type(repeated.message)]
    if handler.wants_sender:
        guard = "remember the senders, and add require(sender not in self.senders)"
    else:
        guard = "number the messages, and add require(m.number not in self.numbers)"
    return f"let {handler.name} ignore a repeat: {guard}"


def _at_handler(reason: str, trace: Trace, envelope: Envelope) -> str:
    return Diagnostic(reason, Code.NETWORK_FALLBACK, reason, _locate_handler(trace.system, envelope))


def _locate_handler(system: System, envelope: Envelope) -> Place | None:
    process = system.shape.shapes[envelope.target.cluster]
    return place_of(getattr(process.cls, process.handlers[type(envelope.message)].name))


def _names(envelopes: Iterable[Envelope | None]) -> list[str]:
    return list(dict.fromkeys(type(envelope.message).__name__ for envelope in envelopes if envelope is not None))


def _list_repeated(trace: Trace) -> list[Envelope]:
    envelopes = (trace.moments[number].step.envelope for number in find_repeats(trace))
    return [envelope for envelope in envelopes if envelope is not None]


def _find_overtaking(trace: Trace) -> tuple[Envelope, Envelope] | None:
    """Return the first message that a later one of its queue passes, and that one."""
    queues = defaultdict[object, list[Envelope]](list)
    for moment in trace.moments:
        envelope = moment.step.envelope
        if envelope is not None and envelope in (queue := queues[envelope.source, envelope.target]):
            if queue[0] != envelope:
                return queue[0], envelope
            del queue[0]
        for sent in moment.sent:
            queues[sent.source, sent.target].append(sent)
    return None


def propose_consumption(trace: Trace, protocol: Protocol, reads: NetworkReads) -> Consumption | None:
    """Return the second level of the unbounded network, if it rules out a spurious trace of the first."""
    classes = consumable_classes(protocol, reads)
    needed = classes.intersection(_names(_list_repeated(trace)))
    if not needed:  # a property may have counted a received message as in flight
        received = _names(moment.step.envelope for moment in trace.moments)
        needed = classes.intersection(received, (cls.__name__ for cls in reads.classes))
    return Consumption(classes, needed, explain_spurious(trace, protocol)) if needed else None


def consumable_classes(protocol: Protocol, reads: NetworkReads) -> frozenset[str]:
    """Return the names of the message classes that an unbounded network may remove when it delivers them."""
    network, system = type(protocol).network, System(protocol)
    if isinstance(network, MessageSet) or (isinstance(network, Bag) and network.duplicates != 0):
        return frozenset()
    if forging_faults(system.faults):  # A forged message is never used up.
        return frozenset()
    handlers = [item for process in system.shape.shapes.values() for item in process.handlers.items()]
    # A set of messages is also the record of those that were sent.
    staying = {*(cls for cls, handler in handlers if handler.keeps), *reads.recorded}
    return frozenset(cls.__name__ for cls, _ in handlers).difference(cls.__name__ for cls in staying)
