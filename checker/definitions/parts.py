"""The parts of a definition, and the comparison of two definitions up to renames.

A *form* is the digest of some code, followed by the names in it: `3f9a1c04be field:banks.last`. The digest leaves the
names out, so a rename keeps it. Traces store parts, so a change to any form needs a new `SCHEME`.
"""

from __future__ import annotations

import hashlib
import json
from collections import Counter, defaultdict
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from enum import StrEnum
from types import MappingProxyType
from typing import NamedTuple
from urllib.parse import quote, unquote

from ...models.language.errors import PLUMBING, as_written
from ..semantics.timers.timing import HIDDEN

SCHEME = 2
"""The version of the forms. A stored definition of another one is ignored."""

DIGEST_DIGITS = 10

Renames = Mapping[str, str]
"""The new name of each name that has changed."""

NO_RENAMES: Renames = MappingProxyType({})


def make_name(kind: str, *path: str) -> str:
    """Return a name such as `field:banks.last`."""
    return f"{kind}:{'.'.join(quote(item, safe='') for item in path if item)}"


def split_name(name: str) -> tuple[str, list[str]]:
    """Return the kind and the path of a name."""
    kind, _, path = name.partition(":")
    return kind, [unquote(item) for item in path.split(".")]


def rename(renames: Renames, kind: str, *path: str) -> str:
    """Return the new spelling of the last item of a name."""
    new = renames and renames.get(make_name(kind, *path))
    return split_name(new)[1][-1] if new else path[-1]


def list_names(*forms: str) -> list[str]:
    """Return the names in these forms."""
    return [word for form in forms for word in form.split() if ":" in word]


def digest_of(data: object) -> str:
    """Return the digest of JSON data."""
    return hashlib.sha256(json.dumps(data).encode()).hexdigest()[:DIGEST_DIGITS]


class FormBuilder:
    """The names of one form, which its data refers to by number."""

    def __init__(self) -> None:
        self._names: dict[str, int] = {}

    def refer(self, name: str) -> object:
        """Return the data that stands for a name."""
        return ["name", self._names.setdefault(name, len(self._names))]

    def finish(self, *data: object) -> str:
        """Return the form of some JSON data."""
        kinds = [split_name(name)[0] for name in self._names]
        return " ".join([digest_of([data, kinds]), *self._names])


def make_form(data: object, *names: str) -> str:
    """Return the form of JSON data that is about these names."""
    builder = FormBuilder()
    return builder.finish([builder.refer(name) for name in names], data)


class Role(StrEnum):
    """The meaning of a change in a part."""

    OWN = "own"
    """Code or a constant that only properties use."""
    RULE = "rule"
    """Code or a constant that the steps use too. A fix of the protocol may change it."""
    WRITE = "write"
    """A ghost write or an assertion in a step, or one of its tests."""
    EFFECT = "effect"
    """An assignment or send of the protocol in such a step, or one of its tests."""
    CONTEXT = "context"
    """Code of the protocol, which only matters as the counterpart of a part of the other version."""
    SETTING = "setting"
    """A fact that counts only if both versions have its subject. Its value is in `test`."""


class Part(NamedTuple):
    """One fact of a definition. The subject and the test are forms."""

    role: str
    step: str
    subject: str
    test: str = ""

    @property
    def content(self) -> tuple[str, str, str]:
        """The part without its role, which depends on other code."""
        return self.step, self.subject, self.test

    @property
    def names(self) -> list[str]:
        """The names in the part, in order."""
        return list_names(*self.content)

    @property
    def is_setting(self) -> bool:
        """Whether it stands for an argument of a declaration, and not for code. That of a root starts with a number."""
        is_digest = len(self.subject.partition(" ")[0]) == DIGEST_DIGITS
        return self.subject == MARKS or (self.role == Role.OWN and is_digest and not self.test)

    @property
    def is_meaning(self) -> bool:
        """Whether it stands for the declaration of a class or parameter that uncompiled code reaches."""
        return self.role == Role.SETTING and self.subject == make_form("meaning", *list_names(self.subject))

    def renamed(self, renames: Renames) -> Part:
        """Return the part with new names."""
        forms = (" ".join(renames.get(word, word) for word in form.split()) for form in self.content)
        return Part(self.role, *forms)


MARKS = "marks"
"""The subject of the decorators that tell a recovery goal how to treat a step."""

ANY_EFFECT = "any"
"""The subject of an effect that is the reason for its own test: an assignment to a field that the test reads."""


class Definition(NamedTuple):
    """The parts of a property or premise. `known` has all names of its model."""

    parts: tuple[Part, ...]
    known: frozenset[str]


class Changes(NamedTuple):
    """The parts that only one of two definitions has: those of the property alone, and those of shared rules."""

    own: tuple[Part, ...]
    rules: tuple[Part, ...]


