"""Encode states and steps by name, so that they can be compared across two versions of a protocol."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Mapping
from dataclasses import fields, is_dataclass
from enum import Enum
from typing import Any

from ....models.language import Crash, Fifo, Map, Symbol
from ....models.semantics import Envelope, State, Step, System
from ....models.semantics.domains import NamedDomain
from ....models.semantics.timers.running import running_timers
from ....models.semantics.timers.timing import declared_only
from ....traces.steps import MESSAGE_KINDS

FieldNames = Mapping[str, frozenset[str]]
"""Field names by owner: the protocol (""), a cluster, a record or message class, `faults` or `network`."""


def fields_of(system: System) -> FieldNames:
    """Return the fields of a version's states and messages."""
    shape, protocol = system.shape, type(system.protocol)
    owners = {"": shape.fields, **{cluster: process.fields for cluster, process in shape.shapes.items()}}
    stored = {owner: frozenset(named.name for named in declared) for owner, declared in owners.items()}
    records = {record.cls.__name__: frozenset(record.field_names) for record in shape.resolver.records}
    faults, network = frozenset(f.title for f in protocol.faults), frozenset([type(protocol.network).__name__])
    return {**stored, **records, "faults": faults, "network": network}


def in_both(base: FieldNames, candidate: FieldNames) -> FieldNames:
    """Return the common fields of the owners that both versions have."""
    return {owner: names & candidate[owner] for owner, names in base.items() if owner in candidate}


def only_in(version: FieldNames, other: FieldNames) -> tuple[str, ...]:
    """Return the qualified names of the fields that `version` has and `other` lacks."""
    extra = ((owner, name) for owner, names in version.items() for name in names - other.get(owner, frozenset()))
    return tuple(sorted(f"{owner}.{name}".removeprefix(".") for owner, name in extra))


class Encoder:
    """Encoder of one version's states and steps, projected onto the fields that both versions have."""

    def __init__(self, system: System, other: System) -> None:
        self._system = system
        self._common = in_both(fields_of(system), fields_of(other))
        self._in_order = Fifo.__name__ in self._common["network"]
        self._stays_down = [isinstance(fault, Crash) and fault.stays_down for fault in system.faults]
        self._field_cache: dict[tuple[str, Any], Any] = {}
        self._envelopes: dict[Envelope, Any] = {}
        self._networks: dict[Any, Any] = {}

    def state(self, state: State) -> Any:
        """Encode a state. States of the two versions correspond if their encodings are equal."""
        shape = self._system.shape
        processes = zip(self._system.refs, state.processes, strict=True)
        stored = [self._fields(ref.cluster, shape.shapes[ref.cluster].fields, values) for ref, values in processes]
        shared = self._fields("", shape.fields, state.shared)
        return shared, *stored, self._network(state.network), self._faults(state), self._durations(state)

    def _durations(self, state: State) -> Any:
        """Encode the running timers. Their generated fields follow from the steps, and no report shows them."""
        timers = running_timers(self._system, state)
        common = (timer for timer in timers if timer.field.name in self._common.get(timer.process.cluster, ()))
        return frozenset((timer.process, timer.field.name, timer.duration) for timer in common)

    def step(self, step: Step) -> Any:
        """Encode a step. A delivery is identified by its message, not by the name of the handler."""
        # The position of a fault may differ between the versions.
        crash = None
        if cut := step.crash:
            crash = cut.sync, self._stays_down[cut.fault], self._value(cut.arguments), cut.unsent
        if step.kind in MESSAGE_KINDS and step.envelope:
            return step.kind, self._envelope(step.envelope), crash
        return step.kind, step.name, step.process, self._value(step.arguments), crash, step.faulty

    def _fields(self, owner: str, names: Iterable[NamedDomain], values: Any) -> Any:
        cached = self._field_cache.get((owner, values))
        if cached is None:
            encoded = {field.name: self._value(value) for field, value in zip(names, values, strict=True)}
            cached = self._field_cache[owner, values] = self._project(owner, declared_only(encoded))
        return cached

    def _project(self, owner: str, found: Mapping[str, Any]) -> Any:
        common = self._common.get(owner, found.keys())
        return tuple(sorted(((name, value) for name, value in found.items() if name in common), key=lambda x: x[0]))

    def _network(self, held: Any) -> Any:
        cached = self._networks.get(held)
        if cached is None:
            cached = self._networks[held] = self._in_flight(self._system.network_semantics.contents(held))
        return cached

    def _in_flight(self, envelopes: Iterable[Envelope]) -> Any:
        encoded = [self._envelope(envelope) for envelope in envelopes]
        if not self._in_order:
            return frozenset(Counter(encoded).items())
        return frozenset(
            (ends, tuple(message for message in encoded if message[:2] == ends)) for ends in {t[:2] for t in encoded}
        )

    def _envelope(self, envelope: Envelope) -> Any:
        cached = self._envelopes.get(envelope)
        if cached is None:
            cached = self._envelopes[envelope] = (envelope.source, envelope.target, self._value(envelope.message))
        return cached

    def _faults(self, state: State) -> Any:
        faults = zip(self._system.faults, state.faults, strict=True)
        common = [(fault.title, stored) for fault, stored in faults if fault.title in self._common["faults"]]
        return tuple(sorted(common, key=lambda fault: fault[0]))

    def _value(self, value: Any) -> Any:
        return encode_value(value, self._common)


def encode_value(value: Any, common: FieldNames | None = None) -> Any:
    """Replace the classes in a value by their names, and restrict records to the `common` fields if given."""
    match value:
        case Enum():
            return value.name
        case Symbol():
            return repr(value)
        case Map():
            return frozenset(encode_value(pair, common) for pair in value.items())
        case frozenset():
            return frozenset(encode_value(item, common) for item in value)
        case tuple():
            return tuple(encode_value(item, common) for item in value)
    if is_dataclass(value):
        name = type(value).__name__
        names = (common or {}).get(name, [field.name for field in fields(value)])
        return name, tuple((field, encode_value(getattr(value, field), common)) for field in sorted(names))
    return value
