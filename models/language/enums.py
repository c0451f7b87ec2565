"""The values of an `Enum` annotation."""

from __future__ import annotations

from enum import Enum


def enum_members[E: Enum](cls: type[E]) -> tuple[E, ...]:
    """Return the distinct named members of an enum.

    Iterating over a `Flag` omits its zero and composite members. They come last here.
    """
    return tuple(dict.fromkeys((*cls, *cls.__members__.values())))
