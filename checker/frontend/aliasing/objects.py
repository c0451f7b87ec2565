"""Abstract Python objects: what the IR's immutable values stand for in CPython.

The IR has a sequence where Python has a list, tuple, range or iterator, and likewise for sets and maps. A `Value`
records the objects that an expression may be, and those that its parts may be.
"""

from __future__ import annotations

import types
import typing
from collections.abc import Iterable, Iterator, Mapping
from functools import cache, reduce
from typing import Any, NamedTuple

from ....models.language import Map
from ....models.language.hints import type_hints
from ....models.language.records import is_record_like, record_fields
from ... import ir


class Object(NamedTuple):
    """An abstract object. Mutable objects and iterators have an identity, which views of them share.

    One identity can stand for all the items of a collection. The kind "repeated" marks that two may be the same.
    """

    kind: str
    identity: object = None


Step = str | int | tuple[type, str]
"""The way to a part: `ITEMS`, an index into a tuple, or the class and name of a record's field."""

Path = tuple[Step, ...]
ITEMS = "*"
"""The items of a sequence or set, or the values of a map."""


class Value(NamedTuple):
    """The objects that a value may be, and its parts. The unlisted parts of a plain object are plain."""

    objects: frozenset[Object]
    parts: Mapping[Step, Value] = types.MappingProxyType({})

    @property
    def kinds(self) -> set[str]:
        """The kinds of the outermost object."""
        return {found.kind for found in self.objects}

    def select(self, *kinds: str) -> frozenset[Object]:
        """Return the outermost objects of some kinds."""
        return frozenset(found for found in self.objects if found.kind in kinds)


IMMUTABLE = Object("plain")
PLAIN = Value(frozenset((IMMUTABLE,)))
"""A value that is immutable throughout, or a `Map` that must not change."""
NOTHING = Value(frozenset())
"""None, or the items of an empty list: a value that constrains nothing."""

ITERATORS = frozenset(("reversed", "enumerate", "zip", "a generator"))
UNHASHABLE = frozenset(("list", "set", "dict"))
MUTABLE = UNHASHABLE | {"Map"}


def create(kind: str, items: Value = NOTHING) -> Value:
    """Return a new collection."""
    if kind == "plain":
        return frozen({ITEMS: items})
    return Value(frozenset((Object(kind, object()),)), {ITEMS: items})


def frozen(parts: Mapping[Step, Value]) -> Value:
    """Return an immutable container with these parts."""
    if all(inner in (PLAIN, NOTHING) for inner in parts.values()):
        return PLAIN
    return Value(PLAIN.objects, parts)


def part(value: Value, step: Step) -> Value:
    """Return a part of a value."""
    if step in value.parts:
        return value.parts[step]
    if not isinstance(step, tuple):
        # A tuple of fixed length and a sequence are the same to Python.
        same = [inner for key, inner in value.parts.items() if not isinstance(key, tuple) and ITEMS in (key, step)]
        if same:
            return either(*same)
    # A record that needs a list, set or dict is never plain, so a plain one has another class.
    if IMMUTABLE in value.objects and not (isinstance(step, tuple) and _needs_mutable(*step)):
        return PLAIN
    return NOTHING


def items_of(value: Value, type_: ir.Type) -> Value:
    """Return what iteration yields."""
    if isinstance(type_, ir.MapT):
        return PLAIN
    return either(PLAIN, part(value, ITEMS)) if isinstance(type_, ir.SetT) else part(value, ITEMS)


def either(*values: Value) -> Value:
    """Join alternatives."""
    return reduce(_join, values, NOTHING)


def _join(one: Value, other: Value) -> Value:
    if one is NOTHING or one == other:
        return other
    steps = dict.fromkeys((*one.parts, *other.parts))
    return Value(one.objects | other.objects, {step: _join(part(one, step), part(other, step)) for step in steps})


def walk(value: Value, path: Path = ()) -> Iterator[tuple[Path, Object]]:
    """Yield every object in a value with the path to it."""
    yield from ((path, found) for found in value.objects)
    for step, inner in value.parts.items():
        yield from walk(inner, (*path, step))


