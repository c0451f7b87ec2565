"""JSON encoding of steps."""

from __future__ import annotations

from typing import Any

from ..models.language import LostDisk, Ref
from ..models.semantics import Envelope, Kind, Step, System
from ..models.semantics.domains import IdentityDomain, NamedDomain, SetDomain
from ..models.semantics.shape import MethodShape
from .errors import Json, TraceError, as_object, join_pointer, make_mismatch_error
from .states import decode_envelope, encode_envelope
from .values import decode, decode_fields, encode_fields

MESSAGE_KINDS = frozenset((Kind.RECEIVE, Kind.DUPLICATE, Kind.LOSE))
"""Step kinds that act on a message in flight."""

FAULT_KINDS = frozenset((Kind.LOSE, Kind.CRASH, Kind.PARTITION, Kind.HEAL))
"""Step kinds that inject or heal a fault."""


def encode_step(system: System, step: Step) -> dict[str, Json]:
    """Encode a step. A handler's arguments are omitted because `message` already holds them."""
    own = () if step.kind in MESSAGE_KINDS else step.arguments
    return {
        "kind": step.kind.value,
        "action": step.name,
        "process": None if step.process is None else repr(step.process),
        "arguments": encode_fields(get_step_parameters(system, step), own),
        "message": None if step.envelope is None else encode_envelope(system, step.envelope),
    }


def decode_step(system: System, data: Json, at: str) -> Step:
    """Decode a step. Raises: `TraceError` if the model has no such step."""
    members = as_object(data, at)
    kind = Kind(members["kind"])
    process = None
    if members["process"] is not None:
        process = decode(IdentityDomain(system.refs), members["process"], join_pointer(at, "process"))
    if kind in MESSAGE_KINDS:
        return _decode_message_step(system, kind, members, at)
    if members["message"] is not None:
        raise make_mismatch_error(
            join_pointer(at, "message"), f"null, because a step of kind {kind.value} has no message", "a message"
        )
    step = Step(kind, str(members["action"]), process)
    _require_known(system, step, at)
    arguments = decode_fields(get_step_parameters(system, step), members["arguments"], join_pointer(at, "arguments"))
    return step._replace(arguments=arguments)


def _decode_message_step(system: System, kind: Kind, found: dict[str, Json], at: str) -> Step:
    envelope = decode_envelope(system, found["message"], join_pointer(at, "message"))
    step = make_message_step(system, kind, envelope)
    for member, expected in (("action", step.name), ("process", step.process and repr(step.process))):
        if found[member] != expected:
            raise make_mismatch_error(join_pointer(at, member), f"{expected}, to match the message", found[member])
    return step


def make_message_step(system: System, kind: Kind, envelope: Envelope) -> Step:
    """Build the step that delivers, duplicates or loses a message."""
    if kind is Kind.LOSE:
        return Step(kind, "lose", None, (), envelope)
    handler = system.shape.shapes[envelope.target.cluster].handlers[type(envelope.message)]
    arguments = (envelope.message, envelope.source) if handler.wants_sender else (envelope.message,)
    return Step(kind, handler.name, envelope.target, arguments, envelope)


def _require_known(system: System, step: Step, at: str) -> None:
    if step.kind in FAULT_KINDS or step.kind is Kind.ASSUMED:
        known: list[str] = [step.kind.value] + [LostDisk.title] * (step.kind is Kind.CRASH)
    else:
        known = [m.name for m in list_step_methods(system, step.kind, step.process)] or ["initial"] * (
            step.kind is Kind.INITIAL
        )
    if step.name not in known:
        raise make_mismatch_error(join_pointer(at, "action"), f"one of {', '.join(known) or 'no actions'}", step.name)
    if (step.kind is Kind.CRASH) != (step.process is not None) and step.kind is not Kind.ACTION:
        raise TraceError(f"a step of kind {step.kind.value} belongs to another process", at=join_pointer(at, "process"))


def list_step_methods(system: System, kind: Kind, process: Ref[Any] | None) -> tuple[MethodShape, ...]:
    """Return the methods for a step kind: initialisers, protocol actions or process actions."""
    if kind is Kind.INITIAL:
        return system.shape.initials
    if kind is Kind.ASSUMED:
        return ()
    return system.shape.actions if process is None else system.shape.shapes[process.cluster].actions


def get_step_parameters(system: System, step: Step) -> tuple[NamedDomain, ...]:
    """Return a step's parameters with their domains."""
    if step.kind is Kind.PARTITION:
        return (NamedDomain("side", SetDomain(IdentityDomain(system.refs))),)
    if step.kind in MESSAGE_KINDS or step.kind in FAULT_KINDS:
        return ()
    known = {m.name: m.parameters for m in list_step_methods(system, step.kind, step.process)}
    return known.get(step.name, ())
