"""Renames in a recording whose bug is fixed, so that no counterexample can show what its names have become.

Each obsolete name gets the unused name of its kind with which the steps do most of what was recorded.
"""

from __future__ import annotations

import json
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import replace
from difflib import SequenceMatcher
from typing import Any, Literal, NamedTuple

from ...models.semantics import Kind, Outcome, State, StepFailed, System
from ...models.semantics.domains import Domain, EnumDomain, NamedDomain
from ..data import encode_moment
from ..errors import TraceError
from ..moments import Moment
from ..stored.files import Recording
from ..stored.steps import list_step_methods
from ..stored.values import get_record_fields
from .matching import StepDisabled, match_step

NameKind = Literal["action", "argument", "message", "field", "value"]
RecordedStep = dict[str, Any]

SIMILAR = 0.6
"""The similarity of two names from which it alone is evidence of a rename."""

_MESSAGE_KEYS = {"src", "dst", "type", "fields"}


class Name(NamedTuple):
    """A name in a recording. `owner` is the cluster of an action, or the action or message of an argument or field."""

    kind: NameKind
    text: str
    owner: str = ""


class _Evidence(NamedTuple):
    """The recorded effects that a renamed step has, and whether one was taken that has none of them."""

    score: int
    is_confirmed: bool
    is_refuted: bool


def follow_renames(
    recording: Recording, system: System, given: Mapping[str, str], old_steps: Collection[str] = ()
) -> tuple[Recording, dict[str, str]]:
    """Return the recording with the model's names, as far as they can be inferred or are `given`, and the renames.

    `old_steps` has the titles that the model had already when the trace was saved. None of them is a new name.
    """
    renamed: dict[str, str] = {}
    tried: set[Name] = set()
    while obsolete := next(
        (candidate for candidate in _list_obsolete(recording, system) if candidate[0] not in tried), None
    ):
        name, candidates = obsolete
        tried.add(name)
        if name.kind == "action":
            candidates = [action for action in candidates if f"{name.owner}.{action}".lstrip(".") not in old_steps]
        chosen = given.get(name.text) or _choose(recording, system, name, candidates)
        if chosen:
            recording = _rename(recording, name, chosen)
            renamed[name.text] = chosen
    return recording, renamed


def has_obsolete_names(recording: Recording, system: System) -> bool:
    """Return whether some step needs a name that the model lacks, even if a replay stops before it."""
    return any(name.kind != "field" for name, _ in _list_obsolete(recording, system))


def _cluster_of(process: str | None) -> str:
    return (process or "").partition("[")[0]


def _list_obsolete(recording: Recording, system: System) -> Iterator[tuple[Name, list[str]]]:
    """Yield the names that the model lacks in the order of their use, each with the names that could replace it."""
    if system.nodes:  # their messages are opaque
        return
    refs = {repr(ref): ref for ref in system.refs}
    actions = {(_cluster_of(step["process"]), step["action"]) for step in recording.steps if not step["message"]}
    types = {message["type"] for step in recording.steps for message in _messages_of(step)}
    for step in recording.steps:
        kind, cluster = Kind(step["kind"]), _cluster_of(step["process"])
        if kind in (Kind.ACTION, Kind.INITIAL) and (step["process"] is None or step["process"] in refs):
            methods = {method.name: method for method in list_step_methods(system, kind, refs.get(step["process"]))}
            if step["action"] in methods:
                parameters = methods[step["action"]].parameters
                yield from _list_obsolete_members("argument", step["action"], step["arguments"], parameters)
            elif methods or kind is Kind.ACTION:
                unused = [name for name in methods if (cluster, name) not in actions]
                suitable = [name for name in unused if len(methods[name].parameters) == len(step["arguments"])]
                yield Name("action", step["action"], cluster), suitable
        for message in _messages_of(step):
            if message["dst"] not in refs:
                continue
            accepted = system.shape.shapes[_cluster_of(message["dst"])].accepts
            fields = {cls.__name__: get_record_fields(domain) for cls, domain in accepted.items()}
            if message["type"] in fields:
                yield from _list_obsolete_members("field", message["type"], message["fields"], fields[message["type"]])
            else:
                yield Name("message", message["type"]), [name for name in fields if name not in types]


def _list_obsolete_members(
    kind: NameKind, owner: str, recorded: Mapping[str, Any], declared: Sequence[NamedDomain]
) -> Iterator[tuple[Name, list[str]]]:
    domains = {field.name: field.domain for field in declared}
    for name, value in recorded.items():
        if name not in domains:
            yield Name(kind, name, owner), [other for other in domains if other not in recorded]
        elif isinstance(value, str) and (cases := _list_cases(domains[name])) and value not in cases:
            yield Name("value", value), cases


def _list_cases(domain: Domain) -> list[str]:
    enums = [part for part in (domain, *domain.parts) if isinstance(part, EnumDomain)]
    return [str(case.name) for enum in enums for case in enum.values()]


