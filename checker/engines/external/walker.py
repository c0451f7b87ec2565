"""Steered random walks over external nodes."""

from __future__ import annotations

from collections.abc import Generator, Iterator
from typing import Any, NamedTuple

from ...core import Statistics
from .node_table import Question
from .numbering import Numbering
from .observations import PRUNED
from .paths import Found, Path, list_events, take_alarms
from .pools import NOTHING, ExactPool, Pool, SetPool
from .sampler import PAUSE_WALKS, Sampler
from .steering import Corpus, Features, Style, draw_style
from .tables import Move, Tables

STRETCH_STEPS = 12
"""The number of steps that a walk takes in one style."""

STRETCH_ATTEMPTS = 60
"""The number of events that it tries for them, most of which are disabled."""

CONTINUED_STRETCHES = 2

ALLOWANCES = (0, 0, 0, 1, 1, 1, 2, 100)
"""The numbers of further actions and faults, from which a walk that starts in the corpus draws its limit."""

ORDERED_RATE = 0.9
"""The share of walks from the initial state in which nodes first act in the order of their numbers.

Real IDs rule out symmetry reduction. This has part of its effect: most walks meet transitions that are known already.
"""

REPLACE_RATE, REPLACE_STEPS = 0.1, 3
"""The chance that a starting point gives way to a similar one that is at most so many steps deeper."""

AUDIT_RATE = 0.03
"""The share of walks in which some replies are requested again with the node's own history."""

INTERRUPTION_RATE = 0.15
"""The chance that a crash interrupts a step with unsynced messages."""

STYLES, NEW_STYLES = 64, 8
"""The number of styles in use, and of those replaced in each pause. Drawing one takes as long as a stretch."""

_UNKNOWN = Move(-1, -1, ())


class _Start(NamedTuple):
    locals: tuple[int, ...]
    observation: int
    faults: int
    network: Any
    path: Path
    depth: int
    labels: int
    """A bit for each label of a message that has been sent."""
    counts: int
    """The number of actions and faults of each label, in a byte each."""
    level: int
    """Their total."""
    awake: int
    """The highest node that may act."""


