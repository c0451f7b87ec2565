"""Immutable products: records, and records that travel."""

from __future__ import annotations

from dataclasses import dataclass
from typing import TypeVar, dataclass_transform

T = TypeVar("T")


@dataclass_transform(frozen_default=True)
def record(cls: type[T]) -> type[T]:
    """Make a class of annotated fields an immutable record; `dataclasses.replace` works on it.

    Equality and hash come from all fields and cannot be written by hand. `A | B` is the domain of the records of
    both classes, which `isinstance` tells apart.
    """
    return _made(cls)


@dataclass_transform(frozen_default=True)
def message(cls: type[T]) -> type[T]:
    """Make a class of annotated fields a message: an immutable record that processes can send.

    Messages are told apart by their class, even when their fields are equal. One that derives from another has its
    fields and more, and a handler of its own; methods, `sent` and `under_way` take it for one of the other, too.
    """
    made = _made(cls)
    MESSAGES.add(made)
    return made


def _made(cls: type[T]) -> type[T]:
    made = dataclass(frozen=True, slots=True)(cls)
    RECORDS.add(made)
    return made


def union_order(cls: type) -> tuple[str, str]:
    """Where a class stands among those of a union: to Python, `A | B` and `B | A` are the same."""
    return cls.__name__, cls.__module__


RECORDS: set[type] = set()
"""Every class made by `record` or `message`."""

MESSAGES: set[type] = set()
"""Every class made by `message`."""
