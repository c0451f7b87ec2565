"""A recording in the names of today's model, given an answer for each name that the model lacks.

The model's types guide the translation, which also lists the obsolete names that it meets. A value that has no
counterpart is left out, so a translated step says only what can be compared with the model.
"""

from __future__ import annotations

import json
import re
from collections import defaultdict
from collections.abc import Collection, Mapping, Sequence
from contextlib import suppress
from dataclasses import replace
from typing import Any, Literal, NamedTuple

from ....checker.semantics import Kind, System
from ....checker.semantics import domains as d
from ....checker.semantics.timers.timing import HIDDEN
from ....models.language.timers import RunningTimer
from ...errors import TraceError
from ...stored.files import Recording
from ...stored.states import cluster_of, fields_by_owner
from ...stored.steps import RecordedStep, list_step_methods
from ...stored.values import decode, encode, get_record_fields
from ..similarity import has_value

NameKind = Literal["cluster", "parameter", "field", "message", "record", "item", "value"]


class Name(NamedTuple):
    """A name in a recording. `owner` is the cluster of a field, the class of an item, or the cases of a value."""

    kind: NameKind
    text: str
    owner: str = ""


Answers = Mapping[Name, str]
"""Today's spelling of each obsolete name, or an empty string if it has none."""


class _NoCounterpart(Exception):
    """A recorded value does not suit today's type."""


def rename_parameters(recording: Recording, names: Mapping[str, str]) -> Recording:
    """Rename parameters in a recording, including the clusters in process references and in the titles of steps."""
    header = recording.header
    text = re.sub(
        r'"(\w+)(\[\d+\])"', lambda ref: f'"{names.get(ref[1], ref[1])}{ref[2]}"', json.dumps(recording.steps)
    )
    header = replace(
        header,
        parameters={names.get(name, name): value for name, value in header.parameters.items()},
        removed=tuple(rename_title(title, names) for title in header.removed),
        without=tuple(rename_title(title, names) for title in header.without),
    )
    return replace(recording, header=header, steps=json.loads(text))


def rename_title(title: str, clusters: Mapping[str, str]) -> str:
    """Rename the cluster in a title such as `servers.timeout`."""
    cluster, dot, name = title.rpartition(".")
    return f"{clusters.get(cluster, cluster)}{dot}{name}"


