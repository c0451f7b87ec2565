"""Evaluate today's properties in the states of a recording, which the model may no longer reach."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ....models.semantics import Outcome, PropertyFailed, State, System
from ....traces import Recording, TraceError
from ....traces.matching import StepDisabled, match_step
from ....traces.states import decode_state, encode_state
from ....traces.violations import ExpectedViolation
from ...ir import Assert, Program
from ...ir.callgraph import fields_read, walk_reachable


def forbids_last_step(recording: Recording, program: Program, system: System, name: str) -> bool | None:
    """Return whether a property first fails in the last recorded step, or None if the states do not suit the model."""
    declared = next(each for each in program.properties if each.name == name)
    needed = fields_read(program, program.functions[declared.function])
    expected = ExpectedViolation(system, recording.header.kind, name)
    try:
        *earlier, after = (_decode(system, step["state"], needed) for step in recording.steps[-2:])
        before = earlier[0] if earlier else None
        # An invariant does not look at the step.
        is_on_step = recording.header.kind == "step invariant"
        step = match_step(system, before, recording.steps[-1]) if is_on_step else next(iter(system.initial()))[0]
        is_other_invariant = not is_on_step and name != recording.header.violated
        if is_other_invariant and before is not None and expected.occurs(None, step, before):
            return False
        return expected.occurs(before, step, after)
    except (TraceError, StepDisabled, PropertyFailed):
        return None


def describe_lost_guard(recording: Recording, program: Program, system: System) -> str:
    """Return a warning if the recorded violation would no longer be one, or an empty string."""
    header = recording.header
    consequence = "so the trace would not notice if its bug came back"
    if header.assumes is not None:
        return ""
    is_invariant = header.kind in ("invariant", "step invariant")
    if is_invariant and forbids_last_step(recording, program, system, header.violated) is False:
        return f"{header.violated} no longer forbids the recorded violation, {consequence}"
    if header.kind == "assertion":
        steps = [program.functions[name] for name in (*program.steps, *program.histories)]
        if not any(isinstance(node, Assert) for node in walk_reachable(program, *steps)):
            return f"the model has no assertion any more, {consequence}"
    return ""


def _decode(system: System, recorded: Mapping[str, Any], needed: frozenset[str]) -> State:
    """Decode a state in which new fields have their initial values. Raises: `TraceError` if one is `needed`."""
    first = next((tried.state for _, tried in system.initial() if isinstance(tried, Outcome)), None)
    if first is None:
        raise TraceError("the model has no initial state")
    template: dict[str, Any] = encode_state(system, first)
    processes = {
        process: _fit(recorded["processes"].get(process, {}), fields, needed)
        for process, fields in template["processes"].items()
    }
    state = {**recorded, "shared": _fit(recorded["shared"], template["shared"], needed), "processes": processes}
    return decode_state(system, state, "")


def _fit(recorded: Mapping[str, Any], initial: Mapping[str, Any], needed: frozenset[str]) -> dict[str, Any]:
    gone = [value for name, value in recorded.items() if name not in initial]
    added = [name for name in initial if name not in recorded]
    if len(gone) == len(added):  # they were renamed
        return {name: gone[added.index(name)] if name in added else recorded[name] for name in initial}
    if needed.intersection(added):
        raise TraceError("the property reads a field that the trace lacks")
    return {name: recorded.get(name, value) for name, value in initial.items()}
