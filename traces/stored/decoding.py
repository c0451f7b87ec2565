"""Decoding of a trace file against a model."""

from __future__ import annotations

from dataclasses import replace
from typing import Any

from ...checker.semantics import PropertyFailed, System
from ...checker.semantics.recovery import RecoveryScope
from ...models.language import ModelError, Protocol
from ..errors import TraceError, join_pointer
from ..moments import Moment
from ..replaying.violations import explained
from ..trace import Trace
from .files import Header, Source, encode_parameters, open_recording
from .states import decode_envelopes, decode_state, sort_envelopes
from .steps import decode_step


def read(source: Source, system: Protocol | System) -> Trace:
    """Read a trace of a protocol with the recorded parameters. `quorate.checker.load_trace` supplies those.

    Raises: `TraceError` if the file is invalid or does not fit the protocol; `OSError` if it is unreadable.
    """
    if isinstance(system, type):
        what = f"read needs an instance of {system.__name__}, and got the class"
        raise ModelError("needs-model", what, instead=f"call quorate.checker.load_trace(source, {system.__name__})")
    if isinstance(system, Protocol):
        system = System(system)
    recording = open_recording(source)
    header = recording.header
    try:
        _require_parameters(system, header)
        moments = tuple(_decode_moment(system, step, f"/steps/{i}") for i, step in enumerate(recording.steps))
    except TraceError as error:
        raise error.inside(recording.file) from error
    trace = Trace(system, moments, header.kind, header.violated, recording.why, header.model, header.assumes or ())
    trace = replace(trace, loop=header.loop, recovery=RecoveryScope(header.without), definition=header.definition)
    return _restore_truth_values(trace) if trace.why and trace.kind != "error" else trace


def _restore_truth_values(trace: Trace) -> Trace:
    """Recompute what files do not store of each reason, such as its truth value, unless the reasons have changed."""
    try:
        current = explained(trace).why
    except ModelError, PropertyFailed:  # The model no longer has the property, or it now fails.
        return trace
    if trace.kind == "stuck" and current:  # its first reason states a certainty that needs an analysis of the model
        current = (trace.why[0], *current[1:])
    if [(r.expression, r.bindings) for r in current] != [(r.expression, r.bindings) for r in trace.why]:
        attempt = next((reason.attempt for reason in current if reason.attempt), None)
        return replace(trace, why=(replace(trace.why[0], attempt=attempt), *trace.why[1:])) if attempt else trace
    pairs = zip(trace.why, current, strict=True)
    restored = (replace(new, file=old.file, line=old.line) for old, new in pairs)
    return replace(trace, why=tuple(restored))


def _require_parameters(system: System, header: Header) -> None:
    expected = encode_parameters(system)
    for name, value in header.parameters.items():
        if name not in expected:
            raise TraceError(f"the model has no parameter {name}", at=join_pointer("/parameters", name))
        if value != expected[name]:
            problem = f"the trace has {name}={value}, the model {name}={expected[name]}"
            raise TraceError(problem, at=join_pointer("/parameters", name))


def _decode_moment(system: System, data: dict[str, Any], at: str) -> Moment:
    step = decode_step(system, data, at)
    sent = decode_envelopes(system, data["sent"], join_pointer(at, "sent"))
    state = None if data["state"] is None else decode_state(system, data["state"], join_pointer(at, "state"))
    return Moment(step, sort_envelopes(system, sent), state)
