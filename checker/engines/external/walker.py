"""Steered random walks over external nodes. Many run together, so that their questions reach the node in batches."""

from __future__ import annotations

from collections import Counter
from collections.abc import Generator, Iterator
from random import Random
from typing import Any, NamedTuple

from ...core import Statistics
from .node_table import BATCH, Question
from .numbering import Numbering
from .observations import PRUNED
from .paths import Found, Path, list_events, take_alarms
from .pools import NOTHING, ExactPool, Pool, SetPool
from .steering import Campaign, Features, Style, draw_style
from .tables import Move, Tables

STRETCH_STEPS = 20
"""The number of steps that a walk takes in one style."""

STRETCH_ATTEMPTS = 120
"""The number of events that it tries for them, most of which are disabled."""

ORDERED_RATE = 0.95
"""The share of walks from the initial state in which nodes first act in the order of their numbers, for one stretch.

Real IDs rule out symmetry reduction. This has part of its effect: most walks meet transitions that are known already.
"""

CONTINUED_STRETCHES = 2

AUDIT_RATE = 0.1
"""The share of walks in which some replies are requested again with the node's own history."""

PAUSE_WALKS = 50

STYLES, NEW_STYLES = 64, 16
"""The number of styles in use, and of those replaced in each pause. Drawing one takes as long as a stretch."""


class _Start(NamedTuple):
    locals: tuple[int, ...]
    observation: int
    faults: int
    network: Any
    path: Path
    depth: int
    labels: int
    """A bit for each label of a message that has been sent."""
    allowances: tuple[int, ...]


