"""Decoding and nesting checks shared by the readers of trace and configuration files."""

from __future__ import annotations

import json
from collections.abc import Iterator
from typing import Any

MAX_NESTING = 64


def decode_text(content: bytes) -> str:
    """Decode UTF-8, or UTF-16 as PowerShell writes it. Raise `UnicodeDecodeError`."""
    return content.decode(json.detect_encoding(content))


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
