"""Exhaustive search of external nodes."""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Iterator
from dataclasses import dataclass
from itertools import chain, repeat
from typing import Any, cast

from ...core import LimitExceeded, Statistics, Stop, StopReason
from .node_table import BATCH
from .numbering import Lazy, Numbering, list_bits
from .observations import PRUNED
from .paths import Found, Path, take_alarms
from .tables import Configuration, Control, Move, Tables

PAUSE_STATES = 200
"""The most states between two pauses, in which the caller checks its limits. A batch of requests ends in one too."""

MAX_IDLE_MESSAGES = 5000
"""The number of messages that nodes may add to a set without changing their states."""

ENDLESS = Stop("the nodes send ever new messages without changing their states", StopReason.STATES)

_CONTROLS = 2**32 - 5
"""More control states than fit in memory. It is odd, so that the low bits of a pair differ."""


def explore(tables: Tables, statistics: Statistics) -> Iterator[Found | None]:
    """Search breadth first. Yield each violation, and None for a pause, which also comes before each level."""
    if not tables.can_leave_start:
        return
    assert tables.first is not None
    taken: Counter[int] = Counter()
    search = _SetSearch(tables, statistics, taken).run if tables.is_set else _PlainSearch(tables, statistics, taken).run
    for progress in search(tables.first):
        for event, times in taken.items():
            statistics.actions[tables.events[event].step.title] += times
            statistics.generated += times
        taken.clear()
        yield progress
    statistics.complete = True


class _PlainSearch:
    """A search that stores every configuration, as the numbers of its control state and network, which recur often."""

    def __init__(self, tables: Tables, statistics: Statistics, taken: Counter[int]) -> None:
        self._tables = tables
        self._statistics = statistics
        self._taken = taken
        self._controls: Numbering[Control] = Numbering()
        self._networks: Numbering[Any] = Numbering()
        self._offers = Lazy(self._list_offers)
        self._sends = Lazy(self._send)
        self._steps: defaultdict[int, dict[int, tuple[Move | None, int | None]]] = defaultdict(dict)
        self._spontaneous: dict[int, list[int]] = {}
        self._paths: dict[int, Path] = {}
        self._level: list[int] = []

    def run(self, first: Configuration) -> Iterator[Found | None]:
        statistics, nodes, next_pause = self._statistics, self._tables.nodes, BATCH
        self._level.append(self._networks[first.network] * _CONTROLS + self._controls[first[:3]])
        self._paths[self._level[0]] = None
        while self._level:
            statistics.start_level(len(self._level), len(self._paths))
            current, self._level = self._level, []
            for count, state in enumerate(current):
                if not count % PAUSE_STATES or nodes.transitions >= next_pause:
                    statistics.distinct, next_pause = len(self._paths), nodes.transitions + BATCH
                    yield None
                yield from self._expand(state)
        statistics.distinct = len(self._paths)
        yield None

    def _list_offers(self, network: int) -> list[tuple[int, int]]:
        """Return the events of a network, each with the network that it leaves."""
        tables, held = self._tables, self._networks.listed[network]
        return [
            (event, self._networks[tables.receive(held, event)]) for event in dict.fromkeys(tables.network_events(held))
        ]

    def _send(self, key: tuple[int, tuple[int, ...]]) -> int:
        network = self._tables.send(self._networks.listed[key[0]], key[1])
        return PRUNED if network is None else self._networks[network]

    def _expand(self, state: int) -> Iterator[Found]:
        tables, paths, path = self._tables, self._paths, self._paths[state]
        network, number = divmod(state, _CONTROLS)
        control, steps, alarms = self._controls.listed[number], self._steps[number], tables.observations.alarms
        if (own := self._spontaneous.get(number)) is None:
            own = [*chain(*tables.actions), *tables.faults(control[2]).steps]
        offers = [*zip(own, repeat(network)), *self._offers[network]]
        for event, left in offers:
            move, after = steps.get(event) or steps.setdefault(event, (tables.move_in(control, event), None))
            if move:
                if move.interruptions:
                    offers += zip(move.interruptions, repeat(left))
                held = self._sends[left, move.sent] if move.sent else left
                if held == PRUNED:
                    tables.overflow(control[1], move, event)
                elif after is None:
                    end = tables.advance(control, move, event)
                    after = PRUNED if end is None else self._controls[end]
                    steps[event] = move, after
                if held != PRUNED and after is not None and after != PRUNED:
                    self._taken[event] += 1
                    if (successor := held * _CONTROLS + after) not in paths:
                        paths[successor] = path, event
                        self._level.append(successor)
            if alarms:
                yield from take_alarms(tables, (path, event))
        if number not in self._spontaneous:
            self._spontaneous[number] = [event for event in own if steps[event][0]]


@dataclass(slots=True)
class _Local:
    """The events tried in a local state, as bit masks. `staying` ones keep the state; `sending` ones also send."""

    tried: int = 0
    moving: int = 0
    staying: int = 0
    sending: int = 0
    unsynced: int = 0


