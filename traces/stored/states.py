"""JSON encoding of states: shared fields, processes, network and faults."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Mapping
from typing import Any, assert_never

from ...checker.semantics import Envelope, State, System
from ...checker.semantics.domains import IdentityDomain, IntDomain, NamedDomain, RecordDomain, SetDomain
from ...checker.semantics.network import NetworkFull, StandIn
from ...checker.semantics.opaque import OpaqueDomain
from ...checker.semantics.timers.running import running_timers
from ...checker.semantics.timers.timing import declared_only
from ...models.language import Bag, Byzantine, Crash, Fifo, MessageSet, Partition, Ref
from ...models.language.external import Opaque, Packet
from ...models.language.faults import Fault
from ..errors import Json, TraceError, as_array, as_object, join_pointer, make_mismatch_error
from .registers import with_recorded_history
from .values import decode, decode_fields, encode, encode_fields, require_names

NETWORK_NAMES = {MessageSet: "set", StandIn: "set", Bag: "bag", Fifo: "fifo"}


def cluster_of(process: str | None) -> str:
    """Return `servers` for `servers[0]`, and an empty string for the protocol."""
    return (process or "").partition("[")[0]


def fields_by_owner(state: Mapping[str, Any]) -> dict[str, Any]:
    """Return the fields of an encoded state by their process, or by "" for the protocol."""
    return {"": state["shared"], **state["processes"]}


def encode_state(system: System, state: State) -> dict[str, Json]:
    """Encode a state as canonical JSON."""
    stored = zip(system.refs, state.processes, strict=True)
    processes: dict[str, Any] = {
        repr(ref): encode_fields(get_process_fields(system, ref), values) for ref, values in stored
    }
    for timer in running_timers(system, state):
        fields, text = processes[repr(timer.process)], f"Timer({timer.duration})"
        if timer.peer is None:
            fields[timer.field.name] = text
        else:
            fields[timer.field.name][repr(timer.peer)] = text
    return {
        "shared": encode_fields(system.shape.fields, state.shared),
        "processes": processes,
        "network": _encode_network(system, state.network),
        "faults": [_encode_fault(system, *pair) for pair in zip(system.faults, state.faults, strict=True)],
        "ever_sent": [encode_envelope(system, e) for e in sorted(state.sent, key=system.key)],
    }


def decode_state(system: System, data: Json, at: str) -> State:
    """Decode a state. Raises: `TraceError`."""
    members = as_object(with_recorded_history(type(system.protocol), data), at)
    require_names(("shared", "processes", "network", "faults", "ever_sent"), members, at)
    sent = decode_envelopes(system, members["ever_sent"], join_pointer(at, "ever_sent"))
    return State(
        decode_fields(system.shape.fields, members["shared"], join_pointer(at, "shared")),
        _decode_processes(system, members["processes"], join_pointer(at, "processes")),
        _decode_network(system, members["network"], join_pointer(at, "network")),
        _decode_faults(system, members["faults"], join_pointer(at, "faults")),
        frozenset(sent),
    )


def get_process_fields(system: System, ref: Ref[Any]) -> tuple[NamedDomain, ...]:
    """Return a process's fields with their domains."""
    return system.shape.shapes[ref.cluster].fields


def _decode_processes(system: System, data: Json, at: str) -> tuple[tuple[Any, ...], ...]:
    members = as_object(data, at)
    require_names(map(repr, system.refs), members, at)
    return tuple(_decode_process(system, r, members[repr(r)], join_pointer(at, repr(r))) for r in system.refs)


def _decode_process(system: System, ref: Ref[Any], data: Json, at: str) -> tuple[Any, ...]:
    members = dict(as_object(data, at))
    if system.shape.timing:
        for field in system.shape.timing.of(ref.cluster):
            if field.name in members:
                members[field.name] = _as_stored_timers(members[field.name], field.slot)
    return decode_fields(get_process_fields(system, ref), members, at, system.shape.classes[ref.cluster])


