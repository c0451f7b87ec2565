"""A search by rounds, for bugs that take many steps but few decisions.

A round is one action, fault or old message, and then the messages that it causes within a majority or among all nodes,
in the order of sending. The first of them may reach everybody. The search goes on from each step at which the fields
are new, apart from identities and the order of the nodes. It ignores `hidden` there, so it is never exhaustive.
"""

from __future__ import annotations

import math
from collections import Counter, defaultdict
from collections.abc import Generator, Iterator, Sequence
from heapq import heappop, heappush
from itertools import combinations
from math import log2
from random import Random
from typing import Any, NamedTuple

from ....models.language import Fifo, Ref
from ...core import Statistics
from ...semantics import Kind
from .node_table import Question
from .numbering import Lazy, Numbering, list_bits
from .observations import PRUNED
from .paths import Found, Path, take_alarms
from .sampler import Sampler
from .steering import relate
from .tables import Move, Tables

MAX_MAJORITIES = 500
"""The most majorities within which rounds deliver messages. Twenty-five nodes have five million."""

ROUND_STEPS = 30

NOVELTY = 2
"""The number of rounds by which a state waits, for each doubling of the states whose nodes compare alike."""

QUESTION_STEPS = 10
"""The work of a real transition, in steps."""

KIND_PRICE, ITEM_PRICE = 3, 2
"""The divisors of a queue's share of the work for one more kind, and one more item in the longest sequence."""

TURN_STATES = 8
"""The number of states that a queue expands before the one with the least work is chosen again."""

OLD_MESSAGE, INTERRUPTION = 0, 1
"""The kinds of first step that depend on the state. Those of the actions and faults follow."""

Group = tuple[frozenset[int], frozenset[int]]
"""The nodes that get the first messages of a round, and those that get the others."""


class _Start(NamedTuple):
    locals: tuple[int, ...]
    observation: int
    faults: int
    cell: int
    """A hash of the fields that ignores identities and the order of the nodes."""
    network: Any
    """For a `MessageSet`, a bit for each delivery."""
    path: Path
    depth: int


def _list_majorities(nodes: range, random: Random) -> list[frozenset[int]]:
    """Return the smallest majorities, or a sample if there are many."""
    size = len(nodes) // 2 + 1
    if math.comb(len(nodes), size) <= MAX_MAJORITIES:
        return [frozenset(members) for members in combinations(nodes, size)]
    return [frozenset(random.sample(nodes, size)) for _ in range(MAX_MAJORITIES)]


class _Hop(NamedTuple):
    """A move, its change of the cell, and its messages: with their receivers, and as bits."""

    move: Move
    change: int
    sent: Sequence[tuple[int, int]]
    bits: int


