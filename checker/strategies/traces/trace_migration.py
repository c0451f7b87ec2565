"""Migration of a stale trace to a model whose names have changed."""

from __future__ import annotations

import json
import re
from collections.abc import Mapping
from dataclasses import dataclass, field, replace
from difflib import SequenceMatcher
from typing import Any

from ....models.language import ModelError, Protocol
from ....models.language.parameters import without_derived
from ....models.semantics import System
from ....models.semantics.properties import properties
from ....traces import Recording, Replay, Replayed, Source, Trace, open_recording, recorded_parameters, retrace, write
from ...core import Limits, Options, verify_and_explain
from .replay import NO_PARAMETERS, replay
from .shortest_trace import find_shortest_native, find_shortest_reference

MAX_EXTRA_STEPS = 2
"""Steps allowed beyond the recorded length: one more message and its reply."""


@dataclass(frozen=True)
class Refound:
    """The result of migrating a trace.

    `replayed` is the replay of the old trace. If that is stale, `found` may hold a new trace, and `renamed` maps each
    obsolete name to its replacement.
    """

    replayed: Replayed
    found: Trace | None = None
    renamed: Mapping[str, str] = field(default_factory=dict)


def refind(trace: Source, model: type[Protocol], parameters: Mapping[str, object] = NO_PARAMETERS) -> Refound:
    """Migrate a stale trace: match its steps under new names, or else search for a trace of similar length.

    A migrated trace is verified by replay. Raises: as `replay`; `KeyboardInterrupt`.
    """
    recording = open_recording(trace)
    replayed = replay(recording, model, parameters)
    if replayed.outcome is not Replay.STALE:
        return Refound(replayed)
    names = _match_parameters(recording, model)
    renamed = _rename_parameters(recording, names)
    system = System(_instantiate(renamed, model, parameters))
    migrated = retrace(renamed, system) or _search_similar_length(renamed, system)
    again = None if migrated is None else replay(write(migrated), model, parameters)
    if migrated is None or again is None or again.trace is None or again.outcome is not Replay.REPRODUCED:
        return Refound(replayed)
    migrated = replace(migrated, recovery=again.trace.recovery)
    return Refound(replayed, verify_and_explain(migrated), {**names, **_match_step_names(renamed, migrated)})


def _instantiate(recording: Recording, model: type[Protocol], parameters: Mapping[str, object]) -> Protocol:
    """Instantiate the model with the recorded parameters, or with its defaults if those are now invalid."""
    try:
        return model(**{**without_derived(model, recorded_parameters(recording.header, model)), **parameters})
    except ModelError:
        return model(**parameters)


def _search_similar_length(recording: Recording, system: System) -> Trace | None:
    header = recording.header
    known = header.kind == "assertion" or header.violated in [p.name for p in properties(system.shape)]
    if not known or header.assumes is not None:
        return None
    steps, options = header.length + MAX_EXTRA_STEPS, Options(Limits().begun())
    outcome = find_shortest_reference(system, header, steps, options)
    return outcome.found if outcome.certain else find_shortest_native(system, header, steps, options).found


def _match_parameters(recording: Recording, model: type[Protocol]) -> dict[str, str]:
    """Map each obsolete parameter or cluster name to the most similar new one."""
    recorded, matched = recording.header.parameters, {}
    old = [name for name in recorded if name not in {**model._clusters, **model._defaults}]
    new = [name for name in {**model._clusters, **model._defaults} if name not in recorded]
    clusters = {name.partition("[")[0] for name in (recording.steps[0]["state"] or {}).get("processes", ())}
    for name in old:
        candidates = [other for other in new if (other in model._clusters) == (name in clusters)]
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
