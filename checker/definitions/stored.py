"""The definition of its property that a saved trace carries, by which a replay tells a fix from a weaker property."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import replace
from typing import NamedTuple

from ...models.language import ModelError, Protocol
from ...traces import Recording, Trace
from ...traces.data import StoredDefinition
from ..semantics import Step
from .model import Definitions
from .parts import NO_RENAMES, SCHEME, Changes, Definition, Part, Role, list_changes, make_name, split_name
from .upgrades import without_upgrades

KINDS = {"invariant": "property", "step invariant": "property", "temporal": "property", "stuck": "recovery goal"}

REWRITTEN_FORMS = {
    "f39a12a5fc attribute:peers attribute:id attribute:is_quorum": (
        "af0d69a77d attribute:id attribute:peers attribute:is_quorum"
    ),
    "5d7c89dd21 attribute:servers attribute:learners attribute:id attribute:has_recovered_under attribute:commit": (
        "1b7d4237bd attribute:all_servers attribute:learners attribute:id "
        "attribute:has_recovered_under attribute:commit"
    ),
}
"""The forms that traces of 0.8.0 have for two helpers of Raft's goals, and those of the equivalent code of today."""


class Edits(NamedTuple):
    """The differences between a stored definition and today's, and whether the code of any step has changed."""

    changes: Changes
    has_other_steps: bool


def with_definition(trace: Trace) -> Trace:
    """Return a counterexample with the definition of its property, or any other trace as it is."""
    if trace.kind == "run" or trace.from_anywhere:
        return trace
    try:
        stored = describe_property(trace.system.protocol, trace.kind, trace.violated, trace.moments[-1].step)
    except ModelError:  # only the reference engine runs such a model
        return trace
    return replace(trace, definition=stored)


def describe_property(protocol: Protocol, kind: str, name: str, last: Step) -> StoredDefinition:
    """Return what a trace stores about a property. An assertion stands for those of the `last` step."""
    return StoredDefinition(SCHEME, _define(protocol, kind, name, last).parts)


def _define(protocol: Protocol, kind: str, name: str, last: Step) -> Definition:
    definitions = Definitions(protocol, is_stored=True)
    parts: tuple[Part, ...] = ()
    if kind == "assertion":
        parts = definitions.list_assertions_of(
            make_name("step", last.process.cluster if last.process else "", last.name)
        )
    elif kind in KINDS:
        parts = definitions.get((KINDS[kind], name)).parts
    parts += definitions.list_steps()
    return Definition(parts, definitions.outline.known.union(*(part.names for part in parts)))


def find_edits(recording: Recording, protocol: Protocol, name: str, last: Step) -> Edits | None:
    """Compare the property of a trace with the one called `name` today. Return None if the trace has no definition."""
    old = _read_definition(recording)
    if old is None:
        return None
    new = _define(protocol, recording.header.kind, name, last)
    old_code, new_code = (sorted(part.test for part in _list_step_parts(own)) for own in (old, new))
    return Edits(without_upgrades(name, list_changes(old, new, NO_RENAMES)), old_code != new_code)


def list_recorded_steps(recording: Recording) -> set[str] | None:
    """Return the titles of all steps that the model had when a trace was saved, or None if they are not known."""
    stored = _read_definition(recording)
    return stored and {".".join(split_name(part.step)[1]) for part in _list_step_parts(stored)}


def match_step_code(recording: Recording, protocol: Protocol) -> list[tuple[str, str]]:
    """Return the name of each step that the model has lost, with that of the only new one that has its code."""
    stored = _read_definition(recording)
    if stored is None:
        return []
    old = {part.step: part.test for part in _list_step_parts(stored)}
    new = {part.step: part.test for part in Definitions(protocol, is_stored=True).list_steps()}
    pairs = []
    for step, code in old.items():
        same = [other for other in new if other not in old and new[other] == code]
        if step not in new and len(same) == 1:
            pairs.append((split_name(step)[1][-1], split_name(same[0])[1][-1]))
    return pairs


def rename_definition(
    stored: StoredDefinition | None, parameters: Mapping[str, str], fields: Mapping[tuple[str, str], str]
) -> StoredDefinition | None:
    """Rename in a definition what its trace shows, since those renames can no longer be inferred once that is updated.

    `fields` has the new name of each by today's cluster and its old name.
    """
    if stored is None or stored.scheme != SCHEME:
        return stored
    parts = [Part(*part) for part in stored.parts]
    renames = {}
    for name in {name for part in parts for name in part.names}:
        kind, path = split_name(name)
        if kind == "parameter" or (kind in ("field", "step", "local") and len(path) > 1):
            path[0] = parameters.get(path[0], path[0])
        if kind == "field":
            path[-1] = fields.get((path[0] if len(path) > 1 else "", path[-1]), path[-1])
        if kind == "attribute":
            path[-1] = next((new for (_, old), new in fields.items() if old == path[-1]), path[-1])
        if path != split_name(name)[1]:
            renames[name] = make_name(kind, *path)
    return StoredDefinition(SCHEME, tuple(part.renamed(renames) for part in parts))


def _list_step_parts(definition: Definition) -> Iterator[Part]:
    return (part for part in definition.parts if part.role == Role.CONTEXT and part.step and not part.subject)


def _read_definition(recording: Recording) -> Definition | None:
    stored = recording.header.definition
    if stored is None or stored.scheme != SCHEME:
        return None
    parts = tuple(Part(*part) for part in stored.parts)
    parts = tuple(part._replace(test=REWRITTEN_FORMS.get(part.test, part.test)) for part in parts)
    known = {name for part in parts for name in part.names}
    known.update(make_name("parameter", name) for name in recording.header.parameters)
    state = recording.steps[0]["state"] or {"shared": {}, "processes": {}}
    for process, fields in {"": state["shared"], **state["processes"]}.items():
        for field in fields:
            known |= {make_name("field", process.partition("[")[0], field), make_name("attribute", field)}
    return Definition(parts, frozenset(known))
