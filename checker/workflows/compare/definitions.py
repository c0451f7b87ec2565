"""Find the changes that transitions do not show: properties, assumptions, constraints, assertions, storage classes."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from typing import Literal, NamedTuple

from ...definitions.interpreted import with_attributes
from ...definitions.model import Key
from ...definitions.monitors import list_monitored
from ...definitions.parts import Changes, Part, list_causes, list_changes, split_name
from ...semantics.timers.timing import HIDDEN
from .implication.answers import Answer, Decision
from .pair import Pair
from .weakening import Weakening

_CLAIMS = ("property", "recovery goal", "assertion")
_PREMISES = ("assumption", "constraint", "fault condition")

_EVIDENT = Decision(Answer.REFUTED)
"""The decision about a change that needs no solver: a definition comes or goes, or its declaration is another."""


class DefinitionChange(NamedTuple):
    """A definition that was added, removed or changed, with the helpers and writes through which it has changed."""

    kind: str
    name: str
    change: Literal["added", "removed", "changed"]
    helpers: tuple[str, ...] = ()


def list_definition_changes(pair: Pair) -> Iterator[DefinitionChange]:
    """Yield the differences from the base. The comparison of states reports the fields that one version lacks."""
    old, new = pair.base.definitions, pair.candidate.definitions
    for key in dict.fromkeys([*old.keys, *new.keys]):
        if key not in new.keys:
            yield DefinitionChange(*key, "removed")
        elif key not in old.keys:
            yield DefinitionChange(*key, "added")
        elif any(changes := _compare(pair, key, key)):
            yield DefinitionChange(*key, "changed", tuple(list_causes([*changes.own, *changes.rules])))
    for name, keeping in old.storage.items():
        own = pair.renames.get(name, name)
        if new.storage.get(own, keeping) is not keeping:
            yield DefinitionChange("storage", ".".join(split_name(own)[1]), "changed")


def match_definitions(pair: Pair) -> dict[Key, Key]:
    """Return the candidate's key for each definition of the base that it still has, perhaps under a new name."""
    old, new = pair.base.definitions, pair.candidate.definitions
    matches = {key: key for key in old.keys if key in new.keys}
    for key in old.keys:
        unused = [other for other in new.keys if other[0] == key[0] and other not in matches.values()]
        for other in unused if key not in matches and old.get(key).parts else ():
            if not _compare(pair, key, other).own:
                matches[key] = other
                break
    # A property may get a new name and a new spelling at once.
    for key in old.keys:
        added = [other for other in new.keys if other[0] == key[0] and other not in (*old.keys, *matches.values())]
        for other in added if key not in matches and key[0] in ("property", "recovery goal") else ():
            changes = _compare(pair, key, other)
            if _decide(pair, key, other, [*changes.own, *changes.rules]).answer is Answer.PROVED:
                matches[key] = other
                break
    return matches


class Judged(NamedTuple):
    """A definition whose digests have changed, and whether it says as much as before."""

    key: Key
    weakening: Weakening
    decision: Decision
    steps: frozenset[str] = frozenset()
    """The steps in which its ghost writes or assertions have changed."""
    is_edited: bool = True
    """False if only a declaration that it can reach has changed."""


def judge_definitions(pair: Pair) -> Iterator[Judged]:
    """Yield the claims that are gone or altered, and the premises that are new or altered. A rename is neither."""
    matches = match_definitions(pair)
    for key in pair.base.definitions.keys:
        if key in matches and key[0] in (*_CLAIMS, *_PREMISES):
            changes = _compare(pair, key, matches[key])
            parts = [*changes.own, *changes.rules]
            if parts:
                causes = ", ".join(list_causes(parts))
                text = f"changed {_describe(matches[key])}" + (f" (through {causes})" if causes else "")
                yield _explain(key, Weakening(text, _content(parts)), _decide(pair, key, matches[key], parts), parts)
        # An assertion may go with the step that has it, or move to another method.
        elif key[0] in _CLAIMS and (parts := list(_compare(pair, key, key).own)):
            decision = _decide(pair, key, key, ()) if key[0] == "assertion" else _EVIDENT
            if decision.answer is Answer.UNKNOWN:
                decision = _EVIDENT
            yield _explain(key, _describe_removal(pair, key, parts), decision, parts)
    for key in pair.candidate.definitions.keys:
        if key[0] in _PREMISES and key not in matches.values():
            parts = list(pair.candidate.definitions.get(key).parts)
            yield Judged(key, Weakening(f"added {_describe(key)}", _content(parts)), _EVIDENT)
    yield from _judge_new_steps(pair)