def _as_stored_timers(data: Json, slot: int) -> Json:
    """Replace a timer's text, or those in a map, by the record that a state has. A ghost field has the duration."""
    if isinstance(data, dict):
        return {peer: _as_stored_timers(entry, slot) for peer, entry in data.items()}
    return {"slot": slot} if isinstance(data, str) else data


def encode_envelope(system: System, envelope: Envelope) -> dict[str, Any]:
    """Encode a message with its sender and receiver."""
    kind = type(envelope.message)
    name, fields = kind.__name__, encode(system.shape.resolver.record(kind), envelope.message)
    if kind is Packet:
        name, fields = _unwrap_packet(envelope.message.body)
    return {"src": repr(envelope.source), "dst": repr(envelope.target), "type": name, "fields": fields}


def _unwrap_packet(text: Opaque) -> tuple[str, Json]:
    """Show a body like a message of a model, if it has a `type` and plain names."""
    body = text.load()
    name = body.get("type") if isinstance(body, dict) else None
    if isinstance(name, str) and name not in ("", Packet.__name__) and all(map(str.isprintable, (name, *body))):
        return name, {member: value for member, value in body.items() if member != "type"}
    return Packet.__name__, {"body": body}


def _decode_packet(members: dict[str, Json], at: str) -> Packet:
    fields = as_object(members["fields"], at)
    if members["type"] == Packet.__name__:
        require_names(("body",), fields, at)
    body = fields["body"] if members["type"] == Packet.__name__ else {**fields, "type": members["type"]}
    return Packet(decode(OpaqueDomain(), body, at))


def decode_envelope(system: System, data: Json, at: str) -> Envelope:
    """Decode a message. Raises: `TraceError` if it is invalid or its receiver cannot be sent it."""
    members = as_object(data, at)
    require_names(("src", "dst", "type", "fields"), members, at)
    source, target = (
        decode(IdentityDomain(system.refs), members[end], join_pointer(at, end)) for end in ("src", "dst")
    )
    if system.nodes:
        return Envelope(source, target, _decode_packet(members, join_pointer(at, "fields")))
    domain = _find_message_domain(system, target, members["type"], join_pointer(at, "type"))
    return Envelope(source, target, decode(domain, members["fields"], join_pointer(at, "fields")))


def _find_message_domain(system: System, target: Ref[Any], name: Json, at: str) -> RecordDomain:
    known = {cls.__name__: domain for cls, domain in system.shape.shapes[target.cluster].accepts.items()}
    if isinstance(name, str) and name in known:
        return known[name]
    raise make_mismatch_error(at, f"a message that {target!r} receives ({', '.join(known) or 'none'})", name)


def encode_sent(system: System, sent: Iterable[Envelope]) -> list[Json]:
    """Encode a step's sent messages in canonical order."""
    return [encode_envelope(system, e) for e in sort_envelopes(system, sent)]


def sort_envelopes(system: System, sent: Iterable[Envelope]) -> tuple[Envelope, ...]:
    """Sort messages stably by sender and receiver, since a broadcast has no inherent order."""
    return tuple(sorted(sent, key=lambda e: (system.number(e.source), system.number(e.target))))


def decode_envelopes(system: System, data: Json, at: str) -> tuple[Envelope, ...]:
    """Decode an array of messages. Raises: `TraceError`."""
    return tuple(decode_envelope(system, e, join_pointer(at, i)) for i, e in enumerate(as_array(data, at)))


def _encode_network(system: System, held: Any) -> dict[str, Json]:
    network = type(system.protocol).network
    budget = {"duplicates_left": held[0]} if isinstance(network, Bag) else {}
    messages = [encode_envelope(system, e) for e in system.network_semantics.contents(held)]
    return {"kind": NETWORK_NAMES[type(network)], **budget, "messages": messages}


