"""The entries for the steps that are not proved to do what they did."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import NamedTuple

from .....models.language import Crash
from .....models.language.fields import StorageClass
from .....traces.display.model_values import format_bounds, pluralise, show
from .... import ir
from ....definitions.declarations import list_fields
from ....definitions.events import list_events
from ....definitions.model import Key
from ....definitions.monitors import list_monitored
from ....definitions.parts import MARKS, NO_RENAMES, Definition, Renames, Role, make_name, split_name
from ....ir.callgraph import fields_written
from ..definitions import Judged, match_definitions
from ..digests import CodeDigests
from ..encoding import encode_value
from ..implication.answers import Answer, Decision
from ..pair import Pair
from ..side import Side
from ..weakening import Weakening
from .edits import Aspect, StepEdit, StepKind, Steps
from .examples import Examples

Stops = Mapping[str, Sequence[str]]
"""A clause for each saved trace that a step stops or changes, by the title of that step."""


class StepReview(NamedTuple):
    """The changed steps, and a sentence about those that are new and those that are proved."""

    changes: list[Weakening]
    notes: list[str]


def review_steps(
    pair: Pair, examples: Examples, stops: Stops, judged: Sequence[Judged], *, with_initial: bool
) -> StepReview:
    """Compare each edited step. Those that choose an initial state are left out unless `with_initial`.

    The monitors that the `judged` definitions have covered are left out, so that a change has one entry.
    """
    steps, changes, notes = Steps(pair.base, pair.candidate, pair.renames), [], []
    for edit in (_without_judged(pair, each, judged) for each in steps.list_edits()):
        if edit.kind is StepKind.INITIAL and not with_initial:
            continue
        decision = _decide(pair, edit, Aspect.ALL)
        if decision.answer is not Answer.PROVED:
            change = _describe(pair, edit, decision, examples)
            if change.is_step and _changes_only_monitors(pair, edit, decision):
                change = change._replace(text=f"changed what {edit.title} asserts or records", is_step=False)
            elif change.is_step and (lines := _find_other_monitors(pair, edit)):
                # Its own entry keeps the change of the protocol from hiding it, also behind an earlier acceptance.
                text = f"changed what {edit.title} asserts or records"
                changes.append(Weakening(text, change.content, lines[1:], is_certain=False, summary=lines[0]))
            changes.append(_with_traces(change, edit, stops))
        elif edit.old.functions and not (edit.judged_ghosts or edit.reported_assertions):
            within = f" up to {format_bounds(decision.within)}" if decision.within else ""
            notes.append(f"edited {edit.title}, proved to do what it did{within}")
    if added := steps.list_added():
        notes.append(f"new steps: {', '.join(added)}")
    return StepReview([*_merge_namesakes(changes), *_list_changed_storage(pair)], list(dict.fromkeys(notes)))


def _without_judged(pair: Pair, edit: StepEdit, judged: Sequence[Judged]) -> StepEdit:
    own = {each.key: each.decision.answer for each in judged if edit.part_name and edit.part_name in each.steps}
    others = [key for key in pair.base.definitions.keys if key not in own and key[0] != "lemma"]
    reported = [name for (kind, name), answer in own.items() if kind == "assertion" and answer is not Answer.PROVED]
    ghosts = _list_ghosts(pair, own) - _list_ghosts(pair, others)
    return edit._replace(judged_ghosts=ghosts, reported_assertions=frozenset(reported))


def _list_ghosts(pair: Pair, keys: Iterable[Key]) -> frozenset[str]:
    """Return the candidate's names for the ghosts on which some definitions of the base depend."""
    ghosts = list_monitored(part for key in keys for part in pair.base.definitions.get(key).parts)
    return frozenset(pair.renames.get(ghost, ghost) for ghost in ghosts)


