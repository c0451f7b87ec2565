"""JSON encoding of steps."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ...checker.semantics import Envelope, Kind, Step, System
from ...checker.semantics.domains import IdentityDomain, NamedDomain, SetDomain
from ...checker.semantics.shape import MethodShape
from ...checker.semantics.steps import Interruption
from ...models.language import Byzantine, Crash, LostDisk, Ref, RestoredDisk
from ..errors import Json, TraceError, as_object, join_pointer, make_mismatch_error
from .states import cluster_of, decode_envelope, encode_envelope
from .values import decode, decode_fields, encode, encode_fields

RecordedStep = dict[str, Any]
"""A step as it is in a trace file."""

MESSAGE_KINDS = frozenset((Kind.RECEIVE, Kind.DUPLICATE, Kind.LOSE))
"""Step kinds that act on a message in flight."""

FAULT_KINDS = frozenset((Kind.LOSE, Kind.CRASH, Kind.PARTITION, Kind.HEAL, Kind.BACKUP))
"""Step kinds that prepare, inject or heal a fault."""


def is_fault(step: Mapping[str, Any]) -> bool:
    """Return whether an encoded step is a fault, or is cut short by one."""
    return Kind(step["kind"]) in FAULT_KINDS or "crash" in step


def list_messages(step: Mapping[str, Any]) -> list[Any]:
    """Return the messages that an encoded step receives and sends."""
    return [step["message"], *step["sent"]] if step["message"] else step["sent"]


def identify_faults(step: Mapping[str, Any]) -> list[Any]:
    """Return the faulty processes and the interruption that an encoded step chooses. Most steps choose neither."""
    parts = "sync", "stays_down", "arguments", "unsent"
    crash = [[step["crash"][part] for part in parts if part in step["crash"]]] if "crash" in step else []
    return [step["faulty"], *crash] if step.get("faulty") else crash


def encode_step(system: System, step: Step) -> dict[str, Json]:
    """Encode a step. A handler's arguments are omitted because `message` already holds them."""
    own = () if step.kind in MESSAGE_KINDS else step.arguments
    return {
        "kind": step.kind.value,
        "action": step.name,
        "process": None if step.process is None else repr(step.process),
        "arguments": encode_fields(get_step_parameters(system, step), own),
        "message": None if step.envelope is None else encode_envelope(system, step.envelope),
        **(encode_faulty(system, step.faulty) if step.kind is Kind.INITIAL else {}),
        **({"crash": _encode_interruption(system, step.process, step.crash)} if step.crash and step.process else {}),
    }


def encode_faulty(system: System, faulty: frozenset[Ref[Any]]) -> dict[str, Json]:
    """Encode the member `faulty` of a first step, which a model without a Byzantine fault does not have."""
    is_byzantine = any(isinstance(fault, Byzantine) for fault in system.faults)
    return {"faulty": encode(SetDomain(IdentityDomain(system.refs)), faulty)} if is_byzantine else {}


def _encode_interruption(system: System, process: Ref[Any], crash: Interruption) -> Json:
    fault = system.faults[crash.fault]
    assert isinstance(fault, Crash)
    arguments = encode_fields(get_restart_parameters(system, process, fault.stays_down), crash.arguments)
    encoded: dict[str, Json] = {"sync": crash.sync, "fault": crash.fault, "stays_down": fault.stays_down}
    encoded["arguments"] = arguments
    if crash.unsent:
        encoded["unsent"] = list(crash.unsent)
    return encoded


def decode_step(system: System, data: Json, at: str) -> Step:
    """Decode a step. Raises: `TraceError` if the model has no such step."""
    members = as_object(data, at)
    step = _decode_whole_step(system, members, at)
    if step.kind is Kind.INITIAL and "faulty" in members:
        return step._replace(
            faulty=decode(SetDomain(IdentityDomain(system.refs)), members["faulty"], join_pointer(at, "faulty"))
        )
    if step.process is not None and "crash" in members:
        return step._replace(crash=_decode_interruption(system, step.process, members["crash"], f"{at}/crash"))
    return step


def _decode_interruption(system: System, process: Ref[Any], data: Any, at: str) -> Interruption:
    fault = dict(enumerate(system.faults)).get(data["fault"])
    if not (isinstance(fault, Crash) and fault.title == Crash.title and fault.stays_down == data["stays_down"]):
        raise make_mismatch_error(join_pointer(at, "fault"), "the position of such a crash in faults", data["fault"])
    parameters = get_restart_parameters(system, process, fault.stays_down)
    arguments = decode_fields(parameters, data["arguments"], join_pointer(at, "arguments"))
    return Interruption(int(data["sync"]), int(data["fault"]), arguments, tuple(map(int, data.get("unsent", ()))))