class _SetSearch:
    """A search of a `MessageSet` that keeps only the largest sets of messages for each control state.

    No step needs a message to be absent, so more messages allow every behaviour that fewer do. For the same reason,
    all steps that only send are taken at once. A set is a bit mask of the events that it allows, with all actions.
    """

    def __init__(self, tables: Tables, statistics: Statistics, taken: Counter[int]) -> None:
        self._tables = tables
        self._statistics = statistics
        self._taken = taken
        self._antichains: dict[Control, list[int]] = {}
        self._locals: defaultdict[int, _Local] = defaultdict(_Local)
        self._for_node = [0] * len(tables.actions)
        self._known_events = 0
        self._sent: dict[tuple[int, ...], int] = {}
        self._level: list[tuple[Control, int, Path]] = []

    def run(self, first: Configuration) -> Iterator[Found | None]:
        tables, statistics = self._tables, self._statistics
        events = (
            *(event for own in tables.actions for event in own),
            *(envelope.message for envelope in first.network),
        )
        self._visit(first[:3], self._mask(events), None)
        while self._level:
            statistics.start_level(len(self._level), len(self._antichains))
            current, self._level = sorted(self._level, key=lambda entry: -entry[1].bit_count()), []
            for count, (control, messages, path) in enumerate(current):
                if not count % PAUSE_STATES:
                    statistics.distinct = len(self._antichains)
                    yield None
                if messages in self._antichains[control]:
                    yield from self._expand(control, messages, path)
        statistics.distinct = len(self._antichains)
        yield None

    def _mask(self, events: tuple[int, ...]) -> int:
        mask = self._sent.get(events)
        if mask is None:
            mask = self._sent[events] = sum(1 << event for event in set(events))
            for event in range(self._known_events, len(self._tables.events)):
                self._for_node[self._tables.events[event].target] |= 1 << event
            self._known_events = len(self._tables.events)
        return mask

    def _visit(self, control: Control, messages: int, path: Path) -> None:
        known = self._antichains.get(control, ())
        for stored in known:
            if messages | stored == stored:
                return
        self._antichains[control] = [messages, *[stored for stored in known if messages | stored != messages]]
        self._level.append((control, messages, path))

    def _expand(self, control: Control, messages: int, path: Path) -> Iterator[Found | None]:
        tables, (states, observation, faults) = self._tables, control
        allowed = tables.faults(faults)
        up = [(number, local) for number, local in enumerate(states) if number not in allowed.down]
        done, events, most = 0, list(allowed.steps), messages.bit_count() + MAX_IDLE_MESSAGES
        while new := messages & ~done:
            if messages.bit_count() > most:
                raise LimitExceeded(ENDLESS)
            done = messages
            for number, local in up:
                own, known = new & self._for_node[number], self._locals[local]
                if own & ~known.tried:
                    yield from self._classify(local, own & ~known.tried, path)
                events += list_bits(own & known.moving)
                for event in list_bits(own & known.unsynced):
                    variants = cast("Move", tables.moves[local][event]).interruptions
                    events += [variant for variant in variants if tables.events[variant].fault in allowed.steps]
                if not (staying := own & known.staying):
                    continue
                any_event = staying.bit_length() - 1
                is_idle = tables.change(observation, -1, any_event) == observation
                if tables.observations.alarms:
                    yield from take_alarms(tables, (path, any_event))
                if not is_idle:  # a history method counts steps, or sees the initial state for the first time
                    events += list_bits(staying)
                    continue
                for event in list_bits(own & known.sending):
                    if (sent := self._mask(cast("Move", tables.moves[local][event]).sent)) & ~messages:
                        messages, path = messages | sent, (path, event)
        self._antichains[control] = [messages, *[stored for stored in self._antichains[control] if stored & ~messages]]
        for event in events:
            number, left = tables.events[event].target, allowed.steps.get(tables.events[event].fault, faults)
            move = tables.move(states[number], event)
            after = PRUNED if move is None else tables.change(observation, move.view, event)
            if tables.observations.alarms:
                yield from take_alarms(tables, (path, event))
            if move is not None and after != PRUNED:
                self._taken[event] += 1
                if move.effect:
                    tables.effects.note(move.effect)
                end = (*states[:number], move.local, *states[number + 1 :]), after, left
                self._visit(end, messages | self._mask(move.sent), (path, event))

    def _classify(self, local: int, mask: int, path: Path) -> Iterator[Found | None]:
        tables, known, waiting = self._tables, self._locals[local], list_bits(mask)
        known.tried |= mask
        while waiting:
            questions = {}
            for event in waiting[:BATCH]:
                if event not in tables.moves[local] and (question := tables.fill(local, event)):
                    questions[event] = question
                    continue
                yield from take_alarms(tables, (path, event))
                if (move := tables.moves[local][event]) is None:
                    continue
                known.unsynced |= bool(move.interruptions) << event
                if move.local != local:
                    known.moving |= 1 << event
                else:
                    self._taken[event] += 1
                    if move.effect:
                        tables.effects.note(move.effect)
                    known.staying |= 1 << event
                    known.sending |= bool(move.sent) << event
            if questions:
                tables.nodes.fetch(questions.values())
                yield None
            waiting = [*questions, *waiting[BATCH:]]
