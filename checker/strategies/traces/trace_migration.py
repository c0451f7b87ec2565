"""Migration of a stale trace to a model whose names have changed."""

from __future__ import annotations

import json
import re
from collections.abc import Collection, Mapping
from dataclasses import dataclass, field, replace
from difflib import SequenceMatcher
from types import MappingProxyType
from typing import Any

from ....models.language import ModelError, Protocol
from ....models.language.external import is_external
from ....models.language.parameters import without_derived
from ....models.language.recovery import recovery_goals
from ....models.language.temporal import temporal_declarations
from ....models.semantics import System
from ....models.semantics.properties import properties
from ....traces import Recording, Replay, Replayed, Source, Trace, open_recording, recorded_parameters, retrace, write
from ....traces.replaying.renaming import SIMILAR, follow_renames, has_obsolete_names
from ....traces.stored.files import write_recording
from ....traces.stored.steps import title_of
from ...core import verify_and_explain
from ...definitions.stored import describe_property, find_edits, list_recorded_steps, with_definition
from ...frontend import compile_model
from .property_changes import CHANGED_PROPERTY, OTHER_SCHEME
from .recorded_violation import LastStep, judge_last_step
from .replay import NO_PARAMETERS, replay
from .shortest_trace import search_similar_length

NO_RENAMES: Mapping[str, str] = MappingProxyType({})


@dataclass(frozen=True)
class Refound:
    """The result of migrating a trace.

    `replayed` is the replay of the old trace. If that is stale, `found` may hold a new trace. If its bug is fixed,
    `rewritten` may hold its text with today's names. `renamed` maps each obsolete name to its replacement, and
    `removed` has the steps that the model no longer has at all.
    """

    replayed: Replayed
    found: Trace | None = None
    renamed: Mapping[str, str] = field(default_factory=dict)
    rewritten: str = ""
    removed: tuple[str, ...] = ()


def refind(
    trace: Source,
    model: type[Protocol],
    parameters: Mapping[str, object] = NO_PARAMETERS,
    *,
    renames: Mapping[str, str] = NO_RENAMES,
    removed: Collection[str] = (),
) -> Refound:
    """Migrate a stale trace: match its steps under new names, or else search for a trace of similar length.

    If the violation is gone, only the names change. `renames` has those that cannot be inferred, and `removed` the
    actions and handlers that a fix has deleted, if new ones could be taken for them. A migrated trace is verified by
    replay. Raises: as `replay`; `KeyboardInterrupt`.
    """
    recording = open_recording(trace)
    replayed = replay(recording, model, parameters)
    has_old_definition = any(CHANGED_PROPERTY in warning or OTHER_SCHEME in warning for warning in replayed.warnings)
    if replayed.outcome is Replay.REPRODUCED or has_old_definition:
        return Refound(replayed, rewritten=_renew_definition(recording, replayed, model, parameters))
    names = _match_parameters(recording, model, renames)
    renamed = _rename_parameters(recording, names)
    system = System(_instantiate(renamed, model, parameters))
    if replayed.outcome is Replay.FIXED and (recording.header.removed or not has_obsolete_names(renamed, system)):
        return Refound(replayed)
    migrated = retrace(renamed, system) or search_similar_length(renamed, system)
    again = None if migrated is None else replay(write(migrated), model, parameters)
    if migrated is not None and again is not None and again.trace and again.outcome is Replay.REPRODUCED:
        migrated = replace(migrated, recovery=again.trace.recovery)
        found = with_definition(verify_and_explain(migrated))
        return Refound(replayed, found, {**names, **_match_step_names(renamed, migrated)})
    gone = _list_removed(renamed, system, removed, renames)
    header = replace(renamed.header, removed=gone)
    kept = {name: value for name, value in header.parameters.items() if name in system.protocol.parameters}
    renamed = replace(renamed, header=replace(header, parameters=kept))
    # What only the removed steps used is gone too, and must keep its name for their return.
    if not gone or replay(renamed, model, parameters).outcome is Replay.STALE:
        actions = {title.rpartition(".")[2] for title in gone}
        given = {**renames, **{name: name for name in actions}}
        renamed, step_names = follow_renames(renamed, system, given, list_recorded_steps(recording) or ())
        names |= {old: new for old, new in step_names.items() if old != new}
    if successor := _match_property(renamed, system, renames):
        names[header.violated] = successor
        renamed = replace(renamed, header=replace(renamed.header, violated=successor))
    text = write_recording(renamed)
    if (not gone and has_obsolete_names(renamed, system)) or replay(text, model, parameters).outcome is Replay.STALE:
        return Refound(replayed)
    return Refound(replayed, renamed=names, rewritten=text, removed=gone)


def _renew_definition(
    recording: Recording, replayed: Replayed, model: type[Protocol], parameters: Mapping[str, object]
) -> str:
    """Return the text of a trace with today's definition of its property, or an empty string if it has that."""
    header = recording.header
    if replayed.trace is None or header.definition is None:
        return ""
    protocol = _instantiate(recording, model, parameters)
    last = replayed.trace.moments[-1].step
    edits = find_edits(recording, protocol, header.violated, last)
    if edits is not None and not edits.changes.own:
        return ""
    definition = describe_property(protocol, header.kind, header.violated, last)
    return write_recording(replace(recording, header=replace(header, definition=definition)))


