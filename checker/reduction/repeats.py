"""The reason that a counterexample on the unbounded network is none on the protocol's own, and how to avoid it."""

from __future__ import annotations

from ...models.language.errors import place_of
from ...traces import Trace
from ...traces.network_usage import find_repeats
from ..core.results.warning import TaggedWarning, WarningKind


def explain_spurious(trace: Trace) -> str:
    """Name the message that the trace repeats, at its handler, with a guard that would make the repeat harmless."""
    envelopes = [trace.moments[number].step.envelope for number in find_repeats(trace)]
    repeated = [envelope for envelope in envelopes if envelope is not None]
    if not repeated:  # a property reads the network, in which received messages stay
        return "the counterexample on the unbounded network needs a delivery that the network forbids"
    process = trace.system.shape.shapes[repeated[0].target.cluster]
    handler = process.handlers[type(repeated[0].message)]
    names = " and ".join(dict.fromkeys(type(envelope.message).__name__ for envelope in repeated))
    if handler.wants_sender:
        guard = "remember the senders, and add require(sender not in self.senders)"
    else:
        guard = "number the messages, and add require(m.number not in self.numbers)"
    reason = (
        f"{names} must not be repeated, as a counterexample on the unbounded network shows "
        f"(to keep that network, let {handler.name} ignore a repeat: {guard})"
    )
    return TaggedWarning(reason, WarningKind.NETWORK_FALLBACK, reason, place_of(getattr(process.cls, handler.name)))
