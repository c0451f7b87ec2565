"""Recognise the changes of a stored definition that only an upgrade of quorate has made.

A trace of `log_matching` from 0.8.0 has the digests of that release's code for the property. Today's code differs, and
says no less. `upgrades.json` has a digest of each such difference in the bundled protocols.

A difference counts only as a whole. With any further edit, its digest is unknown, and the property counts as changed.
"""

from __future__ import annotations

import json
from collections.abc import Iterable
from functools import cache
from pathlib import Path

from .parts import Changes, Part, digest_of, list_names

TABLE = Path(__file__).with_suffix(".json")


def identify_difference(name: str, parts: Iterable[Part]) -> str:
    """Return a digest of the changed parts of a property, without the names that a model gives its own things."""
    words = (" ".join(part.content).split() for part in parts)
    return digest_of([name, sorted([word for word in own if not list_names(word)] for own in words)])


def without_upgrades(name: str, changes: Changes) -> Changes:
    """Return the changes of a property, unless they are exactly those between two releases."""
    own, rules = (() if identify_difference(name, parts) in _read_table() else parts for parts in changes)
    return Changes(own, rules)


@cache
def _read_table() -> dict[str, str]:
    table: dict[str, str] = json.loads(TABLE.read_bytes())
    return table
