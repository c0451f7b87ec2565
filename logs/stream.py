"""Conversion of a log's lines to events, with errors that name the line."""

from __future__ import annotations

import json
from collections.abc import Callable, Iterator
from typing import Any

from ..checker.semantics.json_input import describe_json_error, ends_early, parse_number
from ..models.language import ModelError
from ..traces.errors import TraceError
from ..traces.explanation.why import explain_failure
from .events import Observation
from .lines import read_lines
from .readers import Reader
from .steps import Position

MAX_NESTING = 100
"""Maximum depth of arrays and objects in a JSON line."""

_DECODER = json.JSONDecoder(parse_float=parse_number)


class EventStream:
    """Yields the events of one log, and None while a live log has no new line.

    Iteration raises `ModelError` for an unreadable line or an event that fails `check`.

    Attributes:
        position: The current line.
        live: Clear this to end a live log after the data written so far.
        truncated: Whether the last line was incomplete and therefore skipped.
    """

    def __init__(self, name: str, reader: Reader, check: Callable[[Observation], None], live: bool = False) -> None:
        self.name = name
        self.position = Position(name)
        self.live = live
        self.truncated = False
        self._read = reader.read
        self._parse = _parse_json if reader.parse is json.loads else reader.parse
        self._check = check
        self._lines = read_lines(name, lambda: self.live)
        self._events = self._generate(may_be_empty=live)

    def __iter__(self) -> Iterator[Observation | None]:
        return self._events

    def close(self) -> None:
        """Close the underlying file."""
        self._lines.close()

    def _generate(self, may_be_empty: bool) -> Iterator[Observation | None]:
        for text in self._lines:
            if text is None:
                yield None
            else:
                self.position = Position(self.name, self.position.line + 1, text)
                yield from self._convert(text)
        if not self.position.line and not may_be_empty:
            raise ModelError("empty-log", f"{self.name} is empty", instead="check that the system writes to this log")

    def _convert(self, text: str) -> tuple[Observation, ...]:
        try:
            events = tuple(self._read(self._parse(text)) or ())
            for event in events:
                self._check(event)
        except json.JSONDecodeError as error:
            if text.isspace():
                return ()
            self.truncated = not text.endswith("\n") and self.position.line > 1 and ends_early(error)
            if self.truncated:
                return ()
            raise locate(_invalid_json(error), self.position) from error
        except ModelError as error:
            raise locate(error, self.position) from error
        except Exception as error:
            raise locate(_reader_error(error, text), self.position) from error
        return events


def locate(error: ModelError, position: Position) -> ModelError:
    """Return a copy of an error that starts with the log's name and line number."""
    place, code, message = f"{position.log}:{position.line}", error.code, error.what
    if isinstance(error, TraceError):
        place, code, message = f"{place} at {error.at}" if error.at else place, "bad-log", error.problem
    # JSON escapes can produce lone surrogates, which no output stream can encode.
    message = f"{place}: {message[:1000]}".encode(errors="backslashreplace").decode()
    return ModelError(code, message, because=error.because, instead=error.instead)


def describe_exception(error: Exception) -> str:
    """Return the type, message and source location of an exception in user code."""
    origin = explain_failure(error)[0]
    return f"{type(error).__name__}: {error}" + (f" at {origin.file}:{origin.line}" if origin.line else "")


def _parse_json(text: str) -> Any:
    try:
        value = _loads(text)
        if text.count("[") + text.count("{") <= MAX_NESTING or not _is_too_deep(value):
            return value
    except RecursionError:
        pass
    raise ModelError("bad-log", f"the line is nested more than {MAX_NESTING} levels deep", instead="log flatter values")


def _loads(text: str) -> Any:
    """Decode a line, without a search for white space if the line is just a value."""
    try:
        value, end = _DECODER.raw_decode(text)
    except json.JSONDecodeError:
        return _DECODER.decode(text)
    return value if text[end:] == "\n" else _DECODER.decode(text)


def _is_too_deep(value: Any) -> bool:
    level = [value] if isinstance(value, list | dict) else []
    for _ in range(MAX_NESTING):
        children = (
            child for container in level for child in (container.values() if isinstance(container, dict) else container)
        )
        level = [child for child in children if type(child) in (list, dict)]
    return bool(level)


def _invalid_json(error: json.JSONDecodeError) -> ModelError:
    return ModelError(
        "bad-log",
        f"invalid JSON at column {error.colno}: {describe_json_error(error)}",
        because="by default, each line of a log is one JSON value",
        instead="fix or remove the line, or use a reader with parse = str to read plain text",
    )


def _reader_error(error: Exception, text: str) -> ModelError:
    return ModelError(
        "failed-reader",
        f"the reader raised {describe_exception(error)}",
        because=f"the line is {text.strip()[:200]}",
        instead="fix the line, or make the reader yield no events for it",
    )
