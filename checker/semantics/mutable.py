"""Conversion between the immutable values in a state and the lists, sets and dicts that a model's methods see.

Every step gets its own copies ("thaw"), and what it leaves is copied back ("freeze"). No object is therefore shared
between states, processes or messages. A value of the wrong type is left as it is, for the domain check to report.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Sequence
from functools import cached_property
from typing import Any, ClassVar

from ...models.language import Map
from ...models.language.literals import StringLiteral
from . import domains as d
from .state import Locals

Conversion = Callable[[Any], Any]


def _hash_contents(collection: Iterable[Any]) -> int:
    return hash(frozenset(collection))


class _HashableList(list[Any]):
    __hash__: ClassVar[Any] = _hash_contents


class _HashableSet(set[Any]):
    __hash__: ClassVar[Any] = _hash_contents


class _HashableDict(dict[Any, Any]):
    __hash__: ClassVar[Any] = _hash_contents


def _unchanged(value: Any) -> Any:
    return value


def thawing(domain: d.Domain, maps: bool, hashable: bool = False) -> Conversion:
    """Return the function that copies a stored value for a method.

    With `maps`, each `Map` is copied too. A `hashable` copy can be a member of the set that `sent` returns.
    """
    parts = [thawing(part, maps, hashable) for part in domain.parts]
    match domain:
        case d.ListDomain():
            make_list = _HashableList if hashable else list
            if parts[0] is _unchanged:
                return make_list
            return lambda value: make_list(map(parts[0], value))
        case d.MutableSetDomain():
            return _HashableSet if hashable else set
        case d.SetDomain():
            return _unchanged
        case d.DictDomain():
            make_dict = _HashableDict if hashable else dict
            if parts[1] is _unchanged and not domain.boxed:
                return lambda value: make_dict(domain.entries(value))
            return lambda value: make_dict(
                (key, domain.unbox(parts[1](item))) for key, item in domain.entries(value).items()
            )
        case d.MapDomain() if parts[1] is not _unchanged:
            return lambda value: Map({key: parts[1](item) for key, item in value.items()})
        case d.MapDomain() if maps:
            return lambda value: value.copy() if type(value) is Map else Map(value)
    return _lift(domain, parts)


def freezing(domain: d.Domain) -> Conversion:
    """Return the function that turns what a method left into the value to store."""
    parts = [freezing(part) for part in domain.parts]
    match domain:
        case d.EnumDomain(cls) if issubclass(cls, StringLiteral):
            return lambda value: cls.__members__.get(value, value) if isinstance(value, str) else value
        case d.ListDomain():
            return lambda value: tuple(map(parts[0], value)) if isinstance(value, list | tuple) else value
        case d.MutableSetDomain() if parts[0] is _unchanged:  # a copy keeps the hashes of the members
            return lambda value: frozenset(value) if isinstance(value, set) else value
        case d.SetDomain() if parts[0] is not _unchanged:
            return lambda value: frozenset(map(parts[0], value)) if isinstance(value, set | frozenset) else value
        case d.DictDomain():
            return lambda value: _freeze_dict(domain, parts, value) if isinstance(value, dict) else value
        case d.MapDomain() if any(part is not _unchanged for part in parts):
            key, item = parts
            return lambda value: Map({key(k): item(v) for k, v in value.items()}) if type(value) is Map else value
    return _lift(domain, parts)


class _MisplacedNone:
    """A None in a dict whose values exclude it. No domain has it, whereas a stored None would mean "no such key"."""

    def __repr__(self) -> str:
        return "None"


MISPLACED_NONE = _MisplacedNone()


def _freeze_dict(domain: d.DictDomain, parts: Sequence[Conversion], value: dict[Any, Any]) -> Map[Any, Any]:
    stored = value
    if domain.boxed or any(part is not _unchanged for part in parts):
        stored = {parts[0](key): parts[1](domain.box(item)) for key, item in value.items()}
    if any(item is None for item in stored.values()):
        stored = {key: MISPLACED_NONE if item is None else item for key, item in stored.items()}
    return domain.store(stored)


def _lift(domain: d.Domain, parts: Sequence[Conversion]) -> Conversion:
    """Return the function that converts the components of an immutable value."""
    needed = [(number, part) for number, part in enumerate(parts) if part is not _unchanged]
    if not needed:
        return _unchanged
    match domain:
        case d.OptionalDomain():
            return lambda value: None if value is None else parts[0](value)
        case d.SequenceDomain():
            return lambda value: tuple(map(parts[0], value)) if type(value) is tuple else value
        case d.TupleDomain():
            return lambda value: _apply(needed, value) if type(value) is tuple and len(value) == len(parts) else value
        case d.RecordDomain(cls):
            names = domain.field_names
            return lambda value: (
                cls(*_apply(needed, (getattr(value, name) for name in names))) if type(value) is cls else value
            )
        case d.UnionDomain(items):
            by_class = {item.cls: part for item, part in zip(items, parts, strict=True)}
            return lambda value: by_class.get(type(value), _unchanged)(value)
    return _unchanged


def _apply(conversions: Sequence[tuple[int, Conversion]], values: Iterable[Any]) -> tuple[Any, ...]:
    converted = list(values)
    for number, convert in conversions:
        converted[number] = convert(converted[number])
    return tuple(converted)


class Converter:
    """The conversions for the fields of a class or the arguments of a method, if any `is_needed`."""

    def __init__(self, fields: Sequence[d.NamedDomain], maps: bool) -> None:
        self._arguments = fields, maps
        whole = d.TupleDomain(tuple(field.domain for field in fields))
        self.thaw: Callable[[Locals], Locals] = thawing(whole, maps)
        self.freeze: Callable[[Locals], Locals] = freezing(whole)
        self.is_needed = self.thaw is not _unchanged or self.freeze is not _unchanged

    @cached_property
    def by_field(self) -> dict[str, tuple[Conversion, Conversion]]:
        """The functions that thaw and freeze each field on its own."""
        fields, maps = self._arguments
        return {field.name: (thawing(field.domain, maps), freezing(field.domain)) for field in fields}

    def __reduce__(self) -> tuple[Any, ...]:
        return type(self), self._arguments  # workers send traces, and closures cannot be pickled


class MessageConverter:
    """The conversions for the messages of a protocol."""

    def __init__(self, messages: Sequence[d.RecordDomain], maps: bool) -> None:
        self._arguments = messages, maps
        whole = d.UnionDomain(tuple(messages))
        self.thaw, self.freeze = thawing(whole, maps), freezing(whole)
        self.thaw_hashable = thawing(whole, False, hashable=True)
        self.is_needed = self.thaw_hashable is not _unchanged

    def __reduce__(self) -> tuple[Any, ...]:
        return type(self), self._arguments  # workers send traces, and closures cannot be pickled
