"""The Informal Trace Format (Apalache ADR-015), which TLA+ and Quint tools read.

A strict profile that all its readers accept: integers are `#bigint`, every name is an identifier that is no keyword of
Python, absent values are variants `Some` and `Nothing`, variants carry records, sets and maps are sorted.
"""

from __future__ import annotations

import json
import keyword
import re
from collections.abc import Container, Iterable
from functools import singledispatch
from typing import Any, assert_never

from ...checker.semantics import Envelope, Kind, State, Step, System
from ...checker.semantics.domains import (
    BoolDomain,
    DictDomain,
    Domain,
    IdentityDomain,
    IntDomain,
    MapDomain,
    NamedDomain,
    OptionalDomain,
    RecordDomain,
    SequenceDomain,
    SetDomain,
    TupleDomain,
    UnionDomain,
)
from ...checker.semantics.timers.timing import declared_only
from ...models.language import Bag, Byzantine, Crash, Fifo, LostDisk, Partition, Ref, RestoredDisk
from ..data import TraceData
from ..display.encoded_values import format_assumed
from ..errors import Json
from ..moments import Evidence
from ..stored.document import pretty_print
from ..stored.files import encode_parameters
from ..stored.states import get_process_fields
from ..stored.steps import get_restart_parameters, get_step_parameters, list_step_methods
from ..stored.values import encode


def export_itf(trace: TraceData) -> str:
    """Export a trace with one variable per shared field, one map per cluster, and the network.

    As in Quint, `mbt::actionTaken` and `mbt::nondetPicks` identify the step that led to each state. A failed last step
    has no state and appears only in the description.
    """
    system = trace.system
    states = [_encode_state(trace, i, m.state) for i, m in enumerate(trace.moments) if m.state is not None]
    if not states:
        blank: dict[str, Json] = {"#meta": {"index": 0}, "mbt::actionTaken": trace.moments[0].step.name}
        states = [blank]
    meta: dict[str, Json] = {
        "format": "ITF",
        "format-description": "https://apalache-mc.org/docs/adr/015adr-trace.html",
        "description": _describe(trace),
        "source": trace.name,
        "parameters": encode_parameters(system),
    }
    variables: list[Json] = [name for name in states[0] if name != "#meta"]
    loop: dict[str, Json] = {} if trace.loop is None else {"loop": trace.loop}
    return pretty_print({"#meta": meta, "vars": variables, "states": states, **loop}) + "\n"


def _describe(trace: TraceData) -> str:
    origin = f" from {format_assumed(trace.assumes)}" if trace.from_anywhere else ""
    if trace.kind == "run":
        return f"a run of {trace.length} steps{origin}"
    return f"{trace.kind}: {trace.violated} after {trace.length} steps{origin}"


def _encode_state(trace: TraceData, number: int, state: State) -> dict[str, Json]:
    system, step = trace.system, trace.moments[number].step
    variables = _encode_fields(system.shape.fields, state.shared)
    for cluster in system.shape.classes:
        ours = [ref for ref in system.refs if ref.cluster == cluster]
        variables[cluster] = _encode_map([repr(ref), _encode_process(system, ref, state)] for ref in ours)
    own = {"network": _encode_network(system, state.network), **_encode_faults(system, state)}
    variables = _rename_clashes(variables, own) | own
    action = f"{step.name}_interrupted" if step.crash else step.name  # A driver must not run the whole step.
    steps = {"mbt::actionTaken": action, "mbt::nondetPicks": _encode_picks(system, step, trace.evidence[number])}
    return {"#meta": {"index": number}, **sanitise_names(variables), **steps}


def _encode_process(system: System, ref: Ref[Any], state: State) -> Json:
    return sanitise_names(_encode_fields(get_process_fields(system, ref), state.processes[system.number(ref)]))


def _encode_fields(fields: Iterable[NamedDomain], values: Iterable[Any]) -> dict[str, Json]:
    return declared_only({f.name: to_itf(f.domain, v) for f, v in zip(fields, values, strict=True)})


