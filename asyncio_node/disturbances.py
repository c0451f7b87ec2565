"""The faults of sockets, files and jobs. quorate chooses one for a node's next input, and where it strikes."""

from __future__ import annotations

from dataclasses import dataclass, field

INPUT = "disturb-next"
"""The input that chooses a fault. No method of an adapter can have this name."""

SPLIT_WRITE = "split_write"
JOINED_READ = "joined_read"
RESET = "reset"
REFUSAL = "refusal"
LATE_RESULT = "late_result"
CRASH_IN_WRITE = "crash_in_write"
POWER_LOSS = "power_loss"

FAULTS = (SPLIT_WRITE, JOINED_READ, RESET, REFUSAL, LATE_RESULT, CRASH_IN_WRITE, POWER_LOSS)


@dataclass
class Disturbances:
    """The faults of the current input and of the next, each with the number of the chance that it takes.

    Attributes:
        chances: The number of places in the current input at which each fault could have struck.
        has_met_reset: Whether such a fault has ever broken a connection of this node.
    """

    upcoming: dict[str, int] = field(default_factory=dict)
    current: dict[str, int] = field(default_factory=dict)
    chances: dict[str, int] = field(default_factory=dict)
    has_met_reset: bool = False

    def begin_input(self) -> None:
        """Make the upcoming faults the current ones. Those that have not struck lapse."""
        self.current = self.upcoming
        self.upcoming = {}
        self.chances = {}

    def take_chance(self, fault: str) -> bool:
        """Count a place at which a fault can strike, and return whether it does."""
        count = self.chances[fault] = self.chances.get(fault, 0) + 1
        return self.current.get(fault) == count