def _decide(pair: Pair, edit: StepEdit, aspect: Aspect) -> Decision:
    if edit.new is None:
        return Decision(Answer.REFUTED)
    if edit.old.keeps_message != edit.new.keeps_message:
        verb = "no longer" if edit.old.keeps_message else "now"
        return Decision(Answer.UNKNOWN, (f"it {verb} leaves its message in the network",))
    if edit.old.is_fault and not edit.new.is_fault:
        return Decision(Answer.REFUTED, ("it is no longer marked as a failure",))
    if not edit.is_compiled:
        return Decision(Answer.UNKNOWN, ("it is not compiled",))
    return pair.implications.decide_step(edit, aspect)


def _describe(pair: Pair, edit: StepEdit, decision: Decision, examples: Examples) -> Weakening:
    """Return the entry for a step. Faults and initial states are premises, so a change of theirs is a weakening."""
    content, is_fault = _digest(pair, edit), edit.old.is_fault
    suffix = ", which is a fault" if is_fault else ""
    if edit.new is None:
        return Weakening(f"removed {edit.title}{suffix}", content, is_certain=is_fault, is_step=not is_fault)
    # An honest change must not hide a guard in the same step, so each aspect gets its own example.
    findings = {aspect: _find(pair, edit, aspect, decision, examples) for aspect in (Aspect.GUARD, Aspect.EFFECT)}
    findings[Aspect.SYNC] = _find_lost_sync(pair, edit, decision)
    if findings[Aspect.SYNC] or (findings[Aspect.GUARD] and edit.kind is StepKind.RESTART):
        is_fault, suffix = True, ", so that a fault is gone"
    found = list(dict.fromkeys(filter(None, findings.values())))
    is_premise = is_fault or edit.kind is StepKind.INITIAL
    return Weakening(
        f"changed {edit.title}{suffix}",
        content,
        tuple(line for lines in found or [_explain_doubt(decision)] for line in lines[1:]),
        is_certain=is_premise and bool(found),
        is_step=not is_premise,
        summary="; ".join(dict.fromkeys(lines[0] for lines in found or [_explain_doubt(decision)])),
    )


def _digest(pair: Pair, edit: StepEdit) -> object:
    """Return what an acceptance covers. The default or the bound of a new field decides as much as the code."""
    if edit.new is None or (program := pair.candidate.definitions.program) is None:
        return edit.old.digest, edit.new and edit.new.digest
    digests = CodeDigests(program, pair.candidate.version.protocol.parameters, NO_RENAMES)
    return edit.old.digest, edit.new.digest, digests.of_declarations(edit.new.functions)


def _changes_only_monitors(pair: Pair, edit: StepEdit, whole: Decision) -> bool:
    """Return whether a step has the effects that it had, so that the change is one of a property."""
    return whole.answer is Answer.REFUTED and _decide(pair, edit, Aspect.PROTOCOL).answer is Answer.PROVED


def _find_other_monitors(pair: Pair, edit: StepEdit) -> tuple[str, ...]:
    """Return the lines that show other assertions or ghosts in a state where a step has the effects that it had."""
    if edit.new is None or not edit.is_compiled:
        return ()
    old, new = pair.base.definitions, pair.candidate.definitions
    ghosts = {pair.renames.get(name, name) for name, keeping in old.storage.items() if keeping is StorageClass.GHOST}
    unread = ghosts - _list_ghosts(pair, old.keys)
    decision = _decide(pair, edit._replace(judged_ghosts=edit.judged_ghosts | unread), Aspect.MONITORS)
    if decision.answer is not Answer.UNKNOWN:
        return decision.lines
    for old_key, new_key in match_definitions(pair).items():
        kind, name = old_key
        is_unreported = kind == "assertion" and name not in edit.reported_assertions
        if _list_ghosts(pair, [old_key]) <= edit.judged_ghosts and not is_unreported:
            continue
        before = _list_surroundings(old.get(old_key), edit, pair.renames)
        if before and before != _list_surroundings(new.get(new_key), edit, NO_RENAMES):
            return (f"the code around them has changed, and there is no proof: {decision.lines[0]}",)
    return ()


