"""TOML parsing with source locations, which `tomllib` does not provide."""

from __future__ import annotations

import re
import tomllib
from collections.abc import Iterator, Mapping, Sequence
from pathlib import Path
from typing import Any

from ....models.language import ModelError, Place
from ....models.language.characters import add_invisible
from ....traces.stored.inputs import MAX_NESTING, decode_text, walk

CHECKS_KEY = "check"

ROOT_TABLE = -1
"""The index of the enclosing table. The `[[check]]` tables count from 0."""


class TomlDocument:
    """One section of a TOML file, or the whole file if `section` is empty.

    Raises: `ModelError` if the file is unreadable or is not valid TOML.
    """

    def __init__(self, file: Path, section: Sequence[str] = ()) -> None:
        self.file = file
        text = _read_text(file)
        self._lines = text.split("\n")
        self._key_lines = dict(
            reversed([*_locate_keys(self._lines, tuple(section))])
        )  # the first mention of each counts
        self.table: Any = _parse(file, text)
        """The content of the section, or None if it is absent."""
        for key in section:
            self.table = self.table.get(key) if isinstance(self.table, Mapping) else None
        if any(isinstance(value, str) and "\0" in value for value in walk(self.table)):
            raise ModelError("bad-configuration", f"{file} has a string with a NUL character", instead="remove it")

    def place(self, number: int, key: str = "") -> Place:
        """Return the location of a key in table `number`, or else of the table's header."""
        line = self._key_lines.get((number, key), self._key_lines.get((number, ""), 0))
        source = self._lines[line] if self._lines else ""
        return Place(str(self.file), line + 1, len(source) - len(source.lstrip()) + 1, len(source.rstrip()) + 1)


def _read_text(file: Path) -> str:
    try:
        return re.sub(r"\r\n?", "\n", decode_text(file.read_bytes()))
    except OSError as error:
        raise ModelError("no-configuration", f"cannot read {file}", because=f"{error.strerror}".lower()) from error
    except UnicodeDecodeError as error:
        raise ModelError("no-toml", f"{file} is not valid UTF-8", instead="save it as UTF-8") from error


def _parse(file: Path, text: str) -> dict[str, Any]:
    try:
        table = tomllib.loads(text)
        for value in walk(table):
            if isinstance(value, int):
                str(value)  # Python limits the digits of decimal literals, but parses hexadecimal ones of any length
        return table
    except RecursionError as error:
        raise ModelError("input-limit", f"{file} is nested deeper than the limit of {MAX_NESTING} levels") from error
    except tomllib.TOMLDecodeError as error:
        place = Place(str(file), error.lineno, error.colno)
        if error.pos >= len(text):
            place = Place(str(file), max(1, text.count("\n")))  # the file ends too early
        problem = add_invisible(error.msg[:1].lower() + error.msg[1:], text.split("\n")[place.line - 1], place.column)
        raise ModelError("no-toml", problem, place=place) from error
    except ValueError as error:
        raise ModelError("input-limit", f"{file} has an integer with too many digits") from error


def _locate_keys(lines: Sequence[str], section: tuple[str, ...]) -> Iterator[tuple[tuple[int, str], int]]:
    """Yield `((table index, key), line)` pairs. An empty key denotes the table itself."""
    number, table = ROOT_TABLE, None if section else ROOT_TABLE
    for line, text in enumerate(lines):
        key = re.match(r"""\s*["']?([\w-]+)["']?\s*[.=]""", text)
        header = re.match(r"\s*(\[\[?)([^\[\]]+)\]", text)
        if header:
            path = tuple(part.strip(" \t\"'") for part in header[2].split("."))
            is_entry = header[1] == "[[" and path == (*section, CHECKS_KEY)
            number += is_entry
            table = None
            if is_entry:
                table = number
            elif path == section:
                table = ROOT_TABLE
            if path[: len(section)] == section:
                yield _header_key(path[len(section) :], number, is_entry), line
        elif key and table is not None:
            yield (table, key[1]), line


def _header_key(path: tuple[str, ...], number: int, is_entry: bool) -> tuple[int, str]:
    """Return the table index and key that a table header defines."""
    if path[:1] == (CHECKS_KEY,) and (is_entry or path[1:]):
        return number, path[1] if path[1:] else ""
    return ROOT_TABLE, path[0] if path else ""
