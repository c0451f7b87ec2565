"""Put a run back on the recorded track, after a step that no longer has its recorded effects.

The recorded fields and messages replace those of the model. All that the recording does not know keeps its value.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from contextlib import suppress
from typing import Any

from ....checker.semantics import State, System
from ....checker.semantics import domains as d
from ....checker.semantics.timers.timing import HIDDEN
from ...errors import TraceError
from ...stored.encoded import EncodedRecord
from ...stored.states import cluster_of, decode_state, encode_state, fields_by_owner
from ...stored.steps import RecordedStep
from ...stored.values import encode, get_record_fields
from ..similarity import has_value
from ..targets import Target, without_durations
from .translation import get_entry_domain


class Forcer:
    """The recorded result of the steps of one run. `invented` has the messages that no step of the model has sent."""

    def __init__(self, system: System) -> None:
        self._system = system
        self._records: list[EncodedRecord] = []
        self.invented: list[Any] = []

    def force(self, target: Target, before: State, after: State, *, has_deviated: bool, has_network: bool) -> State:
        """Return `after` with the recorded fields and, unless it `has_network` already, the recorded messages."""
        recorded = target.recorded["state"]
        earlier, now = encode_state(self._system, before), encode_state(self._system, after)
        self._records = list(_list_records([now, earlier]))
        # A timer may have another duration now, so its hidden fields are left to the model as long as that is possible.
        is_changed = self._force_fields(recorded, now, has_hidden=has_deviated or self._system.shape.timing is None)
        attempts = [now] if is_changed else []
        if not has_network:
            attempts.insert(0, {**now, **self._force_messages(target, earlier, now)})
        for attempt in attempts:
            with suppress(TraceError):  # the network may have no room; later steps then deviate too
                return decode_state(self._system, attempt, "")
        return after

    def _force_fields(self, recorded: dict[str, Any], now: dict[str, Any], *, has_hidden: bool) -> bool:
        shape, is_changed = self._system.shape, False
        for owner, fields in fields_by_owner(now).items():
            values = fields_by_owner(recorded).get(owner, {})
            for field in shape.shapes[cluster_of(owner)].fields if owner else shape.fields:
                if field.name not in values or (field.name.startswith(HIDDEN) and not has_hidden):
                    continue
                if not has_value(without_durations(values[field.name]), without_durations(fields[field.name])):
                    fields[field.name] = self._complete(field.domain, values[field.name])
                    is_changed = True
        return is_changed

    def _force_messages(self, target: Target, earlier: dict[str, Any], now: dict[str, Any]) -> dict[str, Any]:
        recorded = target.recorded["state"]
        in_flight = now["network"]["messages"]
        real = [*in_flight, *earlier["network"]["messages"]]
        network = {**now["network"], "messages": self._merge(target, recorded["network"]["messages"], in_flight, real)}
        ever_sent = now["ever_sent"]
        if recorded["ever_sent"]:
            ever_sent = self._merge(target, recorded["ever_sent"], ever_sent, [*ever_sent, *real])
        return {"network": network, "ever_sent": ever_sent}

    def _merge(self, target: Target, recorded: Sequence[Any], now: Sequence[Any], real: Sequence[Any]) -> list[Any]:
        """Return the recorded messages, with the new fields of `real` ones, and those that it cannot know."""
        merged = []
        for wanted in filter(target.vocabulary.knows, recorded):
            message = next((other for other in real if has_value(wanted, other)), None) or self._invent(wanted)
            if message:
                merged.append(message)
        return [*merged, *(message for message in now if not target.vocabulary.knows(message))]

    def _invent(self, message: dict[str, Any]) -> dict[str, Any] | None:
        receiver = self._system.shape.shapes.get(cluster_of(message["dst"]))
        for cls, domain in receiver.accepts.items() if receiver else ():
            if cls.__name__ == message["type"]:
                self.invented.append({**message, "fields": self._complete(domain, message["fields"])})
                return dict(self.invented[-1])
        return None

    def _complete(self, domain: d.Domain, value: Any) -> Any:
        """Add the new fields of the records in a value: those of an equal record nearby, or else the first values."""
        match domain, value:
            case d.OptionalDomain(), _ if value is not None:
                return self._complete(domain.item, value)
            case d.RecordDomain(), dict():
                for record in self._records:
                    if record.name == domain.cls.__name__ and has_value(value, record):
                        return record
                return {field.name: self._complete_field(field, value) for field in get_record_fields(domain)}
            case d.UnionDomain(), dict():
                member = next(item for item in domain.items if item.cls.__name__ == value["type"])
                return {**value, "fields": self._complete(member, value["fields"])}
            case d.TupleDomain(), list():
                return [self._complete(item, part) for item, part in zip(domain.items, value, strict=True)]
            case ((d.SequenceDomain() | d.SetDomain()), list()):
                return [self._complete(domain.item, item) for item in value]
            case d.MapDomain(), dict():
                return {key: self._complete(get_entry_domain(domain), item) for key, item in value.items()}
            case d.MapDomain(), list():
                pair = d.TupleDomain((domain.index, get_entry_domain(domain)))
                return [self._complete(pair, entry) for entry in value]
        return value

    def _complete_field(self, field: d.NamedDomain, record: dict[str, Any]) -> Any:
        if field.name in record:
            return self._complete(field.domain, record[field.name])
        return encode(field.domain, next(field.domain.values()))


def _list_records(data: Any) -> Iterator[EncodedRecord]:
    if isinstance(data, EncodedRecord):
        yield data
    if isinstance(data, dict | list):
        for part in data.values() if isinstance(data, dict) else data:
            yield from _list_records(part)


def restore_fields(start: dict[str, Any], steps: Sequence[RecordedStep], end: dict[str, Any]) -> None:
    """Let encoded steps end in a forced state. One that writes a forced field writes the recorded value."""
    first, unforced, forced = (fields_by_owner(state) for state in (start, steps[-1]["state"], end))
    for step in steps[:-1]:
        for owner, fields in fields_by_owner(step["state"]).items():
            for name, value in fields.items():
                if value != first[owner][name] and unforced[owner][name] != forced[owner][name]:
                    fields[name] = forced[owner][name]
    steps[-1]["state"] = end


def restore_sent(target: Target, steps: Sequence[RecordedStep]) -> None:
    """Let encoded steps send exactly the recorded messages, apart from those by which they lead to each other."""
    wanted = list(target.recorded["sent"])
    for position, step in enumerate(steps):
        sent = []
        for message in step["sent"]:
            alike = [other for other in wanted if has_value({**other, "fields": {}}, message)]
            if equal := next((other for other in alike if has_value(other, message)), None):
                wanted.remove(equal)
                sent.append(message)
            elif target.vocabulary.knows(message):
                if alike:
                    wanted.remove(alike[0])
                sent += alike[:1]
                _replace_in_flight(steps[position:-1], message, alike[:1])
            elif step is not steps[-1]:
                sent.append(message)
        step["sent"] = sent
    steps[-1]["sent"] += wanted


def _replace_in_flight(steps: Sequence[RecordedStep], message: Any, replacement: list[Any]) -> None:
    for step in steps:
        in_flight = step["state"]["network"]["messages"]
        if message in in_flight:
            position = in_flight.index(message)
            in_flight[position : position + 1] = replacement