@singledispatch
def to_itf(domain: Domain, value: Any) -> Json:
    """Encode a value in ITF. Identities, symbols and enum members become strings."""
    return encode(domain, value) if value is not None else "None"


@to_itf.register
def _(domain: BoolDomain, value: Any) -> Json:
    return bool(value)


@to_itf.register
def _(domain: IntDomain, value: Any) -> Json:
    return _encode_integer(value)


@to_itf.register
def _(domain: OptionalDomain, value: Any) -> Json:
    return _encode_optional(None if value is None else to_itf(domain.item, value))


@to_itf.register
def _(domain: TupleDomain, value: Any) -> Json:
    return {"#tup": [to_itf(d, v) for d, v in zip(domain.items, value, strict=True)]}


@to_itf.register
def _(domain: RecordDomain, value: Any) -> Json:
    names = domain.field_names
    return _encode_record((n, to_itf(d, getattr(value, n))) for n, d in zip(names, domain.items, strict=True))


@to_itf.register
def _(domain: UnionDomain, value: Any) -> Json:
    return _encode_variant(domain.of(value), value)


@to_itf.register
def _(domain: SequenceDomain, value: Any) -> Json:
    return [to_itf(domain.item, v) for v in value]


@to_itf.register
def _(domain: SetDomain, value: Any) -> Json:
    return _encode_set(to_itf(domain.item, v) for v in value)


@to_itf.register
def _(domain: MapDomain, value: Any) -> Json:
    return _encode_map([to_itf(domain.index, k), to_itf(domain.item, value[k])] for k in domain.keys)


@to_itf.register
def _(domain: DictDomain, value: Any) -> Json:
    entries = domain.entries(value).items()
    return _encode_map([to_itf(domain.index, k), to_itf(domain.value, domain.unbox(item))] for k, item in entries)


def _encode_integer(value: int) -> Json:
    return {"#bigint": str(value)}


def _encode_optional(data: Json | None) -> Json:
    return {"tag": "Nothing", "value": {}} if data is None else {"tag": "Some", "value": {"v": data}}


def _encode_record(fields: Iterable[tuple[str, Json]]) -> Json:
    return sanitise_names(dict(fields))


def _encode_set(items: Iterable[Json]) -> Json:
    return {"#set": sorted(items, key=_canonical)}


def _encode_map(pairs: Iterable[list[Json]]) -> Json:
    return {"#map": sorted(pairs, key=_canonical)}


def _canonical(data: Json) -> str:
    return json.dumps(data, sort_keys=True)


def sanitise_names(members: dict[str, Json]) -> dict[str, Json]:
    """Rename members to distinct identifiers that every ITF reader accepts."""
    result: dict[str, Json] = {}
    for name, value in members.items():
        legal = re.sub("[^A-Za-z0-9_]", "_", name)
        if not re.match("[A-Za-z]", legal) or keyword.iskeyword(legal) or legal == "tag":
            legal = f"f_{legal}"
        while legal in result:
            legal += "_"
        result[legal] = value
    return result


def _encode_network(system: System, held: Any) -> Json:
    network, contents = type(system.protocol).network, list(system.network_semantics.contents(held))
    if isinstance(network, Bag):
        return _encode_map(
            [_encode_envelope(system, e), _encode_integer(contents.count(e))] for e in dict.fromkeys(contents)
        )
    if not isinstance(network, Fifo):
        return _encode_set(_encode_envelope(system, e) for e in contents)
    queues: dict[tuple[str, str], list[Json]] = {}
    for e in contents:
        queues.setdefault((repr(e.source), repr(e.target)), []).append(_encode_message(system, e))
    return _encode_map([_encode_record((("src", src), ("dst", dst))), queue] for (src, dst), queue in queues.items())


