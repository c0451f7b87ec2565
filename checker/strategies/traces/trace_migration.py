"""The update of a saved trace for a model that has been rewritten.

A trace that stays stale fails the next check, and someone looks at it. A trace that is updated wrongly may call its bug
fixed for good. So a new trace is offered only if it has the recorded effects, and gets as far as the old one did.

While the bug is present, the steps that show it are offered too, since all advice on a trace ends in "undo the fix and
update it". They may show another bug, so they stand beside the old trace unless that no longer reaches its fix.
"""

from __future__ import annotations

from collections.abc import Collection, Mapping
from copy import deepcopy
from dataclasses import dataclass, field, replace
from difflib import SequenceMatcher
from types import MappingProxyType
from typing import Any

from ....models.language import Protocol
from ....models.language.external import is_external
from ....models.language.memo import unchanging_models
from ....models.language.recovery import recovery_goals
from ....models.language.temporal import temporal_declarations
from ....traces import Recording, Replay, Replayed, Source, Trace, open_recording, retrace, write
from ....traces.replaying.updating.alignment import align
from ....traces.replaying.updating.translation import rename_parameters
from ....traces.stored.files import encode_parameters, write_recording
from ....traces.stored.states import fields_by_owner
from ...core import verify_and_explain
from ...definitions.stored import describe_property, find_edits, rename_definition, with_definition
from ...frontend import compile_model
from ...semantics import System
from ...semantics.properties import properties
from .name_search import SIMILAR, Attempt, guess_parameters
from .property_changes import CHANGED_PROPERTY, OTHER_SCHEME
from .recorded_violation import LastStep, judge_last_step
from .replay import NO_PARAMETERS, replay
from .shortest_trace import search_similar_length
from .trace_following import Evidence, TraceFollower, instantiate

NO_RENAMES: Mapping[str, str] = MappingProxyType({})


@dataclass(frozen=True)
class Refound:
    """The result of migrating a trace.

    Attributes:
        replayed: The replay of the old trace.
        found: A counterexample on today's model, if the old steps are outdated and their property is still violated.
        renamed: The replacement of each obsolete name.
        rewritten: The text of the updated trace, or an empty string if it needs no update or cannot get one.
        removed: The steps that the model no longer has at all.
        replaced: The steps that have the effects of a recorded one together, by its name.
        problem: The reason that a trace cannot be updated. `found` is then not known to show the same bug.
        proposed: The `renames` that may end the problem. The trace does not confirm them, so the user must.
        has_new_definition: Whether the updated trace accepts a property that has changed.
        possible_steps: The number of steps that the updated trace is to take from now on, if that was given.
        is_other_run: Whether the updated trace is `found`, without the recorded effects. It has no stop yet.
        additional: The text of `found`, if that is to be saved beside the old trace.
    """

    replayed: Replayed
    found: Trace | None = None
    renamed: Mapping[str, str] = field(default_factory=dict)
    rewritten: str = ""
    removed: tuple[str, ...] = ()
    replaced: Mapping[str, tuple[str, ...]] = field(default_factory=dict)
    problem: str = ""
    has_new_definition: bool = False
    possible_steps: int | None = None
    is_other_run: bool = False
    additional: str = ""
    proposed: Mapping[str, str] = field(default_factory=dict)


def refind(
    trace: Source,
    model: type[Protocol],
    parameters: Mapping[str, object] = NO_PARAMETERS,
    *,
    renames: Mapping[str, str] = NO_RENAMES,
    removed: Collection[str] = (),
    suggested: Collection[tuple[str, str]] = (),
    possible_steps: int | None = None,
    was_fixed: bool = False,
) -> Refound:
    """Migrate a saved trace: follow its steps by their effects, or else search for a trace of similar length.

    `renames` has those that cannot be inferred, and `removed` the actions and handlers that a fix has deleted, if new
    ones could be taken for them. `suggested` has pairs of an old name and its likely new one. A fixed trace
    must still take its first `possible_steps`. If those are given, or it `was_fixed`, only a step in `removed` counts
    as its fix. Raises: as `replay`; `KeyboardInterrupt`.
    """
    recording = open_recording(trace)
    replayed = replay(recording, model, parameters)
    update = _Update(recording, model, parameters, replayed)
    evidence = Evidence(renames, removed, suggested, possible_steps, was_fixed or possible_steps is not None)
    is_stale = replayed.outcome is Replay.STALE
    with unchanging_models():
        result = update.rename_header(evidence) if is_external(model) else update.follow(evidence)
        if result.problem and is_stale:
            return update.search(evidence, result)
        if set(result.removed) - set(recording.header.removed) and not removed:
            # A step that was joined to another is gone too. The bug is then still there, and the removal is no fix.
            searched = update.search(evidence, Refound(replayed, problem="the removal of its step has not fixed it"))
            if searched.rewritten:
                return searched
            if found := searched.found or result.found:
                if evidence.was_fixed:
                    return update.replace_run(found, evidence)
                return replace(searched, found=found, additional=write(found))
        return update.keep_violation(result, evidence)


