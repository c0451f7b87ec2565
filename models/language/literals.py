"""`Literal` annotations, expressed by the types that the engines already have."""

from __future__ import annotations

import copyreg
from collections.abc import Iterable
from enum import EnumType, StrEnum
from functools import cache
from typing import Annotated, Any, cast

from .domains import Range


class _LiteralType(EnumType):
    """The type of the generated enums. It exists so that they can be pickled, although no module has their name."""


class StringLiteral(StrEnum, metaclass=_LiteralType):
    """The base of the enums that stand for `Literal["a", "b"]`. A member equals its string and has the same hash."""

    def __reduce_ex__(self, protocol: object) -> tuple[Any, ...]:
        return _member, (tuple(map(str, type(self))), str(self))

    def __repr__(self) -> str:
        return repr(str(self))


def string_enum(strings: Iterable[str]) -> type[StringLiteral]:
    """Return the enum of these strings, in alphabetical order. Raise `ValueError` for a name that `enum` reserves."""
    return _string_enum(tuple(sorted(set(map(str, strings)))))


@cache
def _string_enum(strings: tuple[str, ...]) -> type[StringLiteral]:
    if any(not string or string == "mro" or string[0] == string[-1] == "_" for string in strings):
        raise ValueError(f"{strings} cannot name the members of an enum")
    name = f"Literal[{', '.join(map(repr, strings))}]"
    return cast("type[StringLiteral]", cast(Any, StringLiteral)(name, [(string, string) for string in strings]))


def _reduce_enum(cls: Any) -> Any:
    return cls.__name__ if cls is StringLiteral else (string_enum, (tuple(map(str, cls)),))


copyreg.pickle(_LiteralType, _reduce_enum)


def _member(strings: tuple[str, ...], string: str) -> StringLiteral:
    return string_enum(strings)(string)


def expand_literal(values: tuple[object, ...], include_extras: bool) -> Any:
    """Return the annotation that means `Literal[values]`, or None unless they are strings or consecutive integers."""
    strings = [value for value in values if isinstance(value, str) and type(value) is str]
    numbers = sorted(value for value in values if isinstance(value, int) and type(value) is int)
    count = len(values) - (None in values)
    expanded: Any
    if numbers and len(numbers) == count == numbers[-1] - numbers[0] + 1:
        expanded = Annotated[int, Range(numbers[0], numbers[-1])] if include_extras else int
    elif strings and len(strings) == count:
        try:
            expanded = string_enum(strings)
        except ValueError:
            return None
    else:
        return None
    return expanded | None if None in values else expanded