def _decode_whole_step(system: System, members: dict[str, Json], at: str) -> Step:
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
    parameters = get_expected_parameters(system, step, bool(members["arguments"]))
    return step._replace(arguments=decode_fields(parameters, members["arguments"], join_pointer(at, "arguments")))


def _decode_message_step(system: System, kind: Kind, found: dict[str, Json], at: str) -> Step:
    envelope = decode_envelope(system, found["message"], join_pointer(at, "message"))
    step = make_message_step(system, kind, envelope)
    if not step.name:
        raise make_mismatch_error(f"{at}/message/type", "a message that has a handler", type(envelope.message).__name__)
    for member, expected in (("action", step.name), ("process", step.process and repr(step.process))):
        if found[member] != expected:
            raise make_mismatch_error(join_pointer(at, member), f"{expected}, to match the message", found[member])
    return step


def make_message_step(system: System, kind: Kind, envelope: Envelope) -> Step:
    """Build the step that delivers, duplicates or loses a message. It has no name if there is no handler."""
    if kind is Kind.LOSE:
        return Step(kind, "lose", None, (), envelope)
    return system.moves.delivery_step(system.number(envelope.target), envelope)._replace(kind=kind)


def _require_known(system: System, step: Step, at: str) -> None:
    if step.kind in FAULT_KINDS or step.kind is Kind.ASSUMED:
        known: list[str] = [step.kind.value]
        if step.kind is Kind.CRASH:
            known += [LostDisk.title, RestoredDisk.title]
    else:
        known = [method.name for method in list_step_methods(system, step.kind, step.process)]
        if not known and step.kind is Kind.INITIAL:
            known = ["initial"]
    if step.name not in known:
        raise make_mismatch_error(join_pointer(at, "action"), f"one of {', '.join(known) or 'no actions'}", step.name)
    if (step.kind in (Kind.CRASH, Kind.BACKUP)) != (step.process is not None) and step.kind is not Kind.ACTION:
        raise TraceError(f"a step of kind {step.kind.value} belongs to another process", at=join_pointer(at, "process"))


def list_step_methods(system: System, kind: Kind, process: Ref[Any] | None) -> tuple[MethodShape, ...]:
    """Return the methods for a step kind: initialisers, protocol actions or process actions."""
    if kind is Kind.INITIAL:
        return system.shape.initials
    if kind is Kind.ASSUMED:
        return ()
    if process is None and system.nodes:
        return system.nodes.built_in_steps
    return system.shape.actions if process is None else system.shape.shapes[process.cluster].actions


def get_step_parameters(system: System, step: Step) -> tuple[NamedDomain, ...]:
    """Return a step's parameters with their domains."""
    if step.kind is Kind.PARTITION:
        return (NamedDomain("side", SetDomain(IdentityDomain(system.refs))),)
    if step.kind is Kind.CRASH and step.process is not None:
        return get_restart_parameters(system, step.process, stays_down=not step.arguments)
    if step.kind in MESSAGE_KINDS or step.kind in FAULT_KINDS:
        return ()
    known = {m.name: m.parameters for m in list_step_methods(system, step.kind, step.process)}
    return known.get(step.name, ())


def get_expected_parameters(system: System, step: Step, has_arguments: bool) -> tuple[NamedDomain, ...]:
    """Return the parameters of a step whose arguments are yet to be decoded. A crash without any may be for good."""
    if step.kind is not Kind.CRASH or step.process is None:
        return get_step_parameters(system, step)
    crashes = [fault for fault in system.faults if isinstance(fault, Crash) and fault.title == step.name]
    may_stay_down = any(crash.stays_down and step.process in system.shape.members(crash.of) for crash in crashes)
    return get_restart_parameters(system, step.process, may_stay_down and not has_arguments)


def get_restart_parameters(system: System, process: Ref[Any], stays_down: bool = False) -> tuple[NamedDomain, ...]:
    """Return the parameters of the restart method, which does not run in a process that `stays_down`."""
    return () if stays_down else system.shape.shapes[process.cluster].restart_parameters


def title_of(recorded: Mapping[str, Any]) -> str:
    """Return the title of a recorded action or handler, such as `servers.timeout`."""
    return f"{cluster_of(recorded['process'])}.{recorded['action']}".removeprefix(".")
