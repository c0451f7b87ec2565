"""Parsing of memory sizes."""

from __future__ import annotations

import re

_UNITS = {"K": 2**10, "M": 2**20, "G": 2**30, "T": 2**40}


def parse_bytes(text: str) -> int | None:
    """Parse `2G` or `500M`, in powers of 1024. Return None for zero or for invalid text."""
    match = re.fullmatch(r"(\d{1,15}(?:\.\d+)?)\s*([KMGT])(?:i?B)?", text.strip(), re.IGNORECASE | re.ASCII)
    return (int(float(match[1]) * _UNITS[match[2].upper()]) or None) if match else None