def _encode_envelope(system: System, envelope: Envelope) -> Json:
    ends = (("src", repr(envelope.source)), ("dst", repr(envelope.target)))
    return _encode_record((*ends, ("message", _encode_message(system, envelope))))


def _encode_message(system: System, envelope: Envelope) -> Json:
    return _encode_variant(system.shape.resolver.record(type(envelope.message)), envelope.message)


def _encode_variant(domain: RecordDomain, value: Any) -> Json:
    kind = domain.cls
    name = kind.__name__ if not keyword.iskeyword(kind.__name__) else f"{kind.__name__}_"
    return {"tag": name, "value": to_itf(domain, value)}


def _encode_faults(system: System, state: State) -> dict[str, Json]:
    variables: dict[str, Json] = {}
    group = SetDomain(IdentityDomain(system.refs))
    for fault, (left, affected) in zip(system.faults, state.faults, strict=True):
        match fault:
            case Byzantine():
                variables["faulty"] = to_itf(group, system.faulty(state))
                continue
            case Crash():
                prefix, name, domain = "crashes", "down", group
            case Partition():
                prefix, name, domain = "partitions", "sides", SetDomain(group)
            case _:
                assert_never(fault)
        disks = {LostDisk.title: "lost_disks", RestoredDisk.title: "backups"}
        prefix = disks.get(fault.title, prefix)
        number = "" if f"{prefix}_left" not in variables else f"_{len(variables)}"
        variables[f"{prefix}_left{number}"] = _encode_integer(left)
        if fault.title not in disks:  # A disk fault leaves no process down.
            variables[f"{name}{number}"] = to_itf(domain, affected)
    return variables


def _encode_picks(system: System, step: Step, evidence: Evidence) -> Json:
    """Encode the nondeterministic choices: process, message, and the parameters of all actions.

    A model that has them adds the arguments of the restart, the interrupted sync point and the heard messages.
    """
    arguments = {name: _encode_optional(None) for name in _list_parameters(system)}
    if step.envelope is None and step.kind is not Kind.CRASH:
        given = zip(get_step_parameters(system, step), step.arguments, strict=True)
        arguments |= {p.name: _encode_optional(to_itf(p.domain, value)) for p, value in given}
    own = {
        "process": _encode_optional(None if step.process is None else repr(step.process)),
        "message": _encode_optional(None if step.envelope is None else _encode_envelope(system, step.envelope)),
    }
    if any(process.restart_parameters for process in system.shape.shapes.values()):
        own["restart"] = _encode_optional(_encode_restart(system, step))
    if system.shape.syncs or system.nodes:
        own["interrupted_at"] = _encode_optional(step.crash and _encode_integer(step.crash.sync))
    if system.shape.hears:
        own["heard"] = _encode_set(_encode_envelope(system, envelope) for envelope in evidence.heard)
    return sanitise_names(own | _rename_clashes(arguments, own))


def _encode_restart(system: System, step: Step) -> Json | None:
    given: tuple[Any, ...] = ()
    if step.crash:
        given = step.crash.arguments
    elif step.kind is Kind.CRASH:
        given = step.arguments
    if step.process is None or not given:
        return None
    return sanitise_names(_encode_fields(get_restart_parameters(system, step.process), given))


def _rename_clashes(members: dict[str, Json], reserved: Container[str]) -> dict[str, Json]:
    """Append underscores to those of the model's names that the format itself uses."""
    result: dict[str, Json] = {}
    for name, value in members.items():
        free = name
        while free in reserved or (free != name and (free in members or free in result)):
            free += "_"
        result[free] = value
    return result


def _list_parameters(system: System) -> list[str]:
    first = [next(r for r in system.refs if r.cluster == c) for c in system.shape.classes]
    every = [*list_step_methods(system, Kind.INITIAL, None), *list_step_methods(system, Kind.ACTION, None)]
    every += [m for ref in first for m in list_step_methods(system, Kind.ACTION, ref)]
    return list(dict.fromkeys(p.name for m in every for p in m.parameters))
