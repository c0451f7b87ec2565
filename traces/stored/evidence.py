"""The heard messages, forged messages and lost writes of a step."""

from __future__ import annotations

from ...checker.semantics import Kind, State, Step, System
from ..display.changes import diff_fields
from ..display.model_values import format_source_path, show
from ..errors import Json
from ..moments import NO_EVIDENCE, Evidence
from .states import encode_envelope, get_process_fields
from .steps import encode_step
from .values import encode_fields


def find_evidence(system: System, before: State | None, step: Step) -> Evidence:
    """Return the heard and forged messages of a step. `before` is None for the first step."""
    if before is None:
        return NO_EVIDENCE
    heard = system.heard_by(before, step)
    received = [step.envelope] if step.envelope and step.kind is Kind.RECEIVE else []
    return Evidence(
        heard, tuple(envelope for envelope in dict.fromkeys([*received, *heard]) if system.is_forged(before, envelope))
    )


def encode_step_in(system: System, before: State | None, step: Step, evidence: Evidence) -> dict[str, Json]:
    """Encode a step with the members that depend on the state before it."""
    encoded = encode_step(system, step)
    for name, envelopes in evidence._asdict().items():
        if envelopes:
            encoded[name] = [encode_envelope(system, envelope) for envelope in envelopes]
    if before is not None and isinstance(crash := encoded.get("crash"), dict):
        crash |= _describe_interruption(system, before, step)
    return encoded


def _describe_interruption(system: System, before: State, step: Step) -> dict[str, Json]:
    """Return the place of the sync point and what is lost there, or nothing if the model has no such point."""
    assert step.crash is not None
    assert step.process is not None
    points = system.sync_points(before, step._replace(crash=None))
    if step.crash.sync > len(points):
        return {}
    point, fields = points[step.crash.sync - 1], get_process_fields(system, step.process)
    described: dict[str, Json] = {}
    # The end of a step has no statement of its own, so it is shown with the sync point that precedes it.
    if place := point.place or points[step.crash.sync - 2].place:
        described = {"at_end": point.place is None, "file": format_source_path(place.file), "line": place.line}
    lost = diff_fields("", encode_fields(fields, point.saved), encode_fields(fields, point.written))
    described["lost"] = [{"field": change.path, "kept": change.old, "written": change.new} for change in lost]
    # As text, because a message that is never sent need not be within the bounds.
    unsent: list[Json] = []
    for number, (to, message) in enumerate(point.recent, 1):
        if number in step.crash.unsent:
            unsent.append(f"{show(system.shape.message_converter.thaw(message))} to {to!r}")
    if unsent:
        described["unsent_messages"] = unsent
    return described