class Walker:
    """Walks of at most `length` steps from the initial state. The same seed gives the same walks.

    `statistics.generated` counts their steps, and `walks` those that have begun.
    """

    def __init__(self, tables: Tables, statistics: Statistics, seed: int, length: int) -> None:
        first = tables.first
        assert first is not None
        self._tables = tables
        self._statistics = statistics
        self._random = Random(seed)
        self._length = length
        self._features = Features(tables)
        labels: Numbering[str] = Numbering()
        spontaneous = (*(event for own in tables.actions for event in own), *tables.fault_events.values())
        self._groups = {event: labels[tables.events[event].label] for event in spontaneous}
        self._campaign: Campaign[_Start] = Campaign(len(labels), self._random)
        self._styles = self._draw_styles(STYLES)
        self._taken: Counter[int] = Counter()
        self._pool = SetPool if tables.is_set else ExactPool
        network = (tuple(each.message for each in first.network), ()) if tables.is_set else first.network
        self._first = _Start(*first[:3], network, None, 0, 0, ())
        self.walks = 0

    def run(self, walks: float) -> Iterator[Found | None]:
        """Take this many walks. Yield each violation, and None for a pause."""
        nodes, running = self._tables.nodes, list[Iterator[Question | Found]]()
        while running or self.walks < walks:
            waiting, questions = [], []
            while running or (len(waiting) < BATCH and self.walks < walks):
                if not running:
                    self.walks += 1
                    running.append(self._walk())
                    if not self.walks % PAUSE_WALKS:
                        self._styles = self._styles[NEW_STYLES:] + self._draw_styles(NEW_STYLES)
                        yield self._count()
                walk = running.pop()
                for item in walk:
                    if isinstance(item, Question):
                        waiting.append(walk)
                        questions.append(item)
                        break
                    yield item
            if questions:
                nodes.fetch(questions)
            running = waiting
        yield self._count()

    def _draw_styles(self, count: int) -> list[Style]:
        return [draw_style(self._tables, self._random) for _ in range(count)]

    def _count(self) -> None:
        for event, times in self._taken.items():
            self._statistics.actions[self._tables.events[event].step.title] += times
            self._statistics.generated += times
        self._taken.clear()
        self._statistics.distinct = len(self._tables.observations.numbers)

    def _walk(self) -> Iterator[Question | Found]:
        random = self._random
        if self._campaign.is_over:
            self._campaign = Campaign(len(self._campaign.allowances), random)
        start = self._campaign.draw(random)
        stretches = CONTINUED_STRETCHES if start else -(-self._length // STRETCH_STEPS)
        path = yield from self._stretches(
            start or self._first._replace(allowances=self._campaign.allowances), stretches
        )
        if random.random() < AUDIT_RATE and (claims := list(self._tables.claims(list_events(path)))):
            nodes = self._tables.nodes
            if wrong := nodes.first_refuted([claims[-1], random.choice(claims)]):
                raise nodes.explain(nodes.first_refuted(claims) or wrong)  # the first difference shows the cause

    def _stretches(self, start: _Start, stretches: int) -> Generator[Question | Found, None, Path]:
        """Take the steps of one walk. This is the inner loop, so it repeats the fast paths of `Tables.take`."""
        tables, random, length, taken = self._tables, self._random.random, self._length, []
        events, moves, changes = tables.events, tables.moves, tables.observations.changes
        campaign, groups, features = self._campaign, self._groups, self._features
        _, observation, faults, network, path, depth, labels, _ = start
        states, allowances = list(start.locals), list(start.allowances)
        pool: Pool = self._pool(tables, random, network)
        allowed, pick, is_set = tables.faults(faults), pool.pick, tables.is_set
        awake = 0 if path is None and random() < ORDERED_RATE else len(states)
        for _ in range(stretches):
            begun = depth
            style = self._random.choice(self._styles)
            pool.restyle(style)
            spontaneous, delivers, goal = style.spontaneous, style.delivers, len(taken) + STRETCH_STEPS
            for _ in range(STRETCH_ATTEMPTS):
                if len(taken) >= goal or depth >= length:
                    break
                event = pick() if random() < delivers else NOTHING
                if event == NOTHING:
                    if not spontaneous:
                        continue
                    event = spontaneous[int(len(spontaneous) * random())]
                    if not allowances[groups[event]]:
                        continue
                given = events[event]
                number, left = given.target, allowed.steps.get(event, -1) if given.effect else faults
                if left < 0 or number in allowed.down:
                    continue
                if number > awake:
                    pool.put_back(event)
                    continue
                local = states[number]
                move = moves[local].get(event, False) if number >= 0 else Move(local, -1, ())
                if move is False:
                    if question := tables.fill(local, event):
                        yield question
                        tables.fill(local, event)
                    move = moves[local][event]
                    if move is None:
                        yield from take_alarms(tables, (path, event))
                if not move or not (is_set or pool.prepare(event, move.sent)):
                    continue
                after = changes.get((observation, move.view, given.effect is not None))
                if after is None:
                    after = tables.change(observation, move.view, event)
                    if tables.observations.alarms:
                        yield from take_alarms(tables, (path, event))
                if after == PRUNED:
                    continue
                taken.append(event)
                if is_set and move.local == local and after == observation and left == faults and not move.sent:
                    continue
                pool.commit(move.sent)
                states[number], observation, path, depth = move.local, after, (path, event), depth + 1
                awake += number == awake
                if left != faults:
                    faults, allowed = left, tables.faults(left)
                if event in groups:
                    allowances[groups[event]] -= 1
                kind, sent = features.of_move.get((local, event)) or features.describe_move(local, event, move)
                labels |= sent
                key = kind, labels, features.of_observation.get(after) or features.describe_observation(after)
                if depth < campaign.depths.get(key, length):
                    saved = _Start(tuple(states), after, faults, pool.snapshot(), path, depth, labels, (*allowances,))
                    campaign.save(key, depth, saved)
            if depth == begun and awake >= len(states) and random() < 0.5:
                break
            awake = len(states)
        self._taken.update(taken)
        self._statistics.depth = max(self._statistics.depth, depth + 1)
        return path
