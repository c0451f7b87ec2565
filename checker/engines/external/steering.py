"""The choices that make walks differ: the style of a stretch of steps, and the rare states from which to go on."""

from __future__ import annotations

from collections.abc import Hashable, Sequence
from random import Random
from typing import Any, Generic, NamedTuple, TypeVar

from ....models.language import Ref
from .numbering import Numbering
from .tables import Move, Tables

S = TypeVar("S")

ALLOWANCES = (0, 0, 0, 1, 1, 2, 2, 3, 4, 1000)
"""The limits from which a campaign draws one for each kind of action and fault."""

MIN_WALKS, MAX_WALKS = 4, 600

FRESH_RATE = 0.1
"""The share of a campaign's walks that start in the initial state."""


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
            [(a, b) for a in nodes for b in nodes if b != one],
            [(one, other), (other, one)],
        ]
    )
    rates = ((0.2, 0.4, 0.6, 0.8), (0, 0, 0.05, 0.2), (0, 0.3, 0.8), (0, 0.5, 0.9), (0, 0, 0.1, 0.3))
    return Style(spontaneous, *map(random.choice, rates), frozenset(blocked))  # type: ignore[call-arg, arg-type]


class Features:
    """Coarse descriptions of steps and observations, by which a corpus tells new situations from known ones."""

    def __init__(self, tables: Tables) -> None:
        self._tables = tables
        self._labels: Numbering[str] = Numbering()
        self._kinds: Numbering[Hashable] = Numbering()
        self._relations: dict[tuple[int, int], int] = {}
        self.of_move: dict[tuple[int, int], tuple[int, int]] = {}
        self.of_observation: dict[int, int] = {}

    def describe_move(self, local: int, event: int, move: Move) -> tuple[int, int]:
        """Fill and return an entry of `of_move`: the kind of a step, and a bit for each label that it sends."""
        events, view = self._tables.events, self._tables.locals.listed[local][1]
        sent = sum({1 << self._labels[events[each].label] for each in move.sent})
        kind = self._kinds[events[event].label, self._compare(view, move.view) if move.view >= 0 else 0, sent]
        self.of_move[local, event] = kind, sent
        return kind, sent

    def describe_observation(self, observation: int) -> int:
        """Fill and return an entry of `of_observation`: how each node compares with the next."""
        views = self._tables.observations.numbers.listed[observation][:-1]
        shape = self.of_observation[observation] = hash(tuple(map(self._compare, views, (*views[1:], views[0]))))
        return shape

    def _compare(self, one: int, other: int) -> int:
        if (one, other) not in self._relations:
            views = self._tables.observations.views.listed
            self._relations[one, other] = hash(tuple(map(_relate, views[one].fields, views[other].fields)))
        return self._relations[one, other]


class Campaign(Generic[S]):
    """A series of walks that share `allowances`, a limit on each kind of action and fault, and a corpus.

    Most bugs need few kinds of step, and are found soonest where the others cannot happen. The corpus has starting
    points by the kind of their last step, then by how the nodes compare. Each kind is drawn equally often, so a rare
    step, such as sending a snapshot, is followed up as much as a common one. A shallow state replaces a deep one.
    """

    def __init__(self, labels: int, random: Random) -> None:
        self.allowances = tuple(random.choices(ALLOWANCES, k=labels))
        self.depths: dict[tuple[int, int, int], int] = {}
        self._starts: dict[tuple[int, int, int], S] = {}
        self._by_kind: dict[tuple[int, int], list[tuple[int, int, int]]] = {}
        self._kinds: list[list[tuple[int, int, int]]] = []
        self._walks = 0

    @property
    def is_over(self) -> bool:
        """Whether the campaign has had its share of walks, which grows with its corpus up to a limit."""
        return self._walks >= min(MAX_WALKS, MIN_WALKS + 2 * len(self._starts))

    def save(self, key: tuple[int, int, int], depth: int, start: S) -> None:
        """Keep a starting point. `key` has the kind of its step, the labels sent so far, and its shape."""
        if key not in self._starts:
            if key[:2] not in self._by_kind:
                self._kinds.append(self._by_kind.setdefault(key[:2], []))
            self._by_kind[key[:2]].append(key)
        self.depths[key], self._starts[key] = depth, start

    def draw(self, random: Random) -> S | None:
        """Return the starting point of the next walk, or None for the initial state."""
        self._walks += 1
        if not self._kinds or random.random() < FRESH_RATE:
            return None
        keys = max(random.choice(self._kinds), random.choice(self._kinds), key=lambda each: each[0][1].bit_count())
        return self._starts[random.choice(keys)]


def _relate(one: Any, other: Any) -> int:
    """Classify two values of a field: equal, less or a prefix, greater or an extension, or unrelated."""
    if one == other or isinstance(one, Ref) or isinstance(other, Ref):
        return 0
    if type(one) is tuple and type(other) is tuple:
        return 1 if other[: len(one)] == one else 2 if one[: len(other)] == other else 3
    if isinstance(one, int | frozenset) and type(one) is type(other):
        return 1 if one < other else 2 if one > other else 3  # type: ignore[operator]
    return 3
