"""The values of a trace as trees, and the items in which two of them differ.

Consecutive states share most of their parts, so each distinct value is stored once and named by its number. Two values
are equal if their numbers are.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Iterator, Mapping
from difflib import SequenceMatcher
from typing import Any, Literal, NamedTuple

from ...display.encoded_values import format_encoded, format_envelope, is_reset
from ...display.model_values import printable
from ...errors import Json
from ...stored.encoded import EncodedPairs, EncodedRecord, EncodedSet, EncodedTuple

Kind = Literal["record", "map", "list", "set"]

Path = tuple[str, ...]
"""The keys that lead to an item. In a list or set, a key is a position."""


class Container(NamedTuple):
    """A value with parts. Its text is that of its `items`, each a key and a number, between `start` and `end`."""

    kind: Kind
    start: str
    end: str
    items: tuple[tuple[str, int], ...]


class Change(NamedTuple):
    """The numbers of an item before and after a step. A new item has no `old` one, and a removed item no `new` one."""

    path: Path
    old: int | None
    new: int | None


class ValueTable:
    """The distinct values of a trace. Each is a `Container`, or the text of a value without parts."""

    def __init__(self) -> None:
        self.values: list[str | Container] = []
        self._numbers: dict[str | Container, int] = {}

    def add(self, value: Json) -> int:
        """Return the number of an encoded value."""
        match value:
            case EncodedSet():
                return self.add_sequence("set", "{", "}", map(self.add, value))
            case EncodedPairs():
                return self._add_map((format_encoded(key), item) for key, item in value)
            case EncodedTuple():
                return self.add_sequence("list", "(", ")", map(self.add, value))
            case list():
                return self.add_sequence("list", "[", "]", map(self.add, value))
            case EncodedRecord():
                return self.add_fields(value, f"{value.name}(", ")")
            case {"type": name, "fields": dict(fields), **rest} if not rest:
                return self.add_fields(fields, f"{format_encoded(name)}(", ")")
            case dict():
                return self._add_map((printable(key), item) for key, item in value.items())
        return self._number(format_encoded(value))

    def add_message(self, message: Mapping[str, Any]) -> int:
        """Return the number of an encoded message with its sender and receiver."""
        if is_reset(message):
            return self._number(format_envelope(message))
        return self.add_fields(message["fields"], f"{message['type']}(", f") from {message['src']} to {message['dst']}")

    def add_fields(self, fields: Mapping[str, Json], start: str = "", end: str = "") -> int:
        """Return the number of a record of encoded values."""
        return self.add_record({printable(name): self.add(item) for name, item in fields.items()}, start, end)

    def add_record(self, numbers: Mapping[str, int], start: str = "", end: str = "") -> int:
        """Return the number of a record of values that the table has."""
        return self._number(Container("record", start, end, tuple(numbers.items())))

    def add_sequence(self, kind: Kind, start: str, end: str, numbers: Iterable[int]) -> int:
        """Return the number of a list or set of values that the table has."""
        items = tuple((str(position), number) for position, number in enumerate(numbers))
        return self._number(Container(kind, start, end, items))

    def _add_map(self, entries: Iterable[tuple[str, Json]]) -> int:
        return self._number(Container("map", "{", "}", tuple((key, self.add(item)) for key, item in entries)))

    def _number(self, value: str | Container) -> int:
        if value not in self._numbers:
            self._numbers[value] = len(self.values)
            self.values.append(value)
        return self._numbers[value]

    def compare(self, old: int | None, new: int | None, path: Path = ()) -> Iterator[Change]:
        """Yield the innermost items in which two values differ."""
        if old == new:
            return
        before, after = self._find_container(old), self._find_container(new)
        if not (before and after and (before.kind, before.start, before.end) == (after.kind, after.start, after.end)):
            yield Change(path, old, new)
            return
        for key, was, now in self._pair_items(before, after):
            yield from self.compare(was, now, (*path, key))

    def _find_container(self, number: int | None) -> Container | None:
        value = None if number is None else self.values[number]
        return value if isinstance(value, Container) else None

    def _pair_items(self, before: Container, after: Container) -> Iterator[tuple[str, int | None, int | None]]:
        if after.kind == "set":
            yield from ((key, number, None) for key, number in _subtract(before, after))
            yield from ((key, None, number) for key, number in _subtract(after, before))
        elif after.kind == "list" and not self._keeps_positions(before, after):
            yield from _align([number for _, number in before.items], [number for _, number in after.items])
        else:
            old, new = dict(before.items), dict(after.items)
            yield from ((key, old.get(key), new.get(key)) for key in old | new)

    def _keeps_positions(self, before: Container, after: Container) -> bool:
        """Return whether a list changes as a vector does, such as `[0, 1]` to `[1, 0]`, and not as a queue."""
        if len(before.items) != len(after.items):
            return False
        changed = [new[1] for old, new in zip(before.items, after.items, strict=True) if old != new]
        return len(changed) == 1 or not any(map(self._find_container, changed))


def _subtract(one: Container, other: Container) -> Iterator[tuple[str, int]]:
    """Yield the members that only the first set has. A network may have several copies of a message."""
    unmatched = Counter(number for _, number in other.items)
    for key, number in one.items:
        if unmatched[number]:
            unmatched[number] -= 1
        else:
            yield key, number


def _align(old: list[int], new: list[int]) -> Iterator[tuple[str, int | None, int | None]]:
    """Pair the items of two lists, so that a queue that loses its head has one change."""
    for _, old_start, old_end, new_start, new_end in SequenceMatcher(None, old, new, autojunk=False).get_opcodes():
        removed, added = range(old_start, old_end), range(new_start, new_end)
        if len(removed) == len(added):
            yield from ((str(now), old[was], new[now]) for was, now in zip(removed, added, strict=True))
        else:
            yield from ((str(position), old[position], None) for position in removed)
            yield from ((str(position), None, new[position]) for position in added)
