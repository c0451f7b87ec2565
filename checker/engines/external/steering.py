"""The choices that make walks differ: the style of a stretch of steps, and the rare states from which to go on."""

from __future__ import annotations

from collections.abc import Hashable, Sequence
from random import Random
from typing import Any, Generic, NamedTuple, TypeVar

from ....models.language import Ref
from .tables import Move, Tables

S = TypeVar("S")


class Style(NamedTuple):
    """The preferences of a stretch of steps.

    `spontaneous` lists actions and faults, the preferred ones more often. The rates are probabilities: of a delivery
    in place of those, of an old message, of the newest or else the oldest message, and of losing the chosen one.
    `blocked` has the channels, as sender and receiver, whose messages wait.
    """

    spontaneous: Sequence[int]
    delivers: float
    repeats: float
    newest: float
    oldest: float
    loses: float
    blocked: frozenset[tuple[int, int]]


def draw_style(tables: Tables, random: Random) -> Style:
    """Return a style in which some kinds of step are rare or absent, since those often undo what others prepare."""
    events = [*(event for own in tables.actions for event in own), *tables.fault_events.values()]
    labels = [tables.events[event].label for event in events]
    weights = {label: random.choice((0.01, 1, 1, 2, 4, 8)) for label in dict.fromkeys(labels)}
    spontaneous = random.choices(events, [weights[label] for label in labels], k=64) if events else ()
    nodes = range(len(tables.actions))
    one, other = random.choice(nodes), random.choice(nodes)
    blocked = random.choice(
        [
            [],
            [(a, b) for a in nodes for b in nodes if (a == one) != (b == one)],
            [(a, one) for a in nodes],
            [(one, other), (other, one)],
        ]
    )
    rates = ((0.2, 0.4, 0.6, 0.8), (0, 0, 0.05, 0.2), (0, 0.3, 0.8), (0, 0.5, 0.9), (0, 0, 0.1, 0.3))
    return Style(spontaneous, *map(random.choice, rates), frozenset(blocked))  # type: ignore[call-arg, arg-type]


class _Saved(NamedTuple, Generic[S]):
    depth: int
    start: S


class Corpus(Generic[S]):
    """Starting points for walks, by the kind of their last step and then by how the nodes compare.

    Each kind is drawn equally often, so a rare step, such as sending a snapshot, is followed up as much as a common
    one. Within a kind, a shallow state replaces a deep one, because it has used less of the bounds.
    """

    def __init__(self, tables: Tables) -> None:
        self._tables = tables
        self._kinds: dict[Hashable, tuple[dict[Hashable, int], list[_Saved[S]]]] = {}
        self._lists: list[list[_Saved[S]]] = []
        self._effects: dict[tuple[int, int], Hashable] = {}
        self._relations: dict[tuple[int, int], int] = {}
        self._shapes: dict[int, Hashable] = {}

    def place(self, view: int, event: int, move: Move, observation: int, depth: int) -> tuple[list[Any], int] | None:
        """Return where to `save` the state after a step from `view`, or None if a similar one is as shallow."""
        events = self._tables.events
        kind = events[event].label, self._effect(view, move.view), frozenset([events[each].label for each in move.sent])
        if kind not in self._kinds:
            self._kinds[kind] = {}, []
            self._lists.append(self._kinds[kind][1])
        positions, saved = self._kinds[kind]
        at = positions.setdefault(self._shape(observation), len(saved))
        return (saved, at) if at == len(saved) or depth < saved[at].depth else None

    def save(self, place: tuple[list[Any], int], depth: int, start: S) -> None:
        """Keep a starting point."""
        saved, at = place
        saved[at : at + 1] = [_Saved(depth, start)]

    def draw(self, random: Random) -> S | None:
        """Return a starting point, if there is one."""
        if not self._lists:
            return None
        saved = random.choice(self._lists)
        return min(random.choice(saved), random.choice(saved), key=lambda each: each.depth).start

    def _effect(self, view: int, after: int) -> Hashable:
        if after < 0:
            return ()
        if (view, after) not in self._effects:
            self._effects[view, after] = self._compare(view, after)
        return self._effects[view, after]

    def _compare(self, one: int, other: int) -> tuple[int, ...]:
        views = self._tables.observations.views.listed
        return tuple(map(_relate, views[one].fields, views[other].fields))

    def _shape(self, observation: int) -> Hashable:
        """Return how each node compares with each other one, whatever their order."""
        if observation not in self._shapes:
            views, relations = self._tables.observations.numbers.listed[observation][:-1], self._relations
            pairs = [(one, other) for one in views for other in views if one != other]
            for pair in pairs:
                if pair not in relations:
                    relations[pair] = hash(self._compare(*pair))
            self._shapes[observation] = hash(tuple(sorted([relations[pair] for pair in pairs])))
        return self._shapes[observation]


def _relate(one: Any, other: Any) -> int:
    """Classify two values of a field: equal, less or a prefix, greater or an extension, or unrelated."""
    if one == other or isinstance(one, Ref) or isinstance(other, Ref):
        return 0
    if type(one) is tuple and type(other) is tuple:
        return 1 if other[: len(one)] == one else 2 if one[: len(other)] == other else 3
    if isinstance(one, int | frozenset) and type(one) is type(other):
        return 1 if one < other else 2 if one > other else 3  # type: ignore[operator]
    return 3
