"""Paths through the tables."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any, NamedTuple

from ...semantics.node_recovery import Silence
from .tables import Tables

Path = tuple[Any, int] | None
"""The earlier path and the last event, or None for no events. Paths share their prefixes."""


class Found(NamedTuple):
    """The events that lead to the violation of a property, to a panic (`assertion`) or to a model error."""

    name: str
    events: Sequence[int]
    is_pruned: bool = False
    """Whether the last of them exceeds a bound."""
    silence: Silence | None = None
    """It is set if the violation is that the nodes do not recover after them."""


def list_events(path: Path) -> list[int]:
    """Return the events of a path, oldest first."""
    events = []
    while path is not None:
        path, event = path
        events.append(event)
    return events[::-1]


def take_alarms(tables: Tables, path: Path) -> list[Found]:
    """Return the violations that the last event of a path has just raised."""
    found = [Found(name, list_events(path), is_pruned) for name, is_pruned in tables.observations.alarms]
    tables.observations.alarms.clear()
    return found