@dataclass(frozen=True)
class _Update:
    recording: Recording
    model: type[Protocol]
    parameters: Mapping[str, object]
    replayed: Replayed

    def follow(self, evidence: Evidence) -> Refound:
        """Follow the steps by their effects."""
        follower = TraceFollower(self.recording, self.model, self.parameters, evidence)
        attempt = follower.run()
        followed, system = attempt.followed, attempt.system
        if followed.problems:
            problem = next(iter(followed.problems.values()))
            return Refound(self.replayed, problem=problem, proposed=followed.guesses | _guess_messages(attempt))
        draft = followed.as_recording(attempt.recording)
        # Any other new parameter may be the fix, so it keeps following the model's default.
        values = encode_parameters(system)
        parameters = {name: value for name, value in draft.header.parameters.items() if name in values}
        parameters |= {name: values[name] for name in (*system.protocol._clusters, *follower.raised)}
        fields = {(name.owner, name.text): new for name, new in attempt.answers.items() if name.kind == "field" and new}
        header = replace(
            draft.header,
            parameters=parameters,
            removed=follower.list_removed(attempt.recording, system, attempt.parameters),
            definition=rename_definition(draft.header.definition, attempt.parameters, fields),
        )
        # Only the recorded fields are evidence of which property the trace violates.
        recorded = replace(draft, steps=_select_recorded_fields(draft, attempt))
        violated = _match_property(self.recording, recorded, system, evidence)
        result = self._judge(replace(draft, header=replace(header, violated=violated)), system, evidence)
        is_renewal = not (_list_renames(attempt) or followed.stand_ins)
        if result.problem and self.replayed.outcome is not Replay.STALE and is_renewal:
            return self.rename_header(evidence)  # its steps are good as they are
        if not result.rewritten:
            return result
        replaced = {title.rpartition(".")[2]: names for title, names in followed.stand_ins.items() if len(names) > 1}
        return replace(result, renamed={**_list_renames(attempt), **result.renamed}, replaced=replaced)

    def rename_header(self, evidence: Evidence) -> Refound:
        """Renew only the parameters and the property. That is all for real code, whose states cannot be set."""
        names = guess_parameters(self.recording, self.model, evidence.renames, evidence.suggested)
        draft = rename_parameters(self.recording, names)
        system = System(instantiate(draft, self.model, self.parameters))
        kept = {name: value for name, value in draft.header.parameters.items() if name in system.protocol.parameters}
        removed = TraceFollower(self.recording, self.model, self.parameters, evidence).list_removed(
            draft, system, names
        )
        header = replace(draft.header, parameters=kept, removed=removed)
        header = replace(header, definition=rename_definition(header.definition, names, {}))
        header = replace(header, violated=_match_property(self.recording, draft, system, evidence))
        result = self._judge(replace(draft, header=header), system, evidence)
        return replace(result, renamed={**names, **result.renamed}) if result.rewritten else result

    def search(self, evidence: Evidence, failed: Refound) -> Refound:
        """Look for the violation by other steps. It may be that of another bug, so it replaces only an equal run."""
        names = guess_parameters(self.recording, self.model, evidence.renames, evidence.suggested)
        renamed = rename_parameters(self.recording, names)
        system = System(instantiate(renamed, self.model, self.parameters))
        violated = _match_property(self.recording, renamed, system, evidence)
        wanted = replace(renamed, header=replace(renamed.header, violated=violated))
        migrated = retrace(wanted, system) or search_similar_length(wanted, system)
        found = None if migrated is None else _verify(replay(write(migrated), self.model, self.parameters))
        if found is None:
            return failed
        new = open_recording(write(found))
        names |= _match_step_names(renamed, new)
        if align(self.recording, new):
            return Refound(self.replayed, found, names, write(found))
        if _list_events(renamed) == _list_events(new) and not is_external(self.model):
            # Only values have shifted. The run shows the new names, and the trace keeps its recorded effects.
            again = self.follow(evidence._replace(suggested=[*evidence.suggested, *names.items()]))
            if again.rewritten:
                return again
        return replace(failed, found=found, renamed=names, additional=write(found))

    def keep_violation(self, result: Refound, evidence: Evidence) -> Refound:
        """Add the steps that show the violation today, unless the result has them."""
        again = replay(result.rewritten, self.model, self.parameters) if result.rewritten else self.replayed
        found = _verify(again) if again.has_detours or result.problem else None
        if found is None:
            return result
        stop = result.possible_steps if result.rewritten else evidence.possible_steps
        stops_sooner = stop is not None and again.own_steps is not None and again.own_steps < stop
        if stops_sooner or not again.has_detours:
            return replace(self.replace_run(found, evidence), renamed=result.renamed if result.rewritten else {})
        return replace(result, found=found, additional=write(found))

    def replace_run(self, found: Trace, evidence: Evidence) -> Refound:
        """Offer a counterexample in place of the recorded steps."""
        text = write(found)
        ends = align(self.recording, open_recording(text))
        if ends is None:
            return Refound(self.replayed, found, rewritten=text, is_other_run=True)
        stop = evidence.possible_steps
        if stop is not None and 0 <= stop < len(ends):
            stop = ends[stop]
        return Refound(self.replayed, found, rewritten=text, possible_steps=stop)

    def _judge(self, draft: Recording, system: System, evidence: Evidence) -> Refound:
        """Offer a draft if it is as good as the old trace."""
        old, violated = self.recording.header, draft.header.violated
        again = replay(write_recording(draft), self.model, self.parameters)
        if again.outcome is Replay.STALE:
            known = _list_properties(draft.header.kind, system)
            proposed = {violated: _sort_by_similarity(violated, known)[0]} if known and violated not in known else {}
            return Refound(self.replayed, problem=str(again), proposed=proposed)
        ends = align(self.recording, draft)
        if ends is None:
            return Refound(self.replayed, problem="the new steps would not have the recorded effects")
        if problem := self._describe_loss(draft, again, ends, evidence):
            return Refound(self.replayed, problem=problem)
        found = _verify(again) if self.replayed.outcome is Replay.STALE else None
        has_new_definition = any(CHANGED_PROPERTY in warning or OTHER_SCHEME in warning for warning in again.warnings)
        draft = _renew_definition(draft, again, system.protocol, has_changed=has_new_definition)
        if found and not again.has_detours:
            draft = replace(draft, why=found.why, header=replace(draft.header, definition=found.definition))
        text = write_recording(draft)
        is_same = replace(draft.header, definition=old.definition) == old and draft.steps == self.recording.steps
        if is_same and not has_new_definition and not _has_other_property(self.recording, again, system.protocol):
            return Refound(self.replayed)
        return Refound(
            self.replayed,
            found,
            {} if violated == old.violated else {old.violated: violated},
            text,
            draft.header.removed,
            has_new_definition=has_new_definition,
            possible_steps=_move_stop(evidence.possible_steps, ends, again),
        )

    def _describe_loss(self, draft: Recording, again: Replayed, ends: list[int], evidence: Evidence) -> str:
        """Return why the draft would test less than the old trace, or an empty string."""
        has_lost_step = draft.header.removed != self.recording.header.removed
        if again.outcome is Replay.REPRODUCED or (has_lost_step and evidence.removed):
            return ""
        if self.replayed.outcome is Replay.REPRODUCED and not has_lost_step:
            return "the new steps would not show the violation"
        if evidence.was_fixed and set(draft.header.removed) - set(self.recording.header.removed):
            return "its bug was fixed before that step was removed, so another step may do that work now"
        # The old replay is no measure: it ignores a renamed field of a message, and so may get past the fix.
        before = evidence.possible_steps
        now = _count_recorded(ends, again.possible_steps)
        if before is not None and now < min(before, self.recording.header.length):
            return f"it would take {now} of its recorded steps, but took {before} before: {again.reason}"
        return ""


