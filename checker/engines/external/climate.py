"""The conditions that each straight walk draws. Most bugs need some of them to be mild while others are harsh."""

from __future__ import annotations

import math
from collections import deque
from random import Random
from typing import NamedTuple

from ....models.language.external import MAX_WAIT

LONGEST_JUMP = 20_000
"""The most milliseconds by which a wait exceeds the next timer."""

CALM_SHARE = 0.45
"""The share of calm walks for nodes with clocks and clients. A race or a fault shows only if operations complete.

In a calm walk two clients race, disks are slow and no timer is early. Two thirds of them have no fault at all, and the
others only faults of sockets, files and jobs.
"""

POLLING_WAITS = 3
"""The number of waits in a row without a visible effect, after which the nodes are taken to poll."""


class Climate(NamedTuple):
    """Durations are in ticks, of which the median message takes one. They order steps, and no node sees them.

    Attributes:
        spread: The deviation of the logarithm of a delay.
        slowness: The factor on the delays of each channel. That from a node to itself stands for its disk.
        timer_gap: The mean time between two timers. A short one lets them fire early, while messages are in flight.
        jumps: The chance that a wait passes several timers at once.
        clients: The number of operations that run at the same time.
        in_bursts: Whether they begin together, and are followed by lone ones that mostly read. Among overlapping
            operations many answers are right, so a fault in the state often shows only afterwards.
        pause: The mean time between a client's operations.
        patience: The number of timers after which a client goes on without its answer.
        to_leader: The chance that a client asks a leader.
        crashes: The chance of a crash after a step.
        partitions: The chance that a partition begins after a step.
        losses: The chance that a message is lost.
        repeats: The chance that it arrives again.
        fault_kinds: The chance that each kind of fault of sockets, files and jobs occurs in it.
    """

    spread: float
    slowness: list[float]
    timer_gap: float
    jumps: float
    clients: int
    in_bursts: bool
    pause: float
    patience: int
    to_leader: float
    crashes: float
    partitions: float
    losses: float
    repeats: float
    fault_kinds: float = 0.25


def draw_climate(random: Random, nodes: int, *, has_clients: bool, has_clocks: bool) -> Climate:
    """Return the conditions of one walk. Without clients, little happens in one without faults."""
    choose = random.choice
    is_calm = has_clients and has_clocks and random.random() < CALM_SHARE
    unevenness = choose((0, 1, 2, 2))
    disks = choose((5, 30, 30) if is_calm else (1, 5, 30))  # most races need a task that waits for its disk
    slowness = [random.lognormvariate(0, unevenness) for _ in range(nodes * nodes)]
    for number in range(nodes):
        slowness[number * nodes + number] *= disks
    timer_gap = choose((3, 10, 30, 100, 1000, 10_000))
    climate = Climate(
        spread=choose((1, 2, 2, 2, 3)),
        slowness=slowness,
        timer_gap=timer_gap,
        jumps=choose((0, 0.1, 0.4)),
        clients=choose((1, 2, 2, 3, 4)),
        in_bursts=choose((True, True, False)),
        pause=choose((0.1, 1, 5, timer_gap, 3 * timer_gap)),
        patience=choose((5, 30, 30)),
        to_leader=choose((0.5, 0.9, 1)),
        crashes=choose((0, 0, 0.006, 0.01) if has_clients else (0, 0.003, 0.01, 0.01)),
        partitions=choose((0, 0.02, 0.1, 0.1) if has_clients else (0.02, 0.1)),
        losses=choose((0, 0, 0, 0, 0.02, 0.15)),
        repeats=choose((0, 0, 0, 0, 0.05, 0.25)),
    )
    if not is_calm:
        return climate
    return climate._replace(
        timer_gap=10_000,  # an early wait would outlast the program's timeouts
        clients=2,
        in_bursts=True,
        pause=choose((1, 5)),
        crashes=0,
        partitions=0,
        losses=0,
        repeats=0,
        fault_kinds=choose((0, 0, 0.6)),
    )


def draw_partition(random: Random, nodes: int, victim: int) -> frozenset[int]:
    """Return the channels that a partition blocks. It cuts off a minority around one node, or one of its links."""
    others = [number for number in range(nodes) if number != victim]
    random.shuffle(others)
    size = random.randrange(max(1, (nodes - 1) // 2))
    inside, outside = [victim, *others[:size]], others[size:]
    if random.random() < 0.4:
        outside = outside[:1]
    outgoing = [sender * nodes + receiver for sender in inside for receiver in outside]
    incoming = [sender * nodes + receiver for sender in outside for receiver in inside]
    return frozenset(random.choices([outgoing + incoming, outgoing, incoming], (4, 1, 1))[0])


class Pace:
    """The length of each wait of one walk.

    Nodes may count in milliseconds or in minutes. `periods` has the times between visible effects of timers in the
    walks so far, from which this one draws the stride of its early waits.
    """

    def __init__(self, random: Random, jumps: float, periods: deque[int]) -> None:
        self._random = random
        self._jumps = jumps
        self._periods = periods
        self._stride = random.choice(periods) * random.choice((0.3, 1, 1, 3)) if periods else None
        self._silent_waits = 0
        self._silent_time = 0
        self._least = 0

    def draw(self, next_timer: int | None, *, is_early: bool) -> int:
        """Return a number of milliseconds. A wait `is_early` if messages are in flight."""
        return min(self._draw(next_timer, is_early), MAX_WAIT)

    def _draw(self, next_timer: int | None, is_early: bool) -> int:
        random = self._random
        if self._stride and (is_early or next_timer is None) and random.random() < 0.9:
            return min(math.ceil(self._stride * random.uniform(0.5, 1.5)), (next_timer or MAX_WAIT) + LONGEST_JUMP)
        if next_timer is None:  # the nodes may still read their clocks
            return round(10 ** random.uniform(0, 5))
        if random.random() < self._jumps:
            return min(round(max(next_timer, self._stride or 0) * 8 ** random.random()), next_timer + LONGEST_JUMP)
        if random.random() < 0.1:  # a lease may end between two timers
            return random.randint(1, next_timer)
        return max(next_timer, self._least)

    def note(self, milliseconds: int, next_timer: int | None, *, is_silent: bool) -> None:
        """Record a wait, which `is_silent` if it has sent nothing and changed no field."""
        if is_silent:
            self._silent_waits += 1
            self._silent_time += milliseconds
            if self._silent_waits >= POLLING_WAITS:
                self._least = min(2 * max(self._least, next_timer or 0), LONGEST_JUMP)
            return
        if next_timer is not None:
            self._periods.append(self._silent_time + min(milliseconds, max(next_timer, self._least)))
        self._least //= 4
        self._silent_waits = POLLING_WAITS if self._least else 0
        self._silent_time = 0
