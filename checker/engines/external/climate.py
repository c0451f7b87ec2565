"""The conditions that each straight walk draws. Most bugs need some of them to be mild while others are harsh."""

from __future__ import annotations

from random import Random
from typing import NamedTuple

LONGEST_JUMP = 20_000
"""The most milliseconds by which a wait exceeds the next timer."""

POLLING_WAITS = 3
"""The number of waits in a row without a visible effect, after which the nodes are taken to poll."""


class Climate(NamedTuple):
    """Durations are in ticks, of which the median message takes one. They order steps, and no node sees them.

    Attributes:
        spread: The deviation of the logarithm of a delay.
        slow: The channels on which messages take ten times as long.
        timer_gap: The mean time between two timers. A short one lets them fire early, while messages are in flight.
        jumps: The chance that a wait passes several timers at once.
        clients: The number of operations that run at the same time.
        pause: The mean time between a client's operations.
        patience: The number of timers after which a client goes on without its answer.
        to_leader: The chance that a client asks a leader.
        crashes: The chance of a crash after a step.
        partitions: The chance that a partition begins after a step.
        losses: The chance that a message is lost.
        repeats: The chance that it arrives again.
    """

    spread: float
    slow: frozenset[int]
    timer_gap: float
    jumps: float
    clients: int
    pause: float
    patience: int
    to_leader: float
    crashes: float
    partitions: float
    losses: float
    repeats: float


def draw_climate(random: Random, nodes: int) -> Climate:
    """Return the conditions of one walk."""
    choose, slow_node = random.choice, random.randrange(nodes)
    jobs = [number * nodes + number for number in range(nodes)]
    timer_gap = choose((3, 10, 30, 30, 100, 1000))
    return Climate(
        spread=choose((1, 2, 2, 2, 3)),
        slow=frozenset(choose([[], [], jobs, [sender * nodes + slow_node for sender in range(nodes)]])),
        timer_gap=timer_gap,
        jumps=choose((0, 0.05, 0.2)),
        clients=choose((1, 1, 2, 2, 3)),
        pause=choose((0.1, 0.1, 1, timer_gap, 3 * timer_gap)),
        patience=choose((3, 10, 30)),
        to_leader=choose((0.5, 0.9, 1)),
        crashes=choose((0, 0, 0.005, 0.02)),
        partitions=choose((0, 0, 0.02, 0.1)),
        losses=choose((0, 0, 0, 0, 0.02, 0.15)),
        repeats=choose((0, 0, 0, 0, 0.05, 0.25)),
    )


def draw_partition(random: Random, nodes: int, victim: int) -> frozenset[int]:
    """Return the channels that a partition blocks. It cuts off a minority around one node, or one of its links."""
    others = [number for number in range(nodes) if number != victim]
    random.shuffle(others)
    size = random.randrange(max(1, (nodes - 1) // 2))
    inside, outside = [victim, *others[:size]], others[size:]
    if random.random() < 0.15:
        outside = outside[:1]
    outgoing = [sender * nodes + receiver for sender in inside for receiver in outside]
    incoming = [sender * nodes + receiver for sender in outside for receiver in inside]
    return frozenset(random.choices([outgoing + incoming, outgoing, incoming], (4, 1, 1))[0])


class Pace:
    """The length of each wait of one walk. It is usually the time to the next timer, and grows while nodes only poll."""

    def __init__(self, random: Random, jumps: float) -> None:
        self._random = random
        self._jumps = jumps
        self._silent_waits = 0
        self._least = 0

    def draw(self, next_timer: int | None) -> int:
        """Return a number of milliseconds. Nodes without a timer may still read their clocks, on any scale."""
        random = self._random
        if next_timer is None:
            return round(10 ** random.uniform(0, 5))
        if random.random() < self._jumps:
            return min(round(next_timer * 30 ** random.random()), next_timer + LONGEST_JUMP)
        if random.random() < 0.1:  # a lease may end between two timers
            return random.randint(1, next_timer)
        return max(next_timer, self._least)

    def note(self, milliseconds: int, *, is_silent: bool) -> None:
        """Record whether a wait has sent nothing and changed no field."""
        if not is_silent:
            self._least //= 4
            self._silent_waits = POLLING_WAITS if self._least else 0
            return
        self._silent_waits += 1
        if self._silent_waits >= POLLING_WAITS:
            self._least = min(2 * milliseconds, LONGEST_JUMP)