def infer_renames(old: Definition, new: Definition, given: Renames) -> dict[str, str]:
    """Extend `given` by pairing parts that differ only in names which one version alone has.

    The first parts decide, so those with the most evidence should come first.
    """
    renames = dict(given)
    by_shape = defaultdict[object, list[Part]](list)
    for part in new.parts:
        by_shape[_shape_of(part)].append(part)
    for part in old.parts:
        if all(name in new.known or name in renames for name in part.names):
            continue
        for other in by_shape[_shape_of(part)]:
            extended = _extend(renames, zip(part.names, other.names, strict=False), old.known, new.known)
            if extended is not None:
                renames = extended
                break
    return renames


def _shape_of(part: Part) -> object:
    if not part.subject:  # a step may get a new name and new code at once, and must not pass for a new step then
        return "step"
    return tuple(tuple(word.partition(":")[0] for word in form.split()) for form in part.content)


def _extend(
    renames: Renames, pairs: Iterable[tuple[str, str]], old_names: Collection[str], new_names: Collection[str]
) -> dict[str, str] | None:
    """Return the renames with these pairs, or None if one of them cannot be a rename."""
    extended = dict(renames)
    for old, new in pairs:
        if extended.get(old, old) == new:
            continue
        if old in extended or old in new_names or new in old_names or new in extended.values():
            return None
        extended[old] = new
    return extended


def most_names_first(parts: Iterable[Part]) -> tuple[Part, ...]:
    """Return distinct parts in the order in which `infer_renames` should see them."""
    return tuple(sorted(dict.fromkeys(parts), key=lambda part: -len(part.names)))


def list_changes(old: Definition, new: Definition, given: Renames) -> Changes:
    """Return what an edit has changed in a definition, with the new names."""
    renames = infer_renames(old, new, given)
    old_parts = tuple(part.renamed(renames) for part in old.parts)
    old = Definition(old_parts, frozenset(renames.get(name, name) for name in old.known))
    gone, added = list(_list_unmatched(old, new)), list(_list_unmatched(new, old))
    rules = [part for part in (*gone, *added) if part.role == Role.RULE]
    if gone and all(part.role == Role.RULE for part in gone):
        # Only a changed rule can have brought in other helpers, although the steps may no longer use it.
        subjects = {part.subject for part in old.parts if part.role == Role.OWN}
        rules += [part for part in added if part.role == Role.OWN and part.test and part.subject not in subjects]
    return Changes(tuple(part for part in (*gone, *added) if part not in rules), tuple(rules))


def _list_unmatched(version: Definition, other: Definition) -> Iterator[Part]:
    contents = {part.content for part in other.parts}
    settings = {(part.step, part.subject) for part in other.parts if part.role == Role.SETTING}
    unmatched = [part for part in version.parts if part.content not in contents]
    moved_effects = [part for part in unmatched if part.role == Role.EFFECT]
    for part in unmatched:
        if part.role == Role.WRITE:
            is_changed = not _belongs_to_protocol(part, moved_effects, other)
        elif part.role == Role.SETTING:
            is_changed = (part.step, part.subject) in settings
        else:
            is_changed = part.role not in (Role.EFFECT, Role.CONTEXT)
        if is_changed:
            yield part


def _belongs_to_protocol(write: Part, moved_effects: Sequence[Part], other: Definition) -> bool:
    """Return whether a write came or went with a whole step of the protocol, or its test with protocol code.

    The code must exist in both versions. Otherwise any new statement would hide a test that guards only the write.
    """
    effects = [effect for effect in moved_effects if effect.step == write.step]
    if write.step.startswith("step:") and write.step not in other.known:
        return bool(effects)
    if not write.test:
        return False
    for effect in effects:
        is_in_both = Part(Role.EFFECT, effect.step, effect.subject) in other.parts
        if effect.test == write.test and (is_in_both or effect.subject == ANY_EFFECT):
            return True
    return False


def list_causes(parts: Sequence[Part]) -> list[str]:
    """Return the helpers, constants, writes and marks that changed parts are about, in the user's words."""
    code = [part for part in parts if part.role in (Role.OWN, Role.RULE)]
    helpers = Counter(part.subject for part in code if part.test)
    # If the definition's own function has changed, a helper that only one version uses is a mere consequence.
    least = 1 if all(part.test for part in code) else 2
    names = [name for subject, count in helpers.items() if count >= least for name in list_names(subject)[:1]]
    spelled = [split_name(name)[1][-1] for name in names]
    spelled += [split_name(name)[1][0] for part in parts if part.is_meaning for name in list_names(part.subject)]
    causes = {as_written(name) for name in spelled if not name.endswith(PLUMBING) and not name.startswith(HIDDEN)}
    for part in parts:
        kind, path = split_name(part.step.partition(" ")[0])
        if kind == "step":
            causes.add(f"the marks of {'.'.join(path)}" if part.subject == MARKS else f"what {'.'.join(path)} records")
        elif kind not in ("", "function"):  # the name of an assertion says which function has it
            causes.add(f"what @{kind} records")
    return sorted(causes)
