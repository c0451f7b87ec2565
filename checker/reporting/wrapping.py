"""Wrapping of reports to the terminal's width. Columns stay aligned, and commands can still be pasted."""

from __future__ import annotations

import os
import re
import sys
from collections.abc import Iterator
from typing import TextIO

import click

_MIN_WIDTH = 40
_FIRST_COLUMN = re.compile(r" *(\S+( \S+)? {2,})?")
_SUBCOMMANDS = "check|simulate|bmc|prove|replay|shrink|export|compare|follow|traces update"
_COMMAND = re.compile(
    rf"(?:(?<=  )|(?<=: ))(?:quorate (?:{_SUBCOMMANDS}) |quorate (?:ci --|config$)|git --|mv |PYTHONPATH=)"
)
_SHELL_WORD = re.compile(r"""( *)((?:'[^']*'|"[^"]*"|\S)+)""")
_WORD = re.compile(r"( *)(\S+)")
_EXCERPT = re.compile(r"^( *\d+ \| )(.*)\n( +\| )( *\^+)$", re.MULTILINE)
_CHARACTER = re.compile(r"(?:\x1b\[[0-9;]*m)*.(?:\x1b\[0m)?")


def fit_terminal(text: str, *, stderr: bool = False) -> str:
    """Wrap text to the width of the terminal, or to `COLUMNS`. Text for a pipe or file is otherwise unchanged."""
    width = terminal_width(stderr=stderr)
    return wrap(text, max(width, _MIN_WIDTH)) if width else text


def terminal_width(*, stderr: bool = False) -> int:
    """Return the width of the terminal, or `COLUMNS`, or else 0."""
    stream: TextIO | None = sys.stderr if stderr else sys.stdout
    if (columns := os.environ.get("COLUMNS", "")).isdecimal():
        return int(columns)
    try:
        return os.get_terminal_size(stream.fileno()).columns if stream else 0
    except OSError, ValueError:  # not a terminal, or closed
        return 0


def wrap(text: str, width: int) -> str:
    """Wrap each line under its second column. Only a single word of a command can exceed `width`."""
    lines = _EXCERPT.sub(lambda excerpt: _clip_excerpt(excerpt, width), text).split("\n")
    return "\n".join(part for line in lines for part in _wrap_line(line, width))


def _clip_excerpt(excerpt: re.Match[str], width: int) -> str:
    """Cut a source line and its carets to the marked part, since wrapping would separate them."""
    number, source, margin, carets = excerpt.groups()
    room = width - len(number)
    start = max(0, min(carets.index("^") - room // 4, len(source) - room))
    shown = "..." + source[start + 3 :] if start else source
    shown = shown[: room - 3] + "..." if len(shown) > room else shown
    return f"{number}{shown}\n{margin}{carets[start : start + room]}"


def _wrap_line(line: str, width: int) -> Iterator[str]:
    if _length(line) <= width:
        yield line
        return
    columns = _FIRST_COLUMN.match(click.unstyle(line))
    assert columns is not None
    indent = " " * min(columns.end() if columns[1] else columns.end() + 2, width // 3)
    command = _COMMAND.search(line)
    if command is None:
        yield from _fill(_split_long_words(_WORD.findall(line), width - len(indent)), indent, width)
        return
    lead, rest = line[: command.start()], line[command.start() :]
    if not lead.endswith("  "):
        yield from _wrap_line(lead.rstrip(), width)
        lead = indent
    *continued, last = _fill(_SHELL_WORD.findall(lead + rest), indent, width - 2)
    yield from (f"{part} \\" for part in continued)
    yield last


def _split_long_words(words: list[tuple[str, str]], width: int) -> list[tuple[str, str]]:
    pieces = []
    for space, word in words:
        characters = _CHARACTER.findall(word) if _length(word) > width else [word]
        pieces += [(space, "".join(characters[at : at + width])) for at in range(0, len(characters), width)]
    return pieces


def _fill(words: list[tuple[str, str]], indent: str, width: int) -> list[str]:
    lines = [""]
    for space, word in words:
        if _length(lines[-1] + space + word) <= width:
            lines[-1] += space + word
        elif lines[-1]:
            lines.append(indent + word)
        else:
            lines[-1] = space[: len(indent)] + word
    return lines


def _length(text: str) -> int:
    return len(click.unstyle(text))