def _list_removed(
    recording: Recording, system: System, given: Collection[str], renames: Mapping[str, str]
) -> tuple[str, ...]:
    """Return the recorded steps that the model has lost, if the user says so or no new step could be their new name."""
    before = list_recorded_steps(recording)
    titles = system.titles()
    has_new_steps = before is None or any(title not in before for title in system.step_names())
    # Without any action nothing can happen, which is hardly a fix.
    has_actions = bool(system.shape.actions) or any(process.actions for process in system.shape.shapes.values())
    removed = []
    for step in recording.steps:
        title = title_of(step)
        if step["kind"] not in ("action", "receive", "duplicate") or title in titles or step["action"] in renames:
            continue
        if (
            title in (*given, *recording.header.removed)
            or step["action"] in given
            or (has_actions and not has_new_steps)
        ):
            removed.append(title)
    return tuple(dict.fromkeys(removed))


def _match_property(recording: Recording, system: System, renames: Mapping[str, str]) -> str:
    """Return the new name of the violated property, or an empty string if it has none.

    Prefer a property with the same definition, and then the most similar name that forbids the recorded last state.
    """
    header = recording.header
    model = type(system.protocol)
    if header.kind in ("invariant", "step invariant"):
        known = [p.name for p in properties(system.shape) if p.on_step == (header.kind == "step invariant")]
    elif header.kind == "stuck":
        known = [goal.name for goal in recovery_goals(model)]
    else:
        known = list(temporal_declarations(model)) if header.kind == "temporal" else []
    if not known or header.violated in known:
        return ""
    if header.violated in renames:
        return renames[header.violated]
    first = next(iter(system.initial()))[0]  # only an assertion needs its step
    for name in known:
        if (edits := find_edits(recording, system.protocol, name, first)) and not edits.changes.own:
            return name
    similarity = {name: SequenceMatcher(None, header.violated, name).ratio() for name in known}
    can_evaluate = header.kind in ("invariant", "step invariant") and not is_external(system.protocol)
    for name in sorted(known, key=similarity.__getitem__, reverse=True):
        last_step = LastStep.UNKNOWN
        if can_evaluate:
            last_step = judge_last_step(recording, compile_model(system.protocol), system, name)
        if last_step is LastStep.FORBIDDEN or (last_step is LastStep.UNKNOWN and similarity[name] >= SIMILAR):
            return name
    return ""


def _instantiate(recording: Recording, model: type[Protocol], parameters: Mapping[str, object]) -> Protocol:
    """Instantiate the model with the recorded parameters, or with its defaults if those are now invalid."""
    try:
        return model(**{**without_derived(model, recorded_parameters(recording.header, model)), **parameters})
    except ModelError:
        return model(**parameters)


def _match_parameters(recording: Recording, model: type[Protocol], renames: Mapping[str, str]) -> dict[str, str]:
    """Map each obsolete parameter or cluster name to the most similar new one."""
    recorded = recording.header.parameters
    matched = {}
    old = [name for name in recorded if name not in {**model._clusters, **model._defaults}]
    new = [name for name in {**model._clusters, **model._defaults} if name not in recorded]
    clusters = {name.partition("[")[0] for name in (recording.steps[0]["state"] or {}).get("processes", ())}
    for name in old:
        candidates = [other for other in new if (other in model._clusters) == (name in clusters)]
        if renames.get(name) in candidates:
            candidates = [renames[name]]
        if candidates:
            matched[name] = max(candidates, key=lambda other: SequenceMatcher(None, name, other).ratio())
            new.remove(matched[name])
    return matched


def _rename_parameters(recording: Recording, names: Mapping[str, str]) -> Recording:
    """Rename parameters in a recording, including the cluster names in process references."""
    text = json.dumps(recording.steps)
    for old, new in names.items():
        text = re.sub(rf'"{re.escape(old)}(\[\d+\])"', rf'"{new}\1"', text)
    parameters = {names.get(name, name): value for name, value in recording.header.parameters.items()}
    return replace(recording, header=replace(recording.header, parameters=parameters), steps=json.loads(text))


def _match_step_names(recording: Recording, found: Trace) -> dict[str, str]:
    """Map obsolete names in the recorded steps to the names at the same positions in the new trace."""
    shape = found.system.shape
    messages = (name for record in shape.messages for name in (record.cls.__name__, *record.field_names))
    known = {*messages, *(name.rpartition(".")[2] for name in found.system.step_names())}
    steps = zip(recording.steps, open_recording(write(found)).steps, strict=False)
    pairs = [pair for old, new in steps for pair in zip(_names(old), _names(new), strict=False)]
    renamed = {old: new for old, new in pairs if old not in known and old != new}
    violated = recording.header.violated
    return renamed if found.violated == violated else {**renamed, violated: found.violated}


def _names(step: dict[str, Any]) -> list[str]:
    """Return the step's action name, or its message type and field names."""
    message = step["message"]
    return [message["type"], *message["fields"]] if message else [step["action"]]
