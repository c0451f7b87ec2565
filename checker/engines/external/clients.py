"""The clients of a straight walk: when they begin an operation, and which."""

from __future__ import annotations

from collections import Counter
from collections.abc import Collection, Sequence
from random import Random

from .climate import Climate
from .tables import Configuration, Tables
from .workload import Workload

PROBES_AGAIN = 0.55
"""The chance that another lone operation follows one, in place of the next burst."""

PROBE_READS = 0.85
"""The chance that a lone operation only reads."""


class Clients:
    """The operations of one walk. A method that frees clients returns how many should begin their next one."""

    def __init__(self, tables: Tables, workload: Workload, random: Random, climate: Climate) -> None:
        self._tables = tables
        self._workload = workload
        self._random = random
        self._climate = climate
        changes = 3 if climate.in_bursts else 1  # the lone operations do the reading
        self._weights = [
            random.choice((1, 1, 2)) * (1 if kind in workload.reads else changes) for kind in workload.requests
        ]
        # With few different requests, a compare-and-set may succeed. With many, a stale value is seen for what it is.
        self._variety = random.choice((0.15, 1, 1, 1))
        self._used: Counter[tuple[object, ...]] = Counter()
        self._patience: dict[int, int] = {}
        """For the position of each operation that a client waits for, the timers after which it goes on."""
        self._busy = climate.clients
        self._is_probing = False
        self._invoked: Counter[str] = Counter()
        self._answered: Counter[str] = Counter()
        self._circumstances: dict[int, list[str]] = {}
        """Those of each operation that may still be answered."""

    @property
    def has_room(self) -> bool:
        """Whether the history can hold another operation."""
        return self._invoked.total() < self._workload.limit

    @property
    def are_done(self) -> bool:
        """Whether there are clients, and none has anything left to do."""
        return bool(self._workload.requests) and not self.has_room and not self._patience

    def draw_request(self, leaders: Sequence[int]) -> int | None:
        """Return the event that begins an operation, or None if the nodes are not ready for one."""
        random, workload = self._random, self._workload
        if workload.has_leaders and not leaders and random.random() < 0.9:
            return None
        (kind,) = random.choices([*workload.requests], self._weights)
        if self._is_probing and workload.reads and random.random() < PROBE_READS:
            kind = random.choice(workload.reads)
        by_node = workload.requests[kind]
        leaders = [number for number in leaders if number in by_node]
        events = by_node[
            random.choice(leaders if leaders and random.random() < self._climate.to_leader else [*by_node])
        ]
        drawn = random.choices(events[: max(2, round(self._variety * len(events)))], k=3)
        event = min(drawn, key=lambda candidate: self._used[self._tables.events[candidate].step.arguments])
        self._used[self._tables.events[event].step.arguments] += 1
        return event

    def follow(self, state: Configuration, crashed: Collection[int]) -> tuple[int, Counter[str]]:
        """Count what the history has gained. Return the clients to start, and the new answers by kind."""
        invoked, answered = self._workload.count_operations(state)
        past, failures = self._workload.read_history(state)
        newly_answered, tally = answered - self._answered, self._tables.activity.tally
        for position in range(self._invoked.total(), invoked.total()):
            self._patience[position] = self._climate.patience
            crashes = [f"after a crash of {self._tables.system.refs[number]}" for number in crashed]
            self._circumstances[position] = [f"at {past[position].client}", *crashes]
            tally.begun_in.update(self._circumstances[position])
        for position, (place, *crashes) in list(self._circumstances.items()):
            if past[position].ended is not None:
                tally.answered_in.update([place, *crashes])
                del self._circumstances[position]
            elif position in failures:  # the node works, but is not the one to ask
                tally.answered_in[place] += 1
                del self._circumstances[position]
        tally.invoked.update(invoked - self._invoked)
        tally.answered.update(newly_answered)
        self._invoked, self._answered = invoked, answered
        pending = self._workload.list_pending(state)
        return self._free([position for position in self._patience if position not in pending]), newly_answered

    def lose_patience(self) -> int:
        """Count a timer, and return the clients to start."""
        for position in self._patience:
            self._patience[position] -= 1
        return self._free([position for position, timers in self._patience.items() if timers <= 0])

    def _free(self, positions: Sequence[int]) -> int:
        for position in positions:
            del self._patience[position]
        if not (positions and self._climate.in_bursts):
            return len(positions)
        self._busy -= len(positions)
        if self._busy > 0:
            return 0
        self._is_probing = not self._is_probing or self._random.random() < PROBES_AGAIN
        self._busy = 1 if self._is_probing else self._climate.clients
        return self._busy
