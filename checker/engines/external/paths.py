"""Paths through the tables, and the shrinking of one that ends in a violation."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from typing import Any, NamedTuple

from ....models.semantics import Kind, Step
from ...core import Problem
from .tables import Tables

Path = tuple[Any, int] | None
"""The earlier path and the last event, or None for no events. Paths share their prefixes."""


class Found(NamedTuple):
    """The events that lead to the violation of a property, to a panic (`assertion`) or to a model error."""

    name: str
    events: Sequence[int]
    is_pruned: bool = False
    """Whether the last of them exceeds a bound."""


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


def shorten(problem: Problem, name: str, steps: Sequence[Step]) -> Sequence[Step]:
    """Delete steps while the violation of `name` remains, with tables of its own.

    Raises: `ModelError` if those merge states that differ, or the node is not deterministic.
    """
    tables = Tables(problem)
    best, before = _follow(tables, name, [tables.event_of(step) for step in steps]), None
    if best is None:
        return steps
    while best != before:
        before = best
        for width in _widths(len(best)):
            at = 0
            while at < len(best):
                shorter = _follow(tables, name, best[:at] + best[at + width :])
                best, at = (best, at + max(1, width // 2)) if shorter is None else (shorter, at)
    if not tables.nodes.audit(list(tables.claims(best))):  # the shorter run may rely on a rare reply
        return steps
    return [tables.events[event].step for event in best]


def _widths(length: int) -> Iterator[int]:
    while (length := length // 2) > 2:
        yield length
    yield from (2, 1)


def _follow(tables: Tables, name: str, events: Sequence[int]) -> list[int] | None:
    """Take the events that are possible, and return them up to the violation, or None if there is none.

    A deletion may change a later message, such as its term, so the newest similar one stands in for a missing one.
    """
    state, taken, newest = tables.first, list[int](), dict[tuple[Any, ...], int]()
    assert state is not None
    for event in events:
        given = tables.events[event]
        if given.step.kind is Kind.RECEIVE and not given.effect and tables.receive(state.network, event) is None:
            event = newest.get((*given.envelope[:2], given.label), event)
        after, broken = tables.take(state, event)
        if name in broken:
            return [*taken, event]
        if after is not None and after != state:
            move = tables.moves[state.locals[given.target]][event] if given.target >= 0 else None
            if move:
                for sent in move.sent:
                    newest[*tables.events[sent].envelope[:2], tables.events[sent].label] = sent
            state = after
            taken.append(event)
    return None
