"""Model errors and source locations."""

from __future__ import annotations

import inspect
import linecache
import re
from contextlib import suppress
from dataclasses import dataclass
from typing import Any

from .characters import describe_invisible
from .class_source import line_of_attribute

JOINER = "\N{MIDDLE DOT}"
"""The character for the dot in generated names such as `self·log`. Python allows it in a name; messages show a dot."""

PLUMBING = JOINER * 2
"""The end of the name of a generated function that stands for no code of the user."""

SPECIFICATION_FILE = "<specification-"
"""The start of the file name of code that is generated for a specification, and is no copy of the user's."""


@dataclass(frozen=True)
class Place:
    """A source location within one line. Lines and columns start at 1, and `end` is exclusive."""

    file: str
    line: int
    column: int = 1
    end: int = 0

    def source(self) -> str:
        """Return the source line, or an empty string if it cannot be read."""
        linecache.checkcache(self.file)  # the model may have been edited and reloaded
        return linecache.getline(self.file, self.line).rstrip()

    def __str__(self) -> str:
        shown = GENERATED_FROM.get(self.file, self)
        return f"{shown.file}:{shown.line}:{shown.column}"


GENERATED_FROM: dict[str, Place] = {}
"""The class or method of the user that a message names in place of a generated file."""


def place_of(thing: Any) -> Place | None:
    """Return the location of a class or function, or None if its source is unavailable."""
    try:
        file = inspect.getsourcefile(thing)
        return Place(file, inspect.getsourcelines(thing)[1]) if file else None
    except OSError, TypeError:
        return None


def place_of_attribute(cls: type, name: str) -> Place | None:
    """Return the line that assigns an attribute in a class or its bases, or None if there is no such source."""
    owner = next(base for base in cls.__mro__ if name in vars(base))
    with suppress(OSError, TypeError, SyntaxError):
        lines, first = inspect.getsourcelines(owner)
        if (offset := line_of_attribute("".join(lines), name)) is not None:
            return Place(inspect.getsourcefile(owner) or "", first + offset)
    return None


def suggest_names(name: str, known: list[str]) -> str:
    """Suggest close matches for an unknown name, or list all known names."""
    import difflib

    close = difflib.get_close_matches(name, known, n=3, cutoff=0.5)
    if close:
        return "did you mean " + " or ".join(close) + "?"
    return "choose one of " + ", ".join(known) if known else "there is none to choose from"


def as_written(text: str) -> str:
    """Return a text with its generated names as the user wrote them: `self·log` as `self.log`, `Local·3` as `Local`."""
    return re.sub(rf"{JOINER}\d+|{PLUMBING}", "", text).replace(JOINER, ".")


class ModelError(Exception):
    """An error in a model or in the options of a check, as opposed to an internal error.

    `code` is a stable identifier such as `no-order`. `what` describes the problem, `place` locates it, `because`
    explains it and `instead` suggests a fix.
    """

    def __init__(
        self,
        code: str,
        what: str,
        *,
        place: Place | None = None,
        because: str = "",
        instead: str = "",
    ) -> None:
        what, because, instead = (as_written(text) for text in (what, because, instead))
        super().__init__(what)
        self.code = code
        self.what = what
        self.place = place and GENERATED_FROM.get(place.file, place)
        self.because = because
        self.instead = instead

    def __reduce__(self) -> tuple[Any, ...]:
        # Default pickling would call the constructor with `args` only.
        return _unpickle_error, (type(self), self.args, vars(self))

    def __str__(self) -> str:
        where = f"{self.place}: " if self.place else ""
        lines = [f"{where}error[{self.code}]: {self.what}", *self._excerpt(), *self._note_invisible()]
        if self.because:
            lines.append(f"   because {self.because}")
        if self.instead:
            lines.append(f"   instead {self.instead}")
        return "\n".join(lines)

    def _excerpt(self) -> list[str]:
        source = self.place.source() if self.place else ""
        if not self.place or not source:
            return []
        text = source.expandtabs(1)
        width = max(1, (self.place.end or len(text) + 1) - self.place.column)
        return [
            f"{self.place.line:5} | {text}",
            " " * 6 + "| " + " " * (self.place.column - 1) + "^" * width,
        ]

    def _note_invisible(self) -> list[str]:
        """Return a line about an invisible character, which the excerpt cannot show."""
        if not self.place:
            return []
        line = linecache.getline(self.place.file, self.place.line)  # `source` strips a no-break space at the end
        invisible = describe_invisible(line, self.place.column)
        return [f"   note {invisible}"] if invisible and invisible not in self.what else []


def _unpickle_error(cls: type[ModelError], arguments: tuple[Any, ...], attributes: dict[str, Any]) -> ModelError:
    """Rebuild a pickled error."""
    error = cls.__new__(cls, *arguments)
    vars(error).update(attributes)
    return error
