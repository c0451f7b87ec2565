"""Decoding and nesting checks shared by the readers of trace and configuration files."""

from __future__ import annotations

import codecs
from collections.abc import Iterator
from typing import Any

MAX_NESTING = 64


def decode_text(content: bytes) -> str:
    """Decode UTF-8, or UTF-16 with a byte order mark, as PowerShell writes it. Raise `UnicodeDecodeError`."""
    is_utf16 = len(content) > 2 and content.startswith((codecs.BOM_UTF16_LE, codecs.BOM_UTF16_BE))
    return content.decode("utf-16" if is_utf16 else "utf-8").removeprefix("\ufeff")


def walk(data: Any) -> Iterator[Any]:
    """Yield all values in parsed JSON or TOML, breadth first. Raise `RecursionError` below `MAX_NESTING` levels."""
    level = [data]
    for _ in range(MAX_NESTING + 1):
        yield from level
        containers = (item for item in level if isinstance(item, (dict, list)))
        level = [
            child
            for container in containers
            for child in (container.values() if isinstance(container, dict) else container)
        ]
    if level:
        raise RecursionError