class Translation:
    """The translated `steps` of a recording.

    Attributes:
        options: The possible answers for each obsolete name, in the order of their declaration.
        lost: The cluster and the recorded name of each field that is left out of the states.
    """

    def __init__(self, recording: Recording, system: System, answers: Answers) -> None:
        self._system, self._answers = system, answers
        self._asked: dict[Name, list[str]] = {}
        self._in_use = defaultdict[tuple[str, str], set[str]](set)
        self._is_probing = False
        self._states = [step["state"] for step in recording.steps if step["state"]]
        self._fields: dict[tuple[str, str], d.NamedDomain | None] = {}
        self.steps = [self._translate_step(step) for step in recording.steps]
        self.lost = {key for key, field in self._fields.items() if field is None and not key[1].startswith(HIDDEN)}
        self.options = {
            name: [option for option in options if option not in self._in_use[name.kind, name.owner]]
            for name, options in self._asked.items()
        }

    def _look_up(self, name: Name, declared: Collection[str]) -> str:
        """Return today's spelling of a name, or an empty string."""
        if name.text in declared:
            self._in_use[name.kind, name.owner].add(name.text)
            return name.text
        if self._is_probing:
            return ""
        self._asked.setdefault(name, list(declared))
        answer = self._answers.get(name, "")
        return answer if answer in declared else ""

    def _translate_step(self, step: RecordedStep) -> RecordedStep:
        translated = {**step, "arguments": self._translate_arguments(step)}
        translated["message"] = step["message"] and self._translate_message(step["message"])
        for member in ("sent", "heard", "forged"):
            if member in step:
                translated[member] = [self._translate_message(message) for message in step[member]]
        translated["state"] = step["state"] and self._translate_state(step["state"])
        return translated

    def _translate_arguments(self, step: RecordedStep) -> dict[str, Any]:
        """Translate the values of the arguments that an action still has. Their names are not followed here."""
        process = next((ref for ref in self._system.refs if repr(ref) == step["process"]), None)
        arguments = dict(step["arguments"])
        if Kind(step["kind"]) not in (Kind.ACTION, Kind.INITIAL):
            return arguments
        for method in list_step_methods(self._system, Kind(step["kind"]), process):
            for parameter in method.parameters:
                if method.name == step["action"] and parameter.name in arguments:
                    with suppress(_NoCounterpart):
                        arguments[parameter.name] = self._translate(parameter.domain, arguments[parameter.name])
        return arguments

    def _translate_message(self, message: dict[str, Any]) -> dict[str, Any]:
        """Return a message as it is if the model has no such class."""
        receiver = self._system.shape.shapes.get(cluster_of(message["dst"]))
        if receiver is None:
            return message
        accepted = {cls.__name__: domain for cls, domain in receiver.accepts.items()}
        name = self._look_up(Name("message", message["type"]), accepted)
        if not name:
            return message
        return {**message, "type": name, "fields": self._translate_record(accepted[name], message["fields"])}

    def _translate_state(self, state: dict[str, Any]) -> dict[str, Any]:
        owners: dict[str, Any] = {}
        for owner, values in fields_by_owner(state).items():
            owners[owner] = {}
            for name, value in values.items():
                if field := self._find_field(cluster_of(owner), name):
                    owners[owner][field.name] = self._translate(field.domain, value)
        messages = [self._translate_message(message) for message in state["network"]["messages"]]
        return {
            **state,
            "shared": owners.pop(""),
            "processes": owners,
            "network": {**state["network"], "messages": messages},
            "ever_sent": [self._translate_message(message) for message in state["ever_sent"]],
        }

    def _find_field(self, cluster: str, name: str) -> d.NamedDomain | None:
        """Return today's field for a recorded one, if it can hold all the recorded values."""
        if (cluster, name) not in self._fields:
            self._fields[cluster, name] = self._choose_field(cluster, name)
        return self._fields[cluster, name]

    def _choose_field(self, cluster: str, name: str) -> d.NamedDomain | None:
        shape = self._system.shape.shapes.get(cluster) if cluster else self._system.shape
        if shape is None:
            return None
        declared = {field.name: field for field in shape.fields}
        values = [
            fields[name]
            for state in self._states
            for owner, fields in fields_by_owner(state).items()
            if cluster_of(owner) == cluster and name in fields
        ]
        key = Name("field", name, cluster)
        if name.startswith(HIDDEN):
            chosen = name
        elif name in declared:
            chosen = self._look_up(key, declared)
            default = dict(zip(declared, shape.initial, strict=True))[name]
            if _has_new_default(declared[name].domain, default, values[0]) and not self._system.shape.initials:
                # Its values may mean something else now, as when None replaces 0. The answer is its name, or none.
                key = Name("field", name, f"{cluster}.{name}")
                self._asked[key] = [name]
                chosen = self._answers.get(key, name)
        else:
            visible = [field for field in shape.fields if not field.name.startswith(HIDDEN)]
            chosen = self._look_up(key, [field.name for field in visible if self._could_hold(field.domain, values)])
        if chosen not in declared:
            return None
        # Every value is tried, so that all its obsolete names are listed.
        fits = [self._can_translate(declared[chosen].domain, value) for value in values]
        return declared[chosen] if all(fits) else None

    def _could_hold(self, domain: d.Domain, values: Sequence[Any]) -> bool:
        """Return whether some answers could make the values suit a domain."""
        in_use, self._in_use, self._is_probing = self._in_use, defaultdict(set), True
        could_hold = all(self._can_translate(domain, value) for value in values)
        self._in_use, self._is_probing = in_use, False
        return could_hold

    def _can_translate(self, domain: d.Domain, value: Any) -> bool:
        try:
            self._translate(domain, value)
        except _NoCounterpart:
            return False
        return True

    def _translate(self, domain: d.Domain, value: Any) -> Any:
        """Raises: `_NoCounterpart`."""
        match domain, value:
            case d.OptionalDomain(), _:
                return None if value is None else self._translate(domain.item, value)
            case d.RecordDomain(), str() if domain.cls is RunningTimer:
                return value
            case d.RecordDomain(), dict():
                return self._translate_record(domain, value)
            case d.UnionDomain(), {"type": str(name), "fields": dict(fields)}:
                records = {item.cls.__name__: item for item in domain.items}
                name = self._translate_case(Name("record", name), records)
                return {"type": name, "fields": self._translate_record(records[name], fields)}
            case d.TupleDomain(), list() if len(value) == len(domain.items):
                return [self._translate(item, part) for item, part in zip(domain.items, value, strict=True)]
            case ((d.SequenceDomain() | d.SetDomain()), list()):
                return [self._translate(domain.item, item) for item in value]
            case d.MapDomain(), dict():
                item = get_entry_domain(domain)
                return {self._translate_key(domain.index, key): self._translate(item, value[key]) for key in value}
            case d.MapDomain(), list() if value or isinstance(encode(domain, next(domain.values())), list):
                pair = d.TupleDomain((domain.index, get_entry_domain(domain)))
                return [self._translate(pair, entry) for entry in value]
            case d.EnumDomain(), str() if not value.endswith("]"):
                cases = [str(case.name) for case in domain.values()]
                return self._translate_case(Name("value", value, " ".join(cases)), cases)
            case d.SymbolDomain(), str() if value.endswith("]") and cluster_of(value) not in self._system.shape.shapes:
                value = f"{domain.cls.__name__}[{value.partition('[')[2]}"
        try:
            decode(domain, value, "")
        except TraceError:
            raise _NoCounterpart from None
        return value

    def _translate_case(self, name: Name, cases: Collection[str]) -> str:
        if case := self._look_up(name, cases):
            return case
        if self._is_probing:
            return next(iter(cases))
        raise _NoCounterpart

    def _translate_key(self, domain: d.Domain, key: str) -> str:
        if isinstance(domain, d.IntDomain | d.BoolDomain) and re.fullmatch(r"-?\d+|true|false", key):
            return key
        return str(self._translate(domain, key))

    def _translate_record(self, domain: d.RecordDomain, recorded: Mapping[str, Any]) -> dict[str, Any]:
        declared = {field.name: field.domain for field in get_record_fields(domain)}
        translated = {}
        for old, value in recorded.items():
            if new := self._look_up(Name("item", old, domain.cls.__name__), declared):
                with suppress(_NoCounterpart):
                    translated[new] = self._translate(declared[new], value)
        return translated


def get_entry_domain(domain: d.MapDomain) -> d.Domain:
    """Return the domain of the encoded values of a map or dict."""
    return domain.value if isinstance(domain, d.DictDomain) else domain.item


def _has_new_default(domain: d.Domain, default: Any, recorded: Any) -> bool:
    """Return whether a number, truth value or None has changed. Other values may differ by their names alone."""
    now = encode(domain, default)
    is_plain = all(isinstance(value, int | None) for value in (now, recorded))
    return is_plain and not has_value(recorded, now)