class Walker(Sampler):
    """Walks that start in the initial state or in a rare state of an earlier walk."""

    def __init__(self, tables: Tables, statistics: Statistics, seed: int, length: int) -> None:
        super().__init__(tables, statistics, seed, length)
        first = tables.first
        assert first is not None
        self._features = Features(tables)
        labels: Numbering[str] = Numbering()
        spontaneous = (*(event for own in tables.actions for event in own), *tables.fault_events.values())
        self._units = {event: 256 ** labels[tables.events[event].label] for event in spontaneous}
        self._corpus: Corpus[_Start] = Corpus()
        self._styles = self._draw_styles(STYLES)
        self._pool = SetPool if tables.is_set else ExactPool
        network = (tuple(envelope.message for envelope in first.network), ()) if tables.is_set else first.network
        self._first = _Start(*first[:3], network, None, 0, 0, 0, 0, 0)

    def _draw_styles(self, count: int) -> list[Style]:
        return [draw_style(self._tables, self._random) for _ in range(count)]

    def _begin(self) -> Iterator[Question | Found]:
        if not (self.walks + 1) % PAUSE_WALKS:
            self._styles = self._styles[NEW_STYLES:] + self._draw_styles(NEW_STYLES)
        return self._walk()

    def _walk(self) -> Iterator[Question | Found]:
        random = self._random
        if start := self._corpus.draw(random):
            path = yield from self._stretches(start, CONTINUED_STRETCHES, start.level + random.choice(ALLOWANCES))
        else:
            start = self._first._replace(awake=0 if random.random() < ORDERED_RATE else len(self._first.locals))
            path = yield from self._stretches(start, -(-self._length // STRETCH_STEPS), self._length)
        if random.random() < AUDIT_RATE and (claims := list(self._tables.claims(list_events(path)))):
            nodes = self._tables.nodes
            if wrong := next(nodes.list_refuted([claims[-1], random.choice(claims)]), None):
                nodes.explain(wrong)

    def _stretches(self, start: _Start, stretches: int, top_level: int) -> Generator[Question | Found, None, Path]:
        """Take the steps of one walk. This is the inner loop, so it repeats the fast paths of `Tables.take`."""
        tables, random, length, taken = self._tables, self._random.random, self._length, self._taken
        events, moves, changes = tables.events, tables.moves, tables.observations.changes
        corpus, units, features = self._corpus, self._units, self._features
        _, observation, faults, network, path, depth, labels, counts, level, awake = start
        pool: Pool = self._pool(tables, random, network)
        states, allowed, pick, is_set = list(start.locals), tables.faults(faults), pool.pick, tables.is_set
        for _ in range(stretches):
            style, begun = self._styles[int(STYLES * random())], depth
            pool.restyle(style)
            spontaneous, delivers, steps, misses = style.spontaneous, style.delivers, 0, 0
            for _ in range(STRETCH_ATTEMPTS):
                if level >= top_level or not spontaneous:
                    if (event := pick()) == NOTHING:
                        if (misses := misses + 1) > 4:
                            break
                        continue
                elif random() > delivers or (event := pick()) == NOTHING:
                    event = spontaneous[int(len(spontaneous) * random())]
                given = events[event]
                number, left = given.target, allowed.steps.get(event, -1) if given.effect else faults
                if left < 0 or number in allowed.down or number > awake or depth >= length:
                    pool.put_back(event)
                    continue
                local = states[number]
                move = moves[local].get(event, _UNKNOWN) if number >= 0 else Move(local, -1, ())
                if move is _UNKNOWN:
                    if question := tables.fill(local, event):
                        yield question
                        tables.fill(local, event)
                    if (move := moves[local][event]) is None and tables.observations.alarms:
                        yield from take_alarms(tables, (path, event))
                if move and move.interruptions and level < top_level and random() < INTERRUPTION_RATE:
                    variant = self._random.choice(move.interruptions)
                    if events[variant].fault in allowed.steps:
                        event, given, move = variant, events[variant], tables.move(local, variant)
                        left, units[event] = allowed.steps[given.fault], units[given.fault]
                        yield from take_alarms(tables, (path, event))
                if not move:
                    continue
                if not (is_set or pool.prepare(event, move.sent)):
                    tables.overflow(observation, move, event)
                    yield from take_alarms(tables, (path, event))
                    continue
                after = changes.get(change := (observation, move.view, given.severity))
                if after is None:
                    after = tables.observations.apply(change, given.step)
                    if tables.observations.alarms:
                        yield from take_alarms(tables, (path, event))
                if after == PRUNED:
                    continue
                taken.append(event)
                steps += 1
                if move.effect:
                    tables.effects.note(move.effect)
                if move.sent or move.local != local or after != observation or left != faults or not is_set:
                    pool.commit(move.sent)
                    states[number], observation, path, depth = move.local, after, (path, event), depth + 1
                    awake += number == awake
                    if event in units:
                        counts, level, faults, allowed = counts + units[event], level + 1, left, tables.faults(left)
                    kind, sent = features.of_move.get((local, event)) or features.describe_move(local, event, move)
                    labels |= sent
                    shape = features.of_observation.get(after) or features.describe_observation(after)
                    fewest = corpus.depths.get(key := (kind, labels, counts, shape), length)
                    if depth < fewest or (depth <= fewest + REPLACE_STEPS and random() < REPLACE_RATE):
                        progress = path, depth, labels, counts, level, awake
                        corpus.save(key, level, depth, _Start(tuple(states), after, faults, pool.snapshot(), *progress))
                if steps >= STRETCH_STEPS:
                    break
            if depth == begun and not start.depth:  # the next node in order may have nothing to do
                awake += 1
        self._statistics.depth = max(self._statistics.depth, depth + 1)
        return path