def _decode_network(system: System, data: Json, at: str) -> Any:
    network = type(system.protocol).network
    members = as_object(data, at)
    budget = ("duplicates_left",) if isinstance(network, Bag) else ()
    require_names(("kind", *budget, "messages"), members, at)
    if members["kind"] != NETWORK_NAMES[type(network)]:
        raise make_mismatch_error(join_pointer(at, "kind"), f'"{NETWORK_NAMES[type(network)]}"', members["kind"])
    held = _fill_network(system, decode_envelopes(system, members["messages"], join_pointer(at, "messages")), at)
    if not isinstance(network, Bag):
        return held
    limit = IntDomain(0, held[0], None)
    return (decode(limit, members["duplicates_left"], join_pointer(at, "duplicates_left")), held[1])


def _fill_network(system: System, envelopes: tuple[Envelope, ...], at: str) -> Any:
    try:
        held = system.network_semantics.send(system.network_semantics.empty(), envelopes)
    except NetworkFull as full:
        raise TraceError(f"more messages than {full.bound} allows", at=at) from full
    if Counter(system.network_semantics.contents(held)) != Counter(envelopes):
        raise TraceError("more copies of a message than this network keeps", at=at)
    return held


def _group(system: System) -> SetDomain:
    return SetDomain(IdentityDomain(system.refs))


def _encode_fault(system: System, fault: Fault, fault_state: Any) -> dict[str, Json]:
    field = _get_affected_field(system, fault)
    return {"kind": fault.title, "left": fault_state[0], field.name: encode(field.domain, fault_state[1])}


def _get_affected_field(system: System, fault: Fault) -> NamedDomain:
    match fault:
        case Crash():
            return NamedDomain("down", _group(system))
        case Byzantine():
            return NamedDomain("faulty", _group(system))
        case Partition():
            return NamedDomain("sides", SetDomain(_group(system)))
        case _:
            assert_never(fault)


def _decode_faults(system: System, data: Json, at: str) -> tuple[Any, ...]:
    items, faults = as_array(data, at), system.faults
    if len(items) != len(faults):
        raise make_mismatch_error(at, f"{len(faults)} elements, one for each fault of the model", data)
    fresh = [b.fresh()[0] for b in system.fault_semantics]
    parts = enumerate(zip(faults, fresh, items, strict=True))
    return tuple(_decode_fault(system, fault, limit, d, join_pointer(at, i)) for i, (fault, limit, d) in parts)


def _decode_fault(system: System, fault: Fault, limit: int, data: Json, at: str) -> Any:
    kind, field = fault.title, _get_affected_field(system, fault)
    members = as_object(data, at)
    if members.get("kind") != kind:
        raise make_mismatch_error(join_pointer(at, "kind"), f'"{kind}"', members.get("kind"))
    rest = {name: value for name, value in members.items() if name != "kind"}
    left, affected = decode_fields((NamedDomain("left", IntDomain(0, limit, None)), field), rest, at)
    if not _is_valid_fault_state(system, fault, affected):
        raise make_mismatch_error(
            join_pointer(at, field.name), "a value that this fault can produce", members[field.name]
        )
    return left, affected


def _is_valid_fault_state(system: System, fault: Fault, affected: frozenset[Any]) -> bool:
    """Check that the fault can leave these processes down or faulty, or that they are a split of all in two."""
    if isinstance(fault, Byzantine):
        at_most = system.shape.resolver.count(fault.at_most)[0]
        return len(affected) <= at_most and affected <= frozenset(system.shape.members(fault.of))
    if isinstance(fault, Crash):
        return affected <= frozenset(system.shape.members(fault.of) if fault.stays_down else ())
    if isinstance(fault, Partition):
        processes = frozenset(system.refs)
        return not affected or all(affected == {side, processes - side} and side for side in affected)
    assert_never(fault)


def without_generated(state: dict[str, Any]) -> dict[str, Any]:
    """Return an encoded state with only the fields that the model declares."""
    processes = {name: declared_only(fields) for name, fields in state["processes"].items()}
    return state | {"shared": declared_only(state["shared"]), "processes": processes}