def _decide(pair: Pair, old_key: Key, new_key: Key, changed: Sequence[Part]) -> Decision:
    if any(part.is_setting for part in changed):
        return _EVIDENT
    return pair.implications.decide(old_key, new_key)


def _explain(key: Key, weakening: Weakening, decision: Decision, parts: Sequence[Part] = ()) -> Judged:
    steps = frozenset(part.step for part in parts)
    is_edited = not parts or not all(part.is_meaning for part in parts)
    if decision.answer is Answer.UNKNOWN:
        details = (f"whether it says less is not known: {decision.lines[0]}",)
        return Judged(key, weakening._replace(details=details, is_certain=False), decision, steps, is_edited)
    return Judged(key, weakening._replace(details=decision.lines), decision, steps, is_edited)


def _judge_new_steps(pair: Pair) -> Iterator[Judged]:
    """Yield the new steps that erase what a monitor has recorded. The digests let such a step write any ghost."""
    old, new = pair.base.definitions, pair.candidate.definitions
    if old.compiled is None or new.compiled is None:
        return
    known = {pair.renames.get(name, name) for name in old.outline.known}
    claims = [part for key in old.keys if key[0] in _CLAIMS for part in old.get(key).parts]
    ghosts = {pair.renames.get(ghost, ghost) for ghost in list_monitored(claims)}
    for step in new.compiled.steps:
        if not step.name.startswith("step:") or step.name in known or not step.has_effects:
            continue
        for ghost in sorted(ghosts.intersection(name for event in step.events for name in event.targets)):
            field = split_name(ghost)[1][-1]
            if field.startswith(HIDDEN):
                continue
            decision = pair.implications.decide_kept(ghost, step.name)
            if decision.answer is not Answer.PROVED:
                text = f"the new step {'.'.join(split_name(step.name)[1])} can take back what {field} has recorded"
                content = [part.test for part in new.list_steps() if part.step == step.name]
                yield _explain(("ghost", field), Weakening(text, content), decision)


def _compare(pair: Pair, old_key: Key, new_key: Key) -> Changes:
    old, new = pair.base.definitions.get(old_key), pair.candidate.definitions.get(new_key)
    changes = list_changes(old, new, pair.renames)
    if not any(changes):
        return changes
    # Code that is not compiled has no types, so it may mean a renamed member or another that has kept the name.
    renamed = list_changes(old, new, with_attributes(pair.renames))
    return changes if any(renamed) else renamed


def _describe_removal(pair: Pair, key: Key, parts: list[Part]) -> Weakening:
    kind, name = key
    weakening = Weakening(f"removed {_describe(key)}", _content(parts))
    if kind != "assertion":
        return weakening
    code = pair.base.definitions.compiled
    lines = [f"`{place.source().strip()}`" for place in code.locate_assertions(name)] if code else []
    text = f"removed the assertion {lines[0]} of {name}" if len(lines) == 1 else f"removed the assertions of {name}"
    return weakening._replace(text=text, summary="; ".join(lines) if lines[1:] else "", former_text=weakening.text)


def _describe(key: Key) -> str:
    kind, name = key
    return f"{'method with assertions' if kind == 'assertion' else kind} {name}"


def _content(parts: list[Part]) -> object:
    return sorted(part.content for part in parts)
