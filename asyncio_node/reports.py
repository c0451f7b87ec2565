"""Errors, warnings and notes about the program, each with the line that causes it."""

from __future__ import annotations

import json
import os
import sys
import traceback
from collections.abc import Iterable
from contextlib import suppress
from functools import cache
from types import FrameType
from typing import Any, NoReturn

SHOWN_CALLERS = 2

_FOLDER = os.getcwd() + os.sep
_OWN_FOLDER = os.path.dirname(os.path.abspath(__file__)) + os.sep
_STANDARD_FOLDER = os.path.dirname(os.__file__) + os.sep

Frames = Iterable[tuple[FrameType, int]]

reply_descriptor = 1
"""The file to which this process writes its replies."""

remarks: dict[str, list[str]] = {"warnings": [], "notes": [], "suspicions": [], "cleared": []}
"""The texts for the next reply. A note is no doubt about the program, and a suspicion is one until it is cleared."""

mirror_root = ""
"""The start of the path of a module that the first import has found through the current directory."""

job_line = ""
"""The line that has submitted the running job. A job such as `to_thread(os.remove, path)` has none of its own."""

is_import_optional = False
"""Whether the program is being imported again, and the node can do without that."""

_reported: set[tuple[str, str]] = set()


class ImportRefused(BaseException):
    """An optional import does something that only the first one may, such as starting a subprocess."""


def write_line(descriptor: int, line: bytes) -> None:
    """Write a whole line without a buffer, which a forked process would inherit."""
    line += b"\n"
    while line:
        line = line[os.write(descriptor, line) :]


@cache
def is_program(file: str) -> bool:
    """Return whether a file belongs neither to this package nor to the standard library."""
    if file.startswith((_OWN_FOLDER, "<")):
        return False
    return not file.startswith(_STANDARD_FOLDER) or is_installed(file)


def is_installed(file: str) -> bool:
    """Return whether a file belongs to an installed library."""
    return "-packages" in file


def _format_place(frame: FrameType, line: int) -> str:
    return f"{frame.f_code.co_filename.removeprefix(mirror_root).removeprefix(_FOLDER)}:{line}"


def _list_places(frames: Frames) -> list[str]:
    return [_format_place(frame, line) for frame, line in frames if is_program(frame.f_code.co_filename)]


def current_line() -> str:
    """Return the innermost line of the program that is running, such as `store.py:31`, or "" if there is none."""
    frame: FrameType | None = sys._getframe(1)
    while frame is not None and not is_program(frame.f_code.co_filename):
        frame = frame.f_back
    return _format_place(frame, frame.f_lineno) if frame else ""


def current_own_line() -> str:
    """Return the innermost line that is running outside installed libraries and the call of `serve`, or ""."""
    frame: FrameType | None = sys._getframe(1)
    while frame is not None and frame.f_code.co_name != "<module>":
        if is_program(frame.f_code.co_filename) and not is_installed(frame.f_code.co_filename):
            return f"{os.path.basename(frame.f_code.co_filename)}:{frame.f_lineno}"
        frame = frame.f_back
    return ""


def describe_exception(error: BaseException, context: str) -> str:
    """Describe an exception. The first line has no values, so that it stands for all repetitions."""
    places = _list_places(traceback.walk_tb(error.__traceback__))
    headline = f"{type(error).__name__} {context}"
    if places:
        headline = f"{places[-1]}: {headline}"
    return f"{headline}\n{error}".strip()


def remark(kind: str, text: str) -> None:
    """Add a text to one of the next reply's `remarks`, unless its first line has been reported."""
    headline = text.partition("\n")[0]
    if (kind, headline) not in _reported:
        _reported.add((kind, headline))
        remarks[kind].append(text)


def refuse(what: str, instead: str, *, detail: str = "") -> NoReturn:
    """End the check with a usage error at the running line. A running node cannot catch that."""
    if is_import_optional:
        raise ImportRefused
    # The last line is the adapter's call of `serve`, or its import of the program.
    places = _list_places(traceback.walk_stack(sys._getframe()))
    if job_line and len(places) == 1:
        places = [job_line]
    innermost, callers = places[:1], places[1:-1]
    callers = sorted(callers, key=is_installed)[:SHOWN_CALLERS]  # the user's own say most
    if callers:
        what += f" (called from {', '.join(callers)})"
    if detail:
        what += f"\n{detail}"
    end_with_error(": ".join([*innermost, what]), instead)


def end_with_error(what: str, instead: str) -> NoReturn:
    """Reply with a usage error, and exit."""
    write_line(reply_descriptor, json.dumps({"error": what, "instead": instead}).encode())
    os._exit(0)


def format_traceback(error: BaseException) -> str:
    """Return a traceback that begins in the program."""
    frames = error.__traceback__
    while frames and frames.tb_next and not is_program(frames.tb_frame.f_code.co_filename):
        frames = frames.tb_next
    text = "".join(traceback.format_exception(type(error), error, frames))
    return text.replace(mirror_root, "").replace(_FOLDER, "")


def panic(error: BaseException) -> NoReturn:
    """Exit as the real process would, which is a violation."""
    with suppress(OSError, ValueError):
        sys.stderr.flush()
    write_line(2, format_traceback(error).encode(errors="replace"))
    os._exit(1)


def as_json(value: Any, subject: str) -> Any:
    """Return a copy of a value as JSON would carry it, or end with a usage error."""
    try:
        return json.loads(json.dumps(value, allow_nan=False))
    except (TypeError, ValueError) as error:
        advice = "use dicts, lists, strings, numbers and None; convert a dataclass with asdict, and bytes with hex"
        end_with_error(f"{subject} is not JSON: {error}", advice)