def pairs(one: Value, other: Value) -> Iterator[tuple[Value, Value]]:
    """Yield two values, and their parts at each path."""
    yield one, other
    for step in dict.fromkeys((*one.parts, *other.parts)):
        yield from pairs(part(one, step), part(other, step))


def identities(value: Value) -> set[object]:
    """Return the identities of the mutable objects in a value."""
    return {found.identity for _, found in walk(value) if found.kind in MUTABLE}


def repeat(value: Value, shared: set[object]) -> Value:
    """Mark the objects with these identities as occurring more than once."""
    if not shared:
        return value
    marks = {Object("repeated", found.identity) for found in value.select(*MUTABLE) if found.identity in shared}
    return Value(value.objects | marks, {step: repeat(inner, shared) for step, inner in value.parts.items()})


def together(values: Iterable[Value]) -> list[Value]:
    """Return values that go into one container, with the objects that they share marked."""
    every, seen, shared = list(values), set[object](), set[object]()
    for own in map(identities, every):
        shared |= seen & own
        seen |= own
    return [repeat(value, shared) for value in every]


def extend(value: Value, path: Path, new: Value) -> Value:
    """Add alternatives at a path."""
    if not path:
        return either(value, new)
    steps = [step for step in value.parts if not isinstance(step, tuple) and ITEMS in (step, path[0])] or path[:1]
    return Value(value.objects, {**value.parts, **{step: extend(part(value, step), path[1:], new) for step in steps}})


def renew(value: Value, tokens: dict[object, object] | None = None) -> Value:
    """Return a value of the same form whose objects are new."""
    if tokens is None:
        tokens = {identity: object() for identity in identities(value)}
    own = frozenset(found._replace(identity=tokens.get(found.identity, found.identity)) for found in value.objects)
    return Value(own, {step: renew(inner, tokens) for step, inner in value.parts.items()})


def views(value: Value) -> frozenset[Object]:
    """Return the dependencies of a view or iterator that reads a collection later."""
    return value.select("view", "reads") | {Object("view", found.identity) for found in value.select(*MUTABLE)}


def declared(hint: Any, maps: bool, origin: object = None, path: Path = ()) -> Value:
    """Return the value that a step finds in a field or argument. The identities are pairs of `origin` and a path.

    With `maps`, each `Map` is the step's own copy and may be changed.
    """
    generic, arguments = typing.get_origin(hint), typing.get_args(hint)

    def inner(step: Step, of: Any) -> Value:
        return declared(of, maps, origin, (*path, step))

    if generic is typing.Annotated:
        return declared(arguments[0], maps, origin, path)
    if generic in (typing.Union, types.UnionType):
        return either(
            *(declared(argument, maps, origin, path) for argument in arguments if argument is not types.NoneType)
        )
    if generic in (list, set, dict) or (maps and generic is Map):
        items = PLAIN if generic is set else inner(ITEMS, arguments[-1])
        return Value(frozenset((Object(generic.__name__, (origin, path)),)), {ITEMS: items})
    if generic is Map or (generic is tuple and Ellipsis in arguments):
        return frozen({ITEMS: inner(ITEMS, arguments[generic is Map])})
    if generic is tuple:
        return frozen({index: inner(index, argument) for index, argument in enumerate(arguments)})
    if is_record_like(hint):
        return frozen({(hint, name): inner((hint, name), field) for name, field in field_hints(hint).items()})
    return PLAIN


def forget_field_hints() -> None:
    """Drop the cached annotations of records, since a name in them may have another value by now."""
    field_hints.cache_clear()
    _needs_mutable.cache_clear()


@cache
def field_hints(record: type) -> Mapping[str, Any]:
    """Return the annotations of a record's fields."""
    hints = type_hints(record, include_extras=True)
    return {name: hints.get(name) for name in record_fields(record)}


@cache
def _needs_mutable(record: type, name: str) -> bool:
    return declared(field_hints(record).get(name), False) != PLAIN
