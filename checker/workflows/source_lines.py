"""Edit the lines of a Python file, and keep the bytes of all others."""

from __future__ import annotations

import ast
import io
import tokenize
from collections import Counter
from collections.abc import Sequence


class SourceLines:
    """The lines of a file, counted from 0. New ones get its encoding and its most common line ending."""

    def __init__(self, content: bytes) -> None:
        self._lines = content.splitlines(keepends=True)
        self._declared, _ = tokenize.detect_encoding(iter(self._lines).__next__)
        self._encoding = self._declared.removesuffix("-sig")  # only the first line has a byte order mark
        endings = Counter(line[len(line.rstrip(b"\r\n")) :] for line in self._lines)
        del endings[b""]
        self._newline = max(endings, key=endings.__getitem__, default=b"\n")

    @property
    def content(self) -> bytes:
        """The whole file."""
        return b"".join(self._lines)

    @property
    def end(self) -> int:
        """The number of lines, without blank ones at the end."""
        return len(self.content.rstrip().splitlines())

    def parse(self) -> ast.Module:
        """Return the syntax tree."""
        return ast.parse(io.StringIO(self.content.decode(self._declared), newline=None).read())

    def describe_encoding_gap(self, text: str) -> str:
        """Name a character of a text that the file's encoding lacks, or return an empty string."""
        try:
            text.encode(self._encoding)
        except UnicodeEncodeError as error:
            return f"its encoding, {self._encoding}, has no {text[error.start]!r} (U+{ord(text[error.start]):04X})"
        return ""

    def margin(self, statement: ast.stmt) -> str:
        """Return the indentation of a statement."""
        return self._lines[statement.lineno - 1][: statement.col_offset].decode(self._encoding)

    def replace(self, start: int, end: int, lines: Sequence[str]) -> None:
        """Put lines in the place of a range."""
        if start and not self._lines[start - 1].endswith((b"\r", b"\n")):
            self._lines[start - 1] += self._newline
        self._lines[start:end] = [line.encode(self._encoding, "backslashreplace") + self._newline for line in lines]

    def comment_out(self, start: int, end: int, margin: str) -> None:
        """Turn a range of lines into comments."""
        indentation = margin.encode(self._encoding)
        for number in range(start, end):
            if self._lines[number].strip():
                self._lines[number] = indentation + b"# " + self._lines[number].removeprefix(indentation)