def _count_recorded(ends: list[int], steps: int) -> int:
    """Return the number of recorded steps for which some first steps of the new trace stand."""
    return sum(end <= steps for end in ends[1:])


def _move_stop(before: int | None, ends: list[int], again: Replayed) -> int | None:
    """Return the same place in the new trace. The replay may get further than that of a check, with its constants."""
    if before is None or not 0 <= before < len(ends):
        return before
    if again.is_gone and _count_recorded(ends, again.possible_steps) == before:
        return again.possible_steps
    return ends[before]


def _verify(replayed: Replayed) -> Trace | None:
    if replayed.outcome is not Replay.REPRODUCED or replayed.trace is None:
        return None
    return with_definition(verify_and_explain(replayed.trace))


def _has_other_property(recording: Recording, replayed: Replayed, protocol: Protocol) -> bool:
    """Return whether a trace reproduces its bug under a property that has changed since it was saved."""
    if replayed.outcome is not Replay.REPRODUCED or replayed.trace is None or recording.header.definition is None:
        return False
    edits = find_edits(recording, protocol, recording.header.violated, replayed.trace.moments[-1].step)
    return edits is None or bool(edits.changes.own)


def _renew_definition(draft: Recording, replayed: Replayed, protocol: Protocol, *, has_changed: bool) -> Recording:
    """Give a trace today's definition, unless a replay needs the old one to see that a shared rule is the fix."""
    header = draft.header
    if replayed.trace is None or header.definition is None:
        return draft
    last = replayed.trace.moments[-1].step
    edits = find_edits(draft, protocol, header.violated, last)
    if edits and edits.changes.rules and not edits.changes.own:
        return draft
    # The assertions are those of the last step, which a trace that stops early has not reached.
    is_incomplete = header.kind == "assertion" and replayed.reason
    # A replay blames a changed goal only if no step has changed, so a stall keeps the steps that had it.
    if not has_changed and replayed.is_gone and (is_incomplete or header.kind == "stuck"):
        return draft
    definition = describe_property(protocol, header.kind, header.violated, last)
    return replace(draft, header=replace(header, definition=definition))


