"""Recognise a trace that seems fixed although the protocol does just what it did before."""

from __future__ import annotations

import json
from collections.abc import Mapping
from dataclasses import replace
from typing import Any

from ...checker.semantics import System
from ...models.language.fields import StorageClass
from ..stored.files import Recording
from ..stored.states import encode_state, fields_by_owner
from .lasso import Lasso
from .outcome import Replay, Replayed
from .similarity import has_value


def compare_with_recording(recording: Recording, replayed: Replayed) -> tuple[bool, bool]:
    """Return `is_as_recorded` and `has_recorded_behaviour` for a replay without detours."""
    header, trace = recording.header, replayed.trace
    if replayed.outcome is not Replay.FIXED or replayed.reason or trace is None or trace.length != header.length:
        return False, False
    if header.assumes is not None:  # a lemma is meant to be changed until it is inductive
        return False, False
    # A loop can also have become unfair, which a new step can cause.
    if header.kind == "temporal" and not Lasso(replace(trace, violated=header.violated, loop=header.loop)).satisfies():
        return False, False
    has_states = header.kind in ("invariant", "step invariant", "temporal")
    for step, moment in zip(recording.steps, trace.moments, strict=True):
        if step["state"] is None or moment.state is None:  # an assertion failed there
            continue
        # As plain JSON, the keys of a dict are like fields. They may be the renamed members of an enum, and a doubt
        # must leave the trace stale.
        recorded, now = step["state"], json.loads(json.dumps(encode_state(trace.system, moment.state)))
        has_states = has_states and _is_as_recorded(recorded, now) and has_value(recorded["faults"], now["faults"])
        if not _is_as_recorded(_without_ghosts(trace.system, recorded), _without_ghosts(trace.system, now)):
            return False, False
    return has_states, True


def _is_as_recorded(recorded: Mapping[str, Any], now: Mapping[str, Any]) -> bool:
    """Return whether every recorded value is still there. A field may have been added, removed or renamed."""
    for owner, fields in fields_by_owner(now).items():
        old = fields_by_owner(recorded).get(owner, {})
        added = [value for name, value in fields.items() if name not in old]
        for name, value in old.items():
            counterparts = [fields[name]] if name in fields else added
            if counterparts and not any(has_value(value, other) for other in counterparts):
                return False
    return has_value(recorded["network"], now["network"])


def _without_ghosts(system: System, state: Mapping[str, Any]) -> dict[str, Any]:
    def select(fields: Mapping[str, Any], cls: Any) -> dict[str, Any]:
        declared = getattr(cls, "_declared", {})
        ghosts = {name for name, field in declared.items() if field.keeping is StorageClass.GHOST}
        return {name: value for name, value in fields.items() if name not in ghosts}

    classes = system.shape.classes
    processes = {
        name: select(fields, classes.get(name.partition("[")[0])) for name, fields in state["processes"].items()
    }
    return {
        "shared": select(state["shared"], type(system.protocol)),
        "processes": processes,
        "network": state["network"],
    }
