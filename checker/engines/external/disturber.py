"""The faults of sockets, files and jobs in a straight walk.

A node reports the chances that each fault had in an input. So a walk disturbs only an input of a kind that has had one,
and does so just before it.
"""

from __future__ import annotations

from collections.abc import Iterator
from random import Random

from ...semantics.node_faults import CRASH_IN_WRITE, FAULTS, LATE_RESULT, POWER_LOSS
from .climate import Climate
from .tables import Configuration, Tables

Chances = dict[tuple[int, str], dict[str, int]]
"""The most chances that each fault has had so far, by node and by the label of the event."""

RATES = {LATE_RESULT: (0.5, 1.0), POWER_LOSS: (1.0,), CRASH_IN_WRITE: (0.2, 0.5)}
USUAL_RATES = (0.05, 0.2, 0.5)
"""The chances that a fault meets an input which is open to it. Each walk draws one for each of its faults."""


class Disturber:
    """The faults of one walk. It adds to `chances`, which the walks share."""

    def __init__(self, tables: Tables, chances: Chances, random: Random, climate: Climate) -> None:
        self._tables = tables
        self._chances = chances
        self._random = random
        self._rates: dict[str, float] = {}
        self._stops: dict[int, int] = {}
        assert tables.system.nodes is not None
        for fault in FAULTS:
            is_possible = fault in tables.system.nodes.faults and fault not in tables.activity.set_aside
            share = climate.fault_kinds
            if fault == LATE_RESULT:  # it lets no operation fail, and opens races
                share *= 2
            if is_possible and random.random() < share:
                self._rates[fault] = random.choice(RATES.get(fault, USUAL_RATES))

    def draw(self, state: Configuration, event: int) -> Iterator[int]:
        """Yield the events that disturb an event, to be taken before it."""
        tables, random = self._tables, self._random
        if not self._rates:
            return
        for part in tables.parts_of(state, event):
            node = tables.events[part].target
            for fault, count in self._chances.get((node, tables.events[part].label), {}).items():
                if random.random() >= self._rates.get(fault, 0):
                    continue
                at = random.choice((1, random.randint(1, count)))  # the first makes the simplest trace
                if fault == CRASH_IN_WRITE:
                    if not tables.list_crashes(state, node):
                        continue
                    self._stops[node] = at
                yield tables.disturbance(node, fault, at)

    def follow(self, before: Configuration, event: int, after: Configuration) -> list[int]:
        """Note the chances in an event that has been taken. Return the nodes that have stopped in it for a crash."""
        tables, stopped = self._tables, []
        for part in tables.parts_of(before, event):
            node = tables.events[part].target
            chances = tables.node_state(after, node).chances
            known = self._chances.setdefault((node, tables.events[part].label), {})
            for fault, count in chances.items():
                known[fault] = max(count, known.get(fault, 0))
            if node in self._stops and self._stops.pop(node) <= chances.get(CRASH_IN_WRITE, 0):
                stopped.append(node)
        return stopped
