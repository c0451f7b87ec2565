"""The fingerprint by which GitHub code scanning recognises a result in a later run: `primaryLocationLineHash`.

Its upload action computes the same for a result without one, and warns about any other value. An upload through the
REST API computes none. So it must have GitHub's definition: a polynomial hash of the text from the start of the line,
without spaces and tabs, and the number of lines up to this one that have the same hash.
"""

from __future__ import annotations

import struct
from pathlib import Path

_WINDOW = 100
"""The number of UTF-16 code units that are hashed."""

_BASE = 37
_END_OF_FILE = "\uffff"


def hash_line(file: Path, line: int) -> str | None:
    """Return the fingerprint of a line, or None if the file cannot be read or is shorter."""
    try:
        text = file.read_text("utf-8", "replace")  # this also unifies the line endings
    except OSError, ValueError:
        return None
    text = text.replace(" ", "").replace("\t", "") + _END_OF_FILE + "\0" * _WINDOW
    starts = [0, *(position + 1 for position, character in enumerate(text) if character == "\n")]
    if not 1 <= line <= len(starts):
        return None
    windows = [text[start : start + _WINDOW].encode("utf-16-le")[: 2 * _WINDOW] for start in starts[:line]]
    value = 0
    for unit in struct.unpack(f"<{_WINDOW}H", windows[-1]):
        value = (value * _BASE + unit) % 2**64
    return f"{value:x}:{windows.count(windows[-1])}"
