"""Console output: colour detection, escaping, broken pipes and failed writes."""

from __future__ import annotations

import io
import os
import re
import sys
from collections.abc import Iterator, Mapping
from contextlib import contextmanager, suppress
from typing import Literal, TextIO

import click

from ...models.language import ModelError

ColourMode = Literal["auto", "always", "never"]
"""The values of `--color`."""

_CONTROLS = re.compile(r"(\x1b\[(?:[012]|22|[39][1-69])m)|[\x00-\x08\x0b-\x1f\x7f-\x9f\u202a-\u202e\u2066-\u2069]")

_LOST_OUTPUT = "quorate.lost_output"


def wants_colour(when: ColourMode, stream: TextIO | None, environment: Mapping[str, str]) -> bool:
    """Return whether to use colour, considering NO_COLOR, FORCE_COLOR, TERM and the stream, in that order."""
    if when != "auto":
        return when == "always"
    if environment.get("NO_COLOR"):
        return False
    if environment.get("FORCE_COLOR", "0") != "0":
        return True
    return environment.get("TERM") != "dumb" and _is_terminal(stream)


def is_interactive(stream: TextIO | None, environment: Mapping[str, str]) -> bool:
    """Return whether a stream supports redrawing: a terminal that is neither dumb nor in CI."""
    in_ci = environment.get("CI", "").lower() not in ("", "0", "false")
    return _is_terminal(stream) and environment.get("TERM") != "dumb" and not in_ci


def _is_terminal(stream: TextIO | None) -> bool:
    # A standard stream is None if it was closed at startup.
    return stream is not None and stream.isatty()


def escape_unencodable() -> None:
    """Make the standard streams escape characters that their encoding lacks, instead of failing."""
    for stream in (sys.stdout, sys.stderr):
        if isinstance(stream, io.TextIOWrapper):
            stream.reconfigure(errors="backslashreplace")


def escape_commands(text: str) -> str:
    """Disarm anything that a CI runner would read as a command: `::` at the start of a line, and `##[` anywhere.

    This applies everywhere, since a container may not inherit the runner's variables. JSON keeps its value.
    """
    text = re.sub(r"(?<![^\r\n])((?:[^\S\r\n]|\x1b\[[;?0-9]*[a-zA-Z])*+)(?=:[:\x1b])", r"\1\\", text)
    return re.sub(r"(?<=##)(vso)?\[", r"\1\\u005b", text)


def escape_controls(text: str) -> str:
    """Escape what could move a terminal's cursor or reorder its text, but not our colours. JSON keeps its value."""
    return _CONTROLS.sub(lambda found: found[1] or f"\\u{ord(found[0]):04x}", text)


def print_stdout(text: str, *, commands: bool = False) -> None:
    """Write a line to standard output. Control characters are escaped, and CI commands too unless it has `commands`.

    A broken pipe, as with `| head`, is ignored. Other write errors, such as a full disk, count as lost output.
    """
    try:
        click.echo(escape_controls(text if commands else escape_commands(text)))
    except OSError as error:
        _discard_stdout()
        if not isinstance(error, BrokenPipeError):
            _report_lost_output(ModelError("unwritable", f"cannot write to standard output: {error.strerror}"))


@contextmanager
def keep_verdict() -> Iterator[None]:
    """Report a `ModelError` from writing an output and go on, so that it replaces no verdict and no other output."""
    try:
        yield
    except ModelError as error:
        _report_lost_output(error)


def has_lost_output(context: click.Context) -> bool:
    """Return whether the command failed to write an output."""
    return _LOST_OUTPUT in context.meta


def _report_lost_output(error: ModelError) -> None:
    context = click.get_current_context(silent=True)
    if context is None:  # there is no exit status to show it
        raise error
    context.meta[_LOST_OUTPUT] = True
    print_stderr(str(error))


def _discard_stdout() -> None:
    # Python flushes again at exit, and a second failure would change the exit status.
    with suppress(OSError), open(os.devnull, "w") as null:
        os.dup2(null.fileno(), sys.stdout.fileno())


def print_stderr(text: str) -> None:
    """Write a line to standard error, ignoring write errors."""
    with suppress(OSError):
        click.echo(escape_controls(escape_commands(text)), err=True)
