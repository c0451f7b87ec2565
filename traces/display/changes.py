"""Differences between consecutive states."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any, NamedTuple, TypeGuard

from ...checker.semantics.timers.timing import TAG, declared_only
from ..errors import Json
from ..stored.encoded import EncodedDict, EncodedDictPairs, EncodedPairs, EncodedRecord, EncodedSet
from .encoded_values import format_encoded
from .model_values import printable

LONG_CHANGE = 60
"""The characters beyond which a change of a list leaves out the items that stay."""


class FieldChange(NamedTuple):
    """The old and new value at a path such as `servers[0].next_index[servers[1]]`."""

    owner: str
    path: str
    old: Json
    new: Json

    @property
    def is_budget(self) -> bool:
        """Whether it is the number of faults that are left, as in `crash left`. No field has a space in its name."""
        return not self.owner and self.path.endswith(" left")

    def describe(self) -> str:
        """Return `old -> new` or, for a set or dict, the members that it gains and loses."""
        old, new = _format_members(self.old), _format_members(self.new)
        if old is None or new is None:
            return f"{format_encoded(self.old)} -> {format_encoded(self.new)}"
        gained, lost = [item for item in new if item not in old], [item for item in old if item not in new]
        return "; ".join(f"{verb} {', '.join(items)}" for verb, items in (("gains", gained), ("loses", lost)) if items)

    def narrowed(self) -> Iterator[FieldChange]:
        """Yield the parts of a list that change, such as `log[2].term` or `log[3:]`, or else this change."""
        old, new = self.old, self.new
        if isinstance(old, EncodedRecord) and isinstance(new, EncodedRecord):
            for name in new:
                if old[name] != new[name]:
                    yield from FieldChange(self.owner, f"{self.path}.{name}", old[name], new[name]).narrowed()
        elif _is_sequence(old) and _is_sequence(new):
            yield from self._narrow_sequence(old, new)
        else:
            yield self

    def _narrow_sequence(self, old: list[Json], new: list[Json]) -> Iterator[FieldChange]:
        changed = [index for index, (was, now) in enumerate(zip(old, new, strict=False)) if was != now]
        kept = changed[0] if changed else min(len(old), len(new))
        if len(old) == len(new) and len(changed) == 1:
            yield from FieldChange(self.owner, f"{self.path}[{kept}]", old[kept], new[kept]).narrowed()
        elif kept > 0 and len(self.describe()) > LONG_CHANGE:
            yield FieldChange(self.owner, f"{self.path}[{kept}:]", old[kept:], new[kept:])
        else:
            yield self


def _is_sequence(value: Json) -> TypeGuard[list[Json]]:
    return isinstance(value, list) and not isinstance(value, EncodedSet | EncodedPairs)


def _format_members(value: Json) -> list[str] | None:
    if isinstance(value, EncodedDict):
        return [format_encoded({key: item}) for key, item in value.items()]
    if isinstance(value, EncodedDictPairs):
        return [format_encoded(EncodedPairs([pair])) for pair in value]
    if isinstance(value, EncodedSet):
        return list(map(format_encoded, value))
    return None


def diff_states(before: dict[str, Any] | None, after: dict[str, Any] | None) -> Iterator[FieldChange]:
    """Yield the changes between two encoded states: shared fields, then processes, then faults.

    Yield nothing if either state is None. The network is omitted because it follows from the messages sent.
    """
    if before is None or after is None:
        return
    yield from diff_fields("", before["shared"], after["shared"])
    for process, fields in after["processes"].items():
        yield from diff_fields(process, before["processes"][process], fields)
    for old, new in zip(before["faults"], after["faults"], strict=True):
        for name in new:
            if old[name] != new[name]:
                yield FieldChange("", f"{new['kind']} {name}", old[name], new[name])


def list_changed_parts(before: dict[str, Any] | None, after: dict[str, Any] | None) -> list[FieldChange]:
    """Return `diff_states` as people read it: down to the item of a list that changes."""
    return [part for change in diff_states(before, after) for part in change.narrowed()]


def diff_fields(owner: str, old: dict[str, Json], new: dict[str, Json]) -> Iterator[FieldChange]:
    """Yield the changes between the encoded fields of a process, or of the protocol if `owner` is empty."""
    for name in declared_only(new):
        path = f"{owner}.{name}" if owner else name
        if TAG + name in old and TAG + name in new:
            yield from _diff_timers(owner, path, (old[name], new[name]), (old[TAG + name], new[TAG + name]))
        else:
            yield from _diff_values(owner, path, old[name], new[name])


def _diff_timers(owner: str, path: str, values: tuple[Any, Any], tags: tuple[Any, Any]) -> Iterator[FieldChange]:
    """Yield the changes of a timer, or of a map of them, given its values and tags before and after a step."""
    old, new = values
    if isinstance(new, dict):
        for peer in new:
            yield from _diff_timers(owner, f"{path}[{peer}]", (old[peer], new[peer]), (tags[0][peer], tags[1][peer]))
    elif old and new and tags[0] != tags[1]:
        yield FieldChange(owner, path, old, f"another {new}")
    elif old != new:
        yield FieldChange(owner, path, old, new)


def _diff_values(owner: str, path: str, old: Json, new: Json) -> Iterator[FieldChange]:
    if old == new:
        return
    was, now = _as_mapping(old), _as_mapping(new)
    if was and now and was.keys() == now.keys():
        for name in now:
            yield from _diff_values(owner, f"{path}[{printable(name)}]", was[name], now[name])
    else:
        yield FieldChange(owner, path, old, new)


def _as_mapping(data: Json) -> dict[str, Json] | None:
    """Return a record or map as a dict, including a map encoded as key-value pairs."""
    if isinstance(data, EncodedPairs):
        return {format_encoded(key): item for key, item in data}
    return data if isinstance(data, dict) else None
