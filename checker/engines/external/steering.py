"""The choices that make walks differ: the style of a stretch of steps, and the rare states from which to go on."""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Hashable, Sequence
from functools import lru_cache
from itertools import combinations
from random import Random
from typing import Any, NamedTuple
from zlib import crc32

from ....models.language import Ref
from .numbering import Lazy, Numbering
from .tables import Move, Tables

FRESH_RATE = 0.03
"""The share of walks that start in the initial state."""

LEVEL_DECAY = 0.7
"""The weight of a level of the corpus, relative to the one below."""

TOURNAMENTS = (1, 3, 12)
"""The numbers of kinds of step among which a draw takes the one that follows the most kinds of message."""

FULL_LEVEL = 1000
"""A level with fewer starting points than this is drawn less often in proportion."""


class Style(NamedTuple):
    """The preferences of a stretch of steps.

    `spontaneous` lists actions and faults, the preferred ones more often. The rates are probabilities: of a delivery
    in place of those, of an old message, of the newest or else the oldest message, and of losing the chosen one.
    `blocked` has the channels whose messages wait.
    """

    spontaneous: Sequence[int]
    delivers: float
    repeats: float
    newest: float
    oldest: float
    loses: float
    blocked: frozenset[int]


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
    channels = frozenset(sender * len(nodes) + receiver for sender, receiver in blocked)
    delivers, repeats, newest, oldest, loses = (random.choice(choices) for choices in rates)
    return Style(spontaneous, delivers, repeats, newest, oldest, loses, channels)


class Features:
    """Coarse descriptions of steps and observations, by which a corpus tells new situations from known ones."""

    def __init__(self, tables: Tables) -> None:
        self._tables = tables
        self._labels: Numbering[str] = Numbering()
        self._kinds: Numbering[Hashable] = Numbering()
        self._fields = Lazy(tables.notable_fields)
        self._relations = Lazy(self._compare)
        self.of_move: dict[tuple[int, int], tuple[int, int]] = {}
        self.of_observation: dict[int, int] = {}

    def describe_move(self, local: int, event: int, move: Move) -> tuple[int, int]:
        """Fill and return an entry of `of_move`: the kind of a step, and a bit for each label that it sends."""
        events, view = self._tables.events, self._tables.locals.listed[local][1]
        sent = sum({1 << self._labels[events[message].label] for message in move.sent})
        kind = self._kinds[events[event].label, self._relations[view, move.view][0] if move.view >= 0 else 0, sent]
        self.of_move[local, event] = kind, sent
        return kind, sent

    def describe_observation(self, observation: int) -> int:
        """Fill and return an entry of `of_observation`: how the nodes compare, whatever their order."""
        views = self._tables.observations.listed[observation][:-1]
        shape = self.of_observation[observation] = sum(
            map(sum, map(self._relations.__getitem__, combinations(views, 2)))
        )
        return shape

    def _compare(self, pair: tuple[int, int]) -> tuple[int, int]:
        """Return a hash of how the first view relates to the second, and one of the reverse."""
        return _hash_both_ways(bytes(map(relate, self._fields[pair[0]], self._fields[pair[1]], strict=False)))


@lru_cache(2**14)
def _hash_both_ways(relations: bytes) -> tuple[int, int]:
    return crc32(relations), crc32(relations.translate(bytes.maketrans(b"\1\2", b"\2\1")))


Key = tuple[int, int, int, int]
"""The kind of a step, the labels sent so far, the counts of actions and faults so far, and how the nodes compare."""


class Corpus[S]:
    """Starting points for walks, one for each `Key`. `depths` has the fewest steps in which each was reached.

    Most bugs need few actions and faults, but a particular order of messages. Starting points are therefore grouped
    by their number of actions and faults, and low levels are preferred. Within a level each kind of step is drawn
    about equally often, so a rare one, such as sending a snapshot, is followed up as much as a common one.
    """

    def __init__(self) -> None:
        self.depths: dict[Key, int] = {}
        self._starts: dict[Key, S] = {}
        self._by_kind: dict[tuple[int, int, int], list[Key]] = {}
        self._levels: defaultdict[int, list[list[Key]]] = defaultdict(list)
        self._sizes: Counter[int] = Counter()
        self._by_counts: Counter[int] = Counter()

    def save(self, key: Key, level: int, depth: int, start: S) -> None:
        """Keep a starting point in place of a similar one."""
        if key not in self._starts:
            if (kind := (level, *key[:2])) not in self._by_kind:
                self._levels[level].append(self._by_kind.setdefault(kind, []))
            self._by_kind[kind].append(key)
            self._sizes[level] += 1
            self._by_counts[key[2]] += 1
        self.depths[key], self._starts[key] = min(depth, self.depths.get(key, depth)), start

    def draw(self, random: Random) -> S | None:
        """Return the starting point of the next walk, or None for the initial state."""
        if not self._sizes or random.random() < FRESH_RATE:
            return None
        weights = [min(size, FULL_LEVEL) * LEVEL_DECAY**level for level, size in self._sizes.items()]
        kinds = self._levels[random.choices([*self._sizes], weights)[0]]
        keys = max(random.choices(kinds, k=random.choice(TOURNAMENTS)), key=lambda kind: kind[0][1].bit_count())
        # Equal counts of actions lead to many states if the actions conflict, as elections do; the others are cheaper.
        return self._starts[min(random.choices(keys, k=3), key=lambda key: self._by_counts[key[2]])]


def relate(one: Any, other: Any) -> int:
    """Classify two values of a field: equal, less or a prefix, greater or an extension, or unrelated."""
    if one == other or type(one) is Ref or type(other) is Ref:
        return 0
    if type(one) is tuple and type(other) is tuple:
        if other[: len(one)] == one:
            return 1
        return 2 if one[: len(other)] == other else 3
    if type(one) is type(other) and isinstance(one, (int, frozenset)):
        if one < other:
            return 1
        return 2 if one > other else 3
    return 3