def _list_surroundings(definition: Definition, edit: StepEdit, renames: Renames) -> set[tuple[str, str, str]]:
    """Return the forms of a definition's monitors in a step, with their tests, locals and helpers."""
    parts = [part.renamed(renames) for part in definition.parts if part.role != Role.EFFECT]
    own = {part.content for part in parts if part.step == edit.part_name and part.subject != MARKS}
    helpers = {part.content for part in parts if not part.step and part.role == Role.CONTEXT}
    return own | helpers if own else set()


def _find(pair: Pair, edit: StepEdit, aspect: Aspect, whole: Decision, examples: Examples) -> tuple[str, ...]:
    """Return the lines that show a difference in one aspect, preferably in a reachable state."""
    decision = _decide(pair, edit, aspect) if whole.answer is Answer.REFUTED else whole
    if decision.answer is Answer.PROVED:
        return ()
    return examples.find(edit, aspect) or (decision.lines if decision.answer is Answer.REFUTED else ())


def _explain_doubt(decision: Decision) -> tuple[str, ...]:
    if decision.answer is Answer.UNKNOWN:
        return (f"it is not proved to do what it did: {decision.lines[0]}",)
    return decision.lines


def _find_lost_sync(pair: Pair, edit: StepEdit, whole: Decision) -> tuple[str, ...]:
    """Return the lines that show a place at which only the base can be interrupted."""
    assert edit.new is not None
    can_crash = any(isinstance(fault, Crash) for fault in pair.base.instance.faults)
    before, now = _count_syncs(pair.base, edit.old.functions), _count_syncs(pair.candidate, edit.new.functions)
    if not (can_crash and before):
        return ()
    if now < before:
        return (f"it has {pluralise(now, 'sync point')} instead of {before}",)
    decision = _decide(pair, edit, Aspect.SYNC) if whole.answer is Answer.REFUTED else whole
    return decision.lines if decision.answer is Answer.REFUTED else ()


def _count_syncs(side: Side, functions: Sequence[str]) -> int:
    program = side.definitions.program
    return sum(isinstance(event.node, ir.Sync) for event in list_events(program, functions)) if program else 0


def _with_traces(change: Weakening, edit: StepEdit, stops: Stops) -> Weakening:
    titles = {f"{edit.cluster}.{version.name}".removeprefix(".") for version in (edit.old, edit.new) if version}
    clauses = [change.summary, *sorted({clause for title in titles for clause in stops.get(title, ())})]
    return change._replace(summary="; ".join(filter(None, clauses)))


def _merge_namesakes(changes: Sequence[Weakening]) -> Iterator[Weakening]:
    """Yield one entry for a handler of several classes of message. Its content covers them all."""
    for text in dict.fromkeys(change.text for change in changes):
        namesakes = [change for change in changes if change.text == text]
        shown = min(namesakes, key=lambda change: change.is_step)
        summary = "; ".join(dict.fromkeys(change.summary for change in namesakes if change.summary))
        yield shown._replace(content=[change.content for change in namesakes], summary=summary)


def _list_changed_storage(pair: Pair) -> Iterator[Weakening]:
    """Yield the fields to which a crash does something else. The initial states show most changes of a default."""
    old, new = pair.base.definitions, pair.candidate.definitions
    defaults = {make_name("field", cluster, field.name): value for cluster, field, value in list_fields(new.shape)}
    initialised: frozenset[str] = frozenset()
    if program := new.program:
        initialised = fields_written(program, *(program.functions[name] for name in program.initial))
    for cluster, field, default in list_fields(old.shape):
        name = make_name("field", cluster, field.name)
        own = pair.renames.get(name, name)
        path, before, now = split_name(own)[1], old.storage.get(name), new.storage.get(own)
        if before and now and before is not now:
            text = f"changed {'.'.join(path)} from {before.name.lower()} to {now.name.lower()}"
            yield Weakening(text, is_certain=False, is_step=True)
        is_hidden = bool(cluster) and path[-1] in initialised and own in defaults
        if is_hidden and encode_value(default, None, pair.renames) != encode_value(defaults[own]):
            text = f"changed the default of {'.'.join(path)}, which a crash may restore"
            yield Weakening(text, show(defaults[own]), is_certain=False, is_step=True)
