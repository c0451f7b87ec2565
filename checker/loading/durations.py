"""Parsing of durations such as `90`, `5m` and `2h`."""

from __future__ import annotations

import re

_SECONDS = {"": 1, "s": 1, "m": 60, "h": 3600}


def parse_seconds(text: str) -> float | None:
    """Parse `90`, `1.5s`, `5m` or `2h` into seconds. Return None for zero or for invalid text."""
    match = re.fullmatch(r"(\d+(?:\.\d+)?)\s*([smh]?)", text.strip(), re.ASCII)
    amount = float(match[1]) * _SECONDS[match[2]] if match else 0.0
    return amount if 0 < amount < float("inf") else None
