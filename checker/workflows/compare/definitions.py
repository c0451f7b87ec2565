"""Find the changes that transitions do not show: properties, assumptions, constraints, assertions, storage classes."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Literal, NamedTuple

from ...definitions.interpreted import attribute_name
from ...definitions.model import Key
from ...definitions.parts import Changes, Part, list_causes, list_changes, split_name
from .pair import Pair
from .weakening import Weakening

_CLAIMS = ("property", "recovery goal", "assertion")
_PREMISES = ("assumption", "constraint", "fault condition", "ghost budget")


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
    return matches


def list_weaker_definitions(pair: Pair) -> Iterator[Weakening]:
    """Yield the claims that are gone or altered, and the premises that are new or altered. A rename is neither."""
    matches = match_definitions(pair)
    for key in pair.base.definitions.keys:
        if key in matches and key[0] in (*_CLAIMS, *_PREMISES):
            changes = _compare(pair, key, matches[key])
            parts = [*changes.own, *changes.rules]
            if parts:
                causes = ", ".join(list_causes(parts))
                text = f"changed {_describe(matches[key])}" + (f" (through {causes})" if causes else "")
                yield Weakening(text, _content(parts), may_be_fix=not changes.own)
        # An assertion may go with the step that has it.
        elif key[0] in _CLAIMS and (parts := list(_compare(pair, key, key).own)):
            yield Weakening(f"removed {_describe(key)}", _content(parts))
    for key in pair.candidate.definitions.keys:
        if key[0] in _PREMISES and key not in matches.values():
            yield Weakening(f"added {_describe(key)}", _content(list(pair.candidate.definitions.get(key).parts)))


def _compare(pair: Pair, old_key: Key, new_key: Key) -> Changes:
    old, new = pair.base.definitions.get(old_key), pair.candidate.definitions.get(new_key)
    changes = list_changes(old, new, pair.renames)
    if not any(changes):
        return changes
    # Code that is not compiled has no types, so it may mean a renamed member or another that has kept the name.
    attributes = {}
    for before, now in pair.renames.items():
        (kind, old_path), (_, new_path) = split_name(before), split_name(now)
        if kind in ("field", "item", "function") and old_path[-1] != new_path[-1]:
            attributes[attribute_name(old_path[-1])] = attribute_name(new_path[-1])
    renamed = list_changes(old, new, {**attributes, **pair.renames})
    return changes if any(renamed) else renamed


def _describe(key: Key) -> str:
    kind, name = key
    return f"{'method with assertions' if kind == 'assertion' else kind} {name}"


def _content(parts: list[Part]) -> object:
    return sorted(part.content for part in parts)
