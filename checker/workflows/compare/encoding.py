"""Encode states and steps by name, so that they can be compared across two versions of a protocol."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import fields, is_dataclass
from enum import Enum
from typing import Any

from ....models.language import Crash, Fifo, Map, Ref, Symbol
from ....traces.display.encoded_values import format_encoded
from ....traces.stored.states import encode_state
from ....traces.stored.steps import MESSAGE_KINDS
from ...definitions.compiled import member_name
from ...definitions.parts import NO_RENAMES, Renames, rename, split_name
from ...semantics import Envelope, State, Step, System
from ...semantics.domains import NamedDomain
from ...semantics.domains.sparse_map import SparseMap
from ...semantics.timers.running import running_timers
from ...semantics.timers.timing import declared_only

FieldNames = Mapping[str, frozenset[str]]
"""Field names by owner: the protocol (""), a cluster, a record or message class, `faults` or `network`."""


def fields_of(system: System, renames: Renames) -> FieldNames:
    """Return the fields of a version's states and messages, with new names."""
    shape, protocol = system.shape, type(system.protocol)
    owners = {"": shape.fields, **{cluster: process.fields for cluster, process in shape.shapes.items()}}
    names = {}
    for owner, declared in owners.items():
        own = frozenset(rename(renames, "field", owner, field.name) for field in declared)
        names[rename(renames, "parameter", owner)] = own
    for record in shape.resolver.records:
        cls = record.cls.__name__
        own = frozenset(rename(renames, "item", cls, name) for name in record.field_names)
        names[rename(renames, "class", cls)] = own
    faults, network = frozenset(f.title for f in protocol.faults), frozenset([type(protocol.network).__name__])
    return {**names, "faults": faults, "network": network}


def in_both(base: FieldNames, candidate: FieldNames) -> FieldNames:
    """Return the common fields of the owners that both versions have."""
    return {owner: names & candidate[owner] for owner, names in base.items() if owner in candidate}


def only_in(version: FieldNames, other: FieldNames) -> tuple[str, ...]:
    """Return the qualified names of the fields that `version` has and `other` lacks."""
    extra = ((owner, name) for owner, names in version.items() for name in names - other.get(owner, frozenset()))
    return tuple(sorted(f"{owner}.{name}".removeprefix(".") for owner, name in extra))


def describe_fields(system: System, state: State) -> Iterator[str]:
    """Yield the fields of each process in a state."""
    encoded: dict[str, Any] = encode_state(system, state)
    for owner, own in {"shared": encoded["shared"], **encoded["processes"]}.items():
        if values := [f"{name} = {format_encoded(value)}" for name, value in declared_only(own).items()]:
            yield f"  {owner}: {', '.join(values)}"


class Encoder:
    """Encoder of one version's states and steps, projected onto the fields that both versions have.

    Both versions come with their renames, which are empty for the candidate change.
    """

    def __init__(self, system: System, other: System, renames: Renames, other_renames: Renames) -> None:
        self._system, self._renames = system, renames
        self._common = in_both(fields_of(system, renames), fields_of(other, other_renames))
        self._in_order = Fifo.__name__ in self._common["network"]
        self._stays_down = [isinstance(fault, Crash) and fault.stays_down for fault in system.faults]
        self._field_cache: dict[tuple[str, Any], Any] = {}
        self._envelopes: dict[Envelope, Any] = {}
        self._networks: dict[Any, Any] = {}

    def state(self, state: State) -> Any:
        """Encode a state. States of the two versions correspond if their encodings are equal."""
        return self.fields(state), self._network(state.network), self._faults(state), self._durations(state)

    def fields(self, state: State) -> Any:
        """Encode the fields of the protocol and of the processes that both versions have."""
        shape, encoded = self._system.shape, set()
        for ref, values in zip(self._system.refs, state.processes, strict=True):
            if (own := self.value(ref)).cluster in self._common:
                encoded.add((own, self._fields(ref.cluster, shape.shapes[ref.cluster].fields, values)))
        return self._fields("", shape.fields, state.shared), frozenset(encoded)

    def _durations(self, state: State) -> Any:
        """Encode the running timers. Their generated fields follow from the steps, and no report shows them."""
        durations = set()
        for timer in running_timers(self._system, state):
            process = self.value(timer.process)
            name = rename(self._renames, "field", timer.process.cluster, timer.field.name)
            if name in self._common.get(process.cluster, ()):
                durations.add((process, name, timer.duration))
        return frozenset(durations)

    def step(self, step: Step) -> Any:
        """Encode a step. A delivery is identified by its message, not by the name of the handler."""
        # The position of a fault may differ between the versions.
        crash = None
        if cut := step.crash:
            crash = cut.sync, self._stays_down[cut.fault], self.value(cut.arguments), cut.unsent
        if step.kind in MESSAGE_KINDS and step.envelope:
            return step.kind, self._envelope(step.envelope), crash
        name = rename(self._renames, "step", step.process.cluster if step.process else "", step.name)
        return step.kind, name, self.value((step.process, step.arguments, step.faulty)), crash

    def _fields(self, owner: str, names: Iterable[NamedDomain], values: Any) -> Any:
        cached = self._field_cache.get((owner, values))
        if cached is None:
            declared = declared_only({field.name: value for field, value in zip(names, values, strict=True)})
            encoded = {
                rename(self._renames, "field", owner, name): self.value(value) for name, value in declared.items()
            }
            cached = self._field_cache[owner, values] = self._project(
                rename(self._renames, "parameter", owner), encoded
            )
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
            cached = self._envelopes[envelope] = self.value(tuple(envelope))
        return cached

    def _faults(self, state: State) -> Any:
        faults = zip(self._system.faults, state.faults, strict=True)
        common = [
            (fault.title, self.value(stored)) for fault, stored in faults if fault.title in self._common["faults"]
        ]
        return tuple(sorted(common, key=lambda fault: fault[0]))

    def value(self, value: Any) -> Any:
        """Encode the value of a field, or a message."""
        return encode_value(value, self._common, self._renames)


def encode_value(value: Any, common: FieldNames | None = None, renames: Renames = NO_RENAMES) -> Any:
    """Replace the classes in a value by their new names, and restrict records to the `common` fields if given."""
    match value:
        case Enum():
            return rename(renames, "member", *split_name(member_name(value))[1])
        case Symbol():
            return rename(renames, "class", type(value).__name__), value.index
        case Ref():
            return Ref(rename(renames, "parameter", value.cluster), value.index)
        case SparseMap():  # a dict stays the same when its type gains keys
            return frozenset(encode_value(pair, common, renames) for pair in value.present.items())
        case Map():
            return frozenset(encode_value(pair, common, renames) for pair in value.items())
        case frozenset():
            return frozenset(encode_value(item, common, renames) for item in value)
        case tuple():
            return tuple(encode_value(item, common, renames) for item in value)
    if is_dataclass(value):
        cls = type(value).__name__
        name = rename(renames, "class", cls)
        items = {rename(renames, "item", cls, field.name): getattr(value, field.name) for field in fields(value)}
        kept = sorted((common or {}).get(name, items))
        return name, tuple((field, encode_value(items[field], common, renames)) for field in kept)
    return value
