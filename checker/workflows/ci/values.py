"""Parsers for configuration values."""

from __future__ import annotations

import re
from collections.abc import Callable, Mapping
from typing import Any, assert_never

from ....models.language import ModelError
from ....models.language.diagnostics import parse_acceptances
from ....models.language.errors import suggest_names
from ...loading.durations import parse_seconds
from ...loading.memory_sizes import parse_bytes
from ...pipeline.requests.options import Choice, Duration, Folder, Integer, Memory, Switch, Text, Texts, Value
from ...pipeline.requests.request import OPTIONS


class InvalidConfigValue(Exception):
    """An invalid value. The message describes the expected value, and `instead` suggests a correction."""

    def __init__(self, expected: str, instead: str = "") -> None:
        super().__init__(expected)
        self.instead = instead


def _string(value: object) -> str:
    if isinstance(value, str) and value.strip():
        return value
    raise InvalidConfigValue("a non-empty string")


def _path(value: object) -> str:
    text = _string(value)
    if "\0" in text or len(text.encode()) > 2048 or any(len(part.encode()) > 255 for part in text.split("/")):
        raise InvalidConfigValue("a path of at most 2,048 bytes, with no part above 255 bytes")
    return text


def _name(value: object) -> str:
    if isinstance(value, str) and re.fullmatch(r"\w[^/\\\n]*", value):
        return _path(value)
    raise InvalidConfigValue("a valid folder name: a string that starts with a letter or digit and has no slash")


def _strings(value: object) -> tuple[str, ...]:
    if isinstance(value, list) and value:
        return tuple(_string(item) for item in value)
    if isinstance(value, str):
        return (_string(value),)
    raise InvalidConfigValue("a string or a list of strings")


def _command(value: object) -> str | list[str]:
    if isinstance(value, str) or (isinstance(value, list) and all(isinstance(item, str) for item in value)):
        return value
    raise InvalidConfigValue('a command, such as "python node.py" or ["python", "node.py"]')


def _flag(value: object) -> bool:
    if isinstance(value, bool):
        return value
    raise InvalidConfigValue("true or false")


def _proved(value: object) -> bool | tuple[str, ...]:
    try:
        return value if isinstance(value, bool) else _strings(value)
    except InvalidConfigValue:
        raise InvalidConfigValue("true, false or a list of invariants") from None


def _acceptances(value: object) -> tuple[str, ...]:
    try:
        return () if value == [] else tuple(map(str, parse_acceptances(_strings(value))))
    except ModelError as error:
        raise InvalidConfigValue(f"the names of warnings, but {error.what}", error.instead) from error


def _duration(value: object) -> float:
    seconds = None if isinstance(value, bool) else parse_seconds(str(value))
    if seconds is None:
        raise InvalidConfigValue('a duration, such as 90, "5m" or "2h"')
    return seconds


def _integer(allowed: Integer) -> Callable[[object], int]:
    # TOML has 64-bit integers.
    minimum = -(2**63) if allowed.minimum is None else allowed.minimum
    maximum = 2**63 - 1 if allowed.maximum is None else allowed.maximum

    def parse(value: object) -> int:
        if type(value) is int and minimum <= value <= maximum:
            return value
        raise InvalidConfigValue(f"an integer from {minimum} to {maximum}")

    return parse


def _memory(value: object) -> int:
    size = parse_bytes(value) if isinstance(value, str) else None
    if size is None:
        raise InvalidConfigValue('an amount of memory, such as "500M" or "2G"')
    return size


def _choice(words: tuple[str, ...]) -> Callable[[object], object]:
    def parse(value: object) -> object:
        if value in words:
            return value
        *others, last = (f'"{word}"' for word in words)
        raise InvalidConfigValue(f"{', '.join(others)} or {last}")

    return parse


def _parameters(value: object) -> dict[str, str]:
    if isinstance(value, Mapping) and all(isinstance(item, int | str) for item in value.values()):
        return {name: str(item).lower() if isinstance(item, bool) else str(item) for name, item in value.items()}
    raise InvalidConfigValue("a table of integers, strings and booleans, such as { servers = 3, terms = 2 }")


def _expected(value: object) -> str:
    """Return the property expected to be violated, or an empty string for `holds`."""
    if value == "holds":
        return ""
    match = re.fullmatch(r"violated:\s*(\w+)\s*", value) if isinstance(value, str) else None
    if match is None:
        choices = ["holds", "violated: NAME"]
        raise InvalidConfigValue(
            '"holds" or "violated: NAME"', suggest_names(value, choices) if isinstance(value, str) else ""
        )
    return match[1]


def _find_parser(value: Value) -> Callable[[object], Any]:
    match value:
        case Switch():
            return _flag
        case Integer():
            return _integer(value)
        case Duration():
            return _duration
        case Memory():
            return _memory
        case Folder():
            return _path
        case Text():
            return _string
        case Texts():
            return _strings
        case Choice():
            return _choice(value.words)
        case _:
            assert_never(value)


KEYS: Mapping[str, Callable[[object], Any]] = {
    "name": _name,
    "model": _string,
    "with": _strings,
    "node": _command,
    "size": _string,
    "parameters": _parameters,
    "from": _path,
    **{option.key: _find_parser(option.value) for option in OPTIONS.values()},
    "prove": _proved,
    "unbounded": _strings,
    "any": _strings,
    "expect": _expected,
    "strict": _flag,
    "accept": _acceptances,
    "allow-inconclusive": _flag,
    "traces": _path,
}
"""The parser for each key. Each raises `InvalidConfigValue`."""

FIELDS = {option.key: field for field, option in OPTIONS.items()}
"""The request field that each search key sets."""

PATH_KEYS = ("from", *(option.key for option in OPTIONS.values() if isinstance(option.value, Folder)))
"""The keys whose value a search takes as a path, which is relative to the configuration."""

PROOF_KEYS = ("unbounded", "any")
"""The keys that need `prove`."""

SHARED_KEYS = (
    "name",
    "model",
    "with",
    "size",
    "parameters",
    "seed",
    "time",
    "time-limit",
    "threads",
    "no-cache",
    "traces",
    "strict",
    "accept",
    "prove",
)
"""The keys that apply to both searches and proofs."""