class Rounds(Sampler):
    """A best-first search with a queue for each set of kinds of first step, so that the small sets get deep."""

    def __init__(self, tables: Tables, statistics: Statistics, seed: int, length: int) -> None:
        super().__init__(tables, statistics, seed, length)
        by_label = defaultdict[str, list[int]](list)
        self._actions = [event for own in tables.actions for event in own]
        for event in (*self._actions, *tables.fault_events.values()):
            by_label[tables.events[event].label].append(event)
        self._kinds = [[], [], *by_label.values()]
        nodes = range(len(tables.actions))
        everyone, majorities = frozenset(nodes), _list_majorities(nodes, self._random)
        groups = dict.fromkeys((first, group) for group in (everyone, *majorities) for first in (everyone, group))
        self._groups = [*([pair for pair in groups if number in pair[1]] for number in nodes), [(everyone, everyone)]]
        self._is_fifo = isinstance(type(tables.system.protocol).network, Fifo)
        self._hops: defaultdict[int, dict[int, _Hop | tuple[()]]] = defaultdict(dict)
        self._shapes: Numbering[tuple[Any, ...]] = Numbering()
        self._shape_of = Lazy(self._anonymise)
        self._hashes = Lazy[int, int](lambda shape: self._random.getrandbits(56))
        self._lengths = Lazy(self._longest)
        self._relations = Lazy(self._compare)
        self._seen: dict[int, list[int]] = {}
        self._alike: Counter[tuple[int, ...]] = Counter()
        self._queues: dict[int, list[tuple[float, int, int, _Start]]] = {}
        self._spent: dict[int, int] = {}
        self._prices = Lazy(self._price)
        self._now = self._turn = self._current = 0
        first = tables.first
        assert first is not None
        cell = sum(self._hashes[self._shape_of[view]] for view in tables.observations.listed[first.observation][:-1])
        network = sum(1 << envelope.message for envelope in first.network) if tables.is_set else first.network
        self._save(_Start(*first[:3], cell, network, None, 0), 0, 0)

    def _price(self, used: int) -> int:
        items, kinds = divmod(used, 1 << len(self._kinds))
        return int(KIND_PRICE ** kinds.bit_count() * ITEM_PRICE ** items.bit_count())

    def _anonymise(self, view: int) -> int:
        number, _, is_down, _ = self._tables.observations.views.listed[view]
        own, fields = self._tables.system.refs[number], self._tables.notable_fields(view)
        return self._shapes[is_down, *[_without_identities(field, own) for field in fields]]

    def _longest(self, shape: int) -> int:
        return max([len(value) for value in self._shapes.listed[shape] if type(value) is tuple], default=0)

    def _compare(self, pair: tuple[int, int]) -> int:
        one, other = (self._shapes.listed[shape] for shape in pair)
        return min(
            hash(tuple(map(relate, one, other, strict=False))), hash(tuple(map(relate, other, one, strict=False)))
        )

    def _save(self, start: _Start, used: int, level: int) -> None:
        """Queue a state for each kind of first step. `used` has a bit for each kind and item that led to it."""
        count = len(self._kinds)
        self._seen.setdefault(start.cell, []).append(used % 2**count)
        shapes = sorted(map(self._shape_of.__getitem__, self._tables.observations.listed[start.observation][:-1]))
        used |= 2 ** max(map(self._lengths.__getitem__, shapes)) - 1 << count
        alike = used, *sorted(map(self._relations.__getitem__, combinations(shapes, 2)))
        self._alike[alike] += 1
        rank = level + NOVELTY * log2(self._alike[alike]) + self._random.random()
        for kind in range(count):
            if kind == INTERRUPTION and not self._tables.activity.has_unsynced:
                continue
            if not (queue := self._queues.get(wider := used | 1 << kind)):
                queue = self._queues[wider] = []
                self._spent[wider] = max(self._spent.get(wider, 0), self._now)
            heappush(queue, (rank, kind, level + 1, start))
        self._statistics.depth = max(self._statistics.depth, start.depth + 1)

    def _begin(self) -> Iterator[Question | Found] | None:
        if not self._queues:
            return None
        if not self._turn or self._current not in self._queues:
            self._current, self._turn = min(self._queues, key=self._spent.__getitem__), TURN_STATES
            self._now = self._spent[self._current]
        self._turn -= 1
        _, kind, level, start = heappop(self._queues[self._current])
        if not self._queues[self._current]:
            del self._queues[self._current]
        return self._expand(start, kind, self._current, level)

    def _first_steps(self, start: _Start, kind: int) -> list[int]:
        tables = self._tables
        if kind not in (OLD_MESSAGE, INTERRUPTION):
            return self._kinds[kind]
        events = list_bits(start.network) if tables.is_set else tables.network_events(start.network)
        if kind == OLD_MESSAGE:
            return events
        moves = (tables.moves[start.locals[tables.events[event].target]].get(event) for event in self._actions + events)
        return [event for move in moves if move for event in move.interruptions]

    def _expand(self, start: _Start, kind: int, used: int, level: int) -> Iterator[Question | Found]:
        """Take every round of one kind from a state."""
        tables, allowed = self._tables, self._tables.faults(start.faults)
        self._spent[used] += self._prices[used]
        losses = [] if tables.is_set or kind in (OLD_MESSAGE, INTERRUPTION) else self._list_losses(start.network)
        for first in self._first_steps(start, kind):
            given = tables.events[first]
            if not allowed.allows(given):
                continue
            for group in self._groups[given.target]:
                if self._hops[start.locals[given.target]].get(first) == ():
                    break
                if not (yield from self._play(start, [*losses, (first, given.target)], group, used, level)):
                    break

    def _list_losses(self, network: Any) -> list[tuple[int, int]]:
        """Return the steps that empty a network, so that the messages of earlier rounds hold up none of this one."""
        tables, steps = self._tables, list[tuple[int, int]]()
        busy = {frozenset(envelope[:2]) for envelope in tables.network.contents(network)}
        for event, notices in tables.breaks.items():
            if frozenset(tables.events[notices[0]].envelope[:2]) in busy:
                steps += [(delivery, tables.events[delivery].target) for delivery in (event, *notices)]
        if not tables.breaks:
            events = tables.network_events(network)
            steps = [(loss, -1) for loss in events if tables.events[loss].step.kind is Kind.LOSE]
        return steps

    def _play(
        self, start: _Start, queue: list[tuple[int, int]], group: Group, used: int, level: int
    ) -> Generator[Question | Found, None, bool]:
        """Take one round, which begins with these events and nodes. Return whether it has sent anything."""
        tables, hops, seen, taken = self._tables, self._hops, self._seen, self._taken
        events, observations, is_set = tables.events, tables.observations, tables.is_set
        _, observation, faults, cell, network, path, depth = start
        states, allowed, hearers, has_sent, work = list(start.locals), tables.faults(faults), group[0], False, 0
        for event, number in queue:
            if number in allowed.down or depth >= self._length:
                continue
            if not is_set and (left := tables.receive(network, event)) is None:
                if self._is_fifo and number >= 0 and len(queue) < ROUND_STEPS:  # it may wait behind older ones
                    ends = events[event].envelope[:2]
                    queue += [
                        (envelope.message, number)
                        for envelope in tables.network.contents(network)
                        if envelope[:2] == ends
                    ]
                continue
            if (hop := hops[states[number]].get(event)) is None:
                hop, work = (yield from self._learn(states[number], event, path)), work + QUESTION_STEPS
            if not hop:
                continue
            (move, change, sent, bits), given = hop, events[event]
            if is_set:
                network |= bits
            elif (network := tables.send(left, move.sent)) is None:
                tables.overflow(observation, move, event)
                yield from take_alarms(tables, (path, event))
                break
            if (after := observations.changes.get(key := (observation, move.view, given.severity))) is None:
                after = observations.apply(key, given.step)
                if observations.alarms:
                    yield from take_alarms(tables, (path, event))
            if after == PRUNED:
                break
            states[number], observation, path, depth = move.local, after, (path, event), depth + 1
            taken.append(event)
            if move.effect:
                tables.effects.note(move.effect)
            if given.effect:
                allowed = tables.faults(faults := allowed.steps[given.fault])
            if sent and len(queue) < ROUND_STEPS:
                queue += [delivery for delivery in sent if delivery[1] in hearers]
                hearers, has_sent = group[1], True
            if change:
                cell += change
                for earlier in seen.get(cell, ()):
                    if not earlier & ~used:
                        break
                else:
                    self._save(_Start(tuple(states), observation, faults, cell, network, path, depth), used, level)
        self._spent[used] += (work + depth - start.depth) * self._prices[used]
        return has_sent

    def _learn(self, local: int, event: int, path: Path) -> Generator[Question | Found, None, _Hop | tuple[()]]:
        tables = self._tables
        hop: _Hop | tuple[()] = ()
        if tables.events[event].target < 0:
            hop = _Hop(Move(local, -1, ()), 0, (), 0)
        else:
            if event not in tables.moves[local] and (question := tables.fill(local, event)):
                yield question
                tables.fill(local, event)
            if move := tables.moves[local][event]:
                old, new = (
                    self._hashes[self._shape_of[tables.locals.listed[number][1]]] for number in (local, move.local)
                )
                sent = [(message, tables.events[message].target) for message in move.sent]
                hop = _Hop(move, new - old, sent, sum({1 << message for message in move.sent}))
            elif tables.observations.alarms:
                yield from take_alarms(tables, (path, event))
        self._hops[local][event] = hop
        return hop


def _without_identities(value: Any, own: Ref[Any]) -> Any:
    if isinstance(value, frozenset) and all(isinstance(member, Ref) for member in value):
        return 2 * len(value) + (own in value)
    return None if isinstance(value, Ref) else value
