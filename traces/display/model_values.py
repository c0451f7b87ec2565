"""Deterministic formatting of model values, parameters, counts and source paths."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterable, Mapping
from dataclasses import fields, is_dataclass
from enum import Enum
from pathlib import Path
from typing import Any

from ...checker.semantics.domains.sparse_map import SparseMap
from ...models.language import Cluster, Map, Process, Protocol, Ref, Sent, Symbol
from ...models.language.origins import PACKAGE_ROOT
from ...models.language.parameters import format_parameter_value
from ...models.language.records import is_named_tuple, record_fields
from ...models.language.timers import RunningTimer


def show(value: Any) -> str:
    """Format a value on one line, identically on every machine."""
    match value:
        case Enum():
            return printable(value.name)
        case Ref() | Symbol() | bool() | int() | None | str() | RunningTimer():
            return repr(value)
        case Sent():
            return f"{show(value.message)} from {show(value.sender)} to {show(value.to)}"
        case Process():
            return repr(value.id)
        case Protocol():
            return type(value).__name__
        case SparseMap():
            return show(value.ordered)
        case Map() | dict():
            return "{" + ", ".join(f"{show_member(k)}: {show(v)}" for k, v in value.items()) + "}"
        case frozenset() | set():
            return "{" + ", ".join(map(show_member, order_values(value))) + "}"
        case tuple() if is_named_tuple(type(value)):
            return format_keyword_call(type(value).__name__, zip(record_fields(type(value)), value, strict=True))
        case tuple() | list() | Cluster():
            # A state stores a list as a tuple, so the two look alike.
            return "[" + ", ".join(map(show, value)) + "]"
    if is_dataclass(value) and not isinstance(value, type):
        return format_keyword_call(type(value).__name__, ((f.name, getattr(value, f.name)) for f in fields(value)))
    return re.sub(r" at 0x[0-9a-f]+", "", repr(value))


def show_member(value: Any) -> str:
    """Format a key or a member of a set. A tuple there is rarely a stored list."""
    return "(" + ", ".join(map(show, value)) + ")" if type(value) is tuple else show(value)


def printable(text: str) -> str:
    """Escape control characters and line breaks as Python does."""
    if text.isprintable():
        return text
    return "".join(c if c.isprintable() else repr(c)[1:-1] for c in text)


def format_keyword_call(name: str, arguments: Iterable[tuple[str, Any]]) -> str:
    """Format a record, message or action call: `Vote(term=1, granted=True)`."""
    return f"{name}({', '.join(f'{n}={show(v)}' for n, v in arguments)})"


def format_bounds(parameters: Mapping[str, object], format_value: Callable[[Any], str] = format_parameter_value) -> str:
    """Format parameters as `servers=3 terms=2`."""
    return " ".join(f"{name}={format_value(value)}" for name, value in parameters.items())


def format_changes(parameters: Mapping[str, object], given: Mapping[str, object]) -> str:
    """Return a suffix such as ` (with terms=3)`, or an empty string if no parameter differs from its `given` value."""
    changed = [f"{name}={value}" for name, value in parameters.items() if value != given[name]]
    return f" (with {', '.join(changed)})" if changed else ""


def pluralise(number: int, noun: str) -> str:
    """Format a count as `1 step` or `1,234 steps`."""
    return f"{number:,} {noun}{'' if number == 1 else 's'}"


def order_values(values: Iterable[Any]) -> list[Any]:
    """Return the values as a list, sorted if they come from a set."""
    if isinstance(values, set | frozenset):
        return sorted(values, key=lambda value: _natural(show(value)))
    return list(values)


def _natural(text: str) -> list[tuple[int, str]]:
    # servers[2] comes before servers[10]
    return [(int(part), "") if part.isdigit() else (-1, part) for part in re.split(r"(\d+)", text)]


def format_source_path(file: str) -> str:
    """Return a path relative to the current directory or, for library files, to the package.

    This keeps traces identical across machines.
    """
    path = Path(file).resolve()
    for base, prefix in ((Path.cwd(), ""), (PACKAGE_ROOT, "quorate/")):
        if path.is_relative_to(base):
            return prefix + path.relative_to(base).as_posix()
    return file