def _match_property(original: Recording, draft: Recording, system: System, evidence: Evidence) -> str:
    """Return today's name of the violated property, or the recorded one if it has none.

    Prefer a property with the same definition, and then the most similar name that forbids the recorded last state.
    """
    header = original.header
    known = _list_properties(header.kind, system)
    if not known or header.violated in known:
        return header.violated
    if header.violated in evidence.renames:
        return evidence.renames[header.violated]
    for name in known:
        if (header.violated, name) in evidence.suggested:
            return name
    first = next(iter(system.initial()))[0]  # only an assertion needs its step
    for name in known:
        if (edits := find_edits(original, system.protocol, name, first)) and not edits.changes.own:
            return name
    can_evaluate = header.kind in ("invariant", "step invariant") and not is_external(system.protocol)
    for name in _sort_by_similarity(header.violated, known):
        last_step = LastStep.UNKNOWN
        if can_evaluate:
            last_step = judge_last_step(draft, compile_model(system.protocol), system, name)
        is_similar = SequenceMatcher(None, header.violated, name).ratio() >= SIMILAR
        if last_step is LastStep.FORBIDDEN or (last_step is LastStep.UNKNOWN and is_similar):
            return name
    return header.violated


def _list_properties(kind: str, system: System) -> list[str]:
    """Return the names of the properties or goals that a trace of some kind can violate."""
    model = type(system.protocol)
    if kind in ("invariant", "step invariant"):
        return [p.name for p in properties(system.shape) if p.on_step == (kind == "step invariant")]
    if kind == "stuck":
        return [goal.name for goal in recovery_goals(model)]
    return list(temporal_declarations(model)) if kind == "temporal" else []


def _sort_by_similarity(old: str, names: Collection[str]) -> list[str]:
    return sorted(names, key=lambda name: SequenceMatcher(None, old, name).ratio(), reverse=True)


def _guess_messages(attempt: Attempt) -> dict[str, str]:
    """Return the likeliest new name of each class of messages for which the effects have confirmed none."""
    guesses: dict[str, str] = {}
    for name, options in attempt.options.items():
        taken = *attempt.answers.values(), *guesses.values()
        free = [option for option in options if option not in taken]
        if name.kind == "message" and not attempt.answers[name] and free:
            guesses[name.text] = _sort_by_similarity(name.text, free)[0]
    return guesses


def _select_recorded_fields(draft: Recording, attempt: Attempt) -> list[dict[str, Any]]:
    """Return the steps of a draft, whose states have only the fields that stand for recorded ones."""
    steps = deepcopy(draft.steps)
    first = attempt.translation.steps[0]["state"]
    for state in filter(None, (step["state"] for step in steps)):
        for owner, fields in fields_by_owner(state).items():
            for name in fields.keys() - fields_by_owner(first).get(owner, {}).keys():
                del fields[name]
    return steps


def _list_renames(attempt: Attempt) -> dict[str, str]:
    """Return the new names of all that was followed."""
    shown = {name.text: new for name, new in attempt.answers.items() if new not in ("", name.text)}
    for title, names in attempt.followed.stand_ins.items():
        if len(names) == 1:
            shown[title.rpartition(".")[2]] = names[0]
    return shown | attempt.followed.arguments


def _list_events(recording: Recording) -> list[object]:
    """Return who takes each step, and between whom its messages go."""
    return [
        (step["kind"], step["process"], [(message["src"], message["dst"]) for message in step["sent"]])
        for step in recording.steps
    ]


def _match_step_names(old: Recording, new: Recording) -> dict[str, str]:
    """Return the names that differ between two runs with the same events, and the new name of the property."""
    renamed = {}
    if _list_events(old) == _list_events(new):
        for before, now in zip(old.steps, new.steps, strict=True):
            if before["message"]:
                renamed[before["message"]["type"]] = now["message"]["type"]
            else:
                renamed[before["action"]] = now["action"]
    renamed[old.header.violated] = new.header.violated
    return {before: now for before, now in renamed.items() if before != now}
