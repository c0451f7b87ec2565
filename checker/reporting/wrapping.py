"""Wrapping of reports to the terminal's width. Columns stay aligned, and commands can still be pasted."""

from __future__ import annotations

import re
import shutil
import sys
from collections.abc import Iterator

import click

_MIN_WIDTH = 40
_FIRST_COLUMN = re.compile(r" *(\S+( \S+)? {2,})?")
_COMMAND = re.compile(r"(?:(?<=  )|(?<=: ))quorate [a-z]+ ")
_SHELL_WORD = re.compile(r"""( *)((?:'[^']*'|"[^"]*"|\S)+)""")
_WORD = re.compile(r"( *)(\S+)")
_CHARACTER = re.compile(r"(?:\x1b\[[0-9;]*m)*.(?:\x1b\[0m)?")


def fit_terminal(text: str) -> str:
    """Wrap text to the width of the terminal, or to `COLUMNS`. Text for a pipe or file is otherwise unchanged."""
    width = shutil.get_terminal_size((0, 0)).columns if sys.stdout else 0
    return wrap(text, max(width, _MIN_WIDTH)) if width else text


def wrap(text: str, width: int) -> str:
    """Wrap each line under its second column. Only a single word of a command can exceed `width`."""
    return "\n".join(part for line in text.split("\n") for part in _wrap_line(line, width))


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
    yield from (f"{each} \\" for each in continued)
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