def _messages_of(step: RecordedStep) -> list[Any]:
    return [step["message"], *step["sent"]] if step["message"] else step["sent"]


def _choose(recording: Recording, system: System, name: Name, candidates: Sequence[str]) -> str:
    """Return the new name, or an empty string if the steps and the spelling leave it in doubt."""
    if name.kind == "value":
        text = json.dumps(recording.steps)
        candidates = [case for case in candidates if json.dumps(case) not in text]
    ranked = []
    for candidate in candidates:
        changed = _rename(recording, name, candidate)
        evidence = _weigh(recording, _complete(changed, system), system, name)
        similarity = SequenceMatcher(None, name.text, candidate).ratio()
        is_alone = len(candidates) == 1 and not evidence.is_refuted
        if evidence.is_confirmed or is_alone or similarity >= SIMILAR:
            ranked.append((evidence.score, similarity, candidate))
    return max(ranked)[-1] if ranked else ""


def _complete(recording: Recording, system: System) -> Recording:
    """Guess the renames of arguments by their position, without which a renamed action could not be tried."""
    for name, candidates in list(_list_obsolete(recording, system)):
        if name.kind == "argument":
            still_free = dict(_list_obsolete(recording, system)).get(name, candidates)
            recording = _rename(recording, name, still_free[0]) if still_free else recording
    return recording


def _weigh(original: Recording, changed: Recording, system: System, name: Name) -> _Evidence:
    """Take those of the changed steps that are possible, and compare their effects with the recorded ones."""
    score, is_confirmed, is_refuted = 0, False, False
    state: State | None = None
    before: RecordedStep | None = None
    for number, step in enumerate(changed.steps):
        moment = _take(system, state, step)
        if moment is None:
            if state is None:
                break
            continue
        now = encode_moment(system, number, moment, state)
        wanted, found = _effects(changed.steps[number - 1] if number else None, step), _effects(before, now)
        score += 1 + len(wanted & found) - len(found - wanted)
        if name.kind == "message":
            is_confirmed |= step["message"] != original.steps[number]["message"]
            was_sent = step["sent"] != original.steps[number]["sent"]
            is_refuted |= was_sent and not any(effect[0] == "send" for effect in wanted & found)
        elif _identity(step) != _identity(original.steps[number]):
            is_confirmed |= bool(wanted & found) or wanted == found
            is_refuted |= bool(wanted) and not wanted & found
        state, before = moment.state, now
    return _Evidence(score, is_confirmed, is_refuted)


def _identity(step: RecordedStep) -> list[Any]:
    return [step["action"], step["arguments"], step["message"]]


def _take(system: System, state: State | None, recorded: RecordedStep) -> Moment | None:
    try:
        step = match_step(system, state, recorded)
        tried = system.take(state, step)
    except (StepDisabled, StepFailed, TraceError):
        return None
    return Moment.of(step, tried) if isinstance(tried, Outcome) else None


def _effects(before: RecordedStep | None, step: RecordedStep) -> set[tuple[str, ...]]:
    """Return what a step does, without the names of fields, which may have changed too."""
    effects: set[tuple[str, ...]] = set()
    for message in step["sent"]:
        effects.add(("send", message["dst"], json.dumps(list(message["fields"].values()))))
        effects.add(("send", message["dst"], message["type"]))
    if before is None or step["state"] is None:
        return effects
    old, new = ({"": moment["state"]["shared"], **moment["state"]["processes"]} for moment in (before, step))
    for owner, fields in new.items():
        for field, value in fields.items():
            if old[owner].get(field) != value:
                effects.add(("set", owner, json.dumps(value)))
    return effects


def _rename(recording: Recording, name: Name, new: str) -> Recording:
    def rename_keys(members: Mapping[str, Any]) -> dict[str, Any]:
        return {new if key == name.text else key: value for key, value in members.items()}

    def rename_inside(data: Any) -> Any:
        if isinstance(data, list):
            return [rename_inside(item) for item in data]
        if not isinstance(data, dict):
            return new if name.kind == "value" and data == name.text else data
        if data.keys() != _MESSAGE_KEYS:
            return {key: value if key == "kind" else rename_inside(value) for key, value in data.items()}
        message = {**data, "fields": {key: rename_inside(value) for key, value in data["fields"].items()}}
        if name.kind == "message" and data["type"] == name.text:
            message["type"] = new
        if name.kind == "field" and data["type"] == name.owner:
            message["fields"] = rename_keys(message["fields"])
        return message

    steps = []
    for recorded in recording.steps:
        step = {**rename_inside(recorded), "action": recorded["action"]}
        is_action = not step["message"] and _cluster_of(step["process"]) == name.owner
        if name.kind == "action" and is_action and step["action"] == name.text:
            step["action"] = new
        if name.kind == "argument" and step["action"] == name.owner:
            step["arguments"] = rename_keys(step["arguments"])
        steps.append(step)
    return replace(recording, steps=steps)
