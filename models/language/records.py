"""Immutable records and messages."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass, fields, is_dataclass
from typing import dataclass_transform, overload

from .hints import defer_annotations


@dataclass_transform(frozen_default=True)
def record[T](cls: type[T]) -> type[T]:
    """Turn a class with annotated fields into an immutable record that supports `dataclasses.replace`.

    Equality and hashing use all fields and cannot be overridden. `A | B` is a union of record types; narrow it with
    `isinstance`.
    """
    return _make_record(cls)


@overload
def message[T](cls: type[T]) -> type[T]: ...
@overload
def message[T](*, signed: bool) -> Callable[[type[T]], type[T]]: ...
@dataclass_transform(frozen_default=True)
def message[T](cls: type[T] | None = None, *, signed: bool = False) -> type[T] | Callable[[type[T]], type[T]]:
    """Turn a class with annotated fields into a message, which is a record that processes can send.

    Messages of different classes are never equal. A subclass inherits the fields and needs its own handler. Methods,
    `sent` and `under_way` also accept it as an instance of its base.

    Anyone can forward a message declared with `@message(signed=True)`, so `heard` counts it whoever it was sent to.
    Subclasses are signed too.
    """

    def declare(plain: type[T]) -> type[T]:
        made = _make_record(plain)
        MESSAGES.add(made)
        if signed or not _SIGNED.isdisjoint(made.__mro__):
            _SIGNED.add(made)
        return made

    return declare if cls is None else declare(cls)


def is_signed(cls: type) -> bool:
    """Return whether a class is a signed message."""
    return cls in _SIGNED


def _make_record[T](cls: type[T]) -> type[T]:
    made = dataclass(frozen=True, slots=True)(cls)
    defer_annotations(made)
    RECORDS.add(made)
    return made


def is_named_tuple(cls: object) -> bool:
    """Return whether a class was defined with `NamedTuple`."""
    return isinstance(cls, type) and issubclass(cls, tuple) and hasattr(cls, "_fields")


def is_record_like(cls: object) -> bool:
    """Return whether a class is a dataclass or a named tuple, even one that cannot be a record."""
    return isinstance(cls, type) and (is_dataclass(cls) or is_named_tuple(cls))


def is_frozen_dataclass(cls: object) -> bool:
    """Return whether a class itself is declared with `record`, `message` or `dataclass(frozen=True)`."""
    options = vars(cls).get("__dataclass_params__") if isinstance(cls, type) else None
    return options is not None and bool(options.frozen and options.eq and options.init)


def record_fields(cls: type) -> tuple[str, ...]:
    """Return the field names of a dataclass or named tuple, in order."""
    return tuple(field.name for field in fields(cls)) if is_dataclass(cls) else tuple(getattr(cls, "_fields", ()))


def union_order(cls: type) -> tuple[str, str]:
    """Return the sort key of a union member. Python does not distinguish `A | B` from `B | A`."""
    return cls.__name__, cls.__module__


RECORDS: set[type] = set()
"""Every class made by `record` or `message`."""

MESSAGES: set[type] = set()
"""Every class made by `message`."""

_SIGNED: set[type] = set()
