"""The work of the straight walks on real code, in terms of the system under test."""

from __future__ import annotations

from dataclasses import dataclass

from ....traces.display.model_values import pluralise


@dataclass(frozen=True)
class Workload:
    """The totals of all straight walks. `seconds` have passed on the nodes' clocks, if they have any.

    `notes` are those of the nodes, such as the exceptions that have ended operations.
    """

    walks: int
    operations: int
    answered: int
    elections: int
    crashes: int
    partitions: int
    seconds: float
    notes: tuple[str, ...] = ()

    def __str__(self) -> str:
        parts = []
        if self.operations:
            parts.append(f"{pluralise(self.operations, 'operation')} ({self.answered:,} answered)")
        if self.elections:
            parts.append(pluralise(self.elections, "election"))
        parts.append(f"{self.crashes:,} {'crash' if self.crashes == 1 else 'crashes'}")
        parts.append(pluralise(self.partitions, "partition"))
        text = f"{', '.join(parts)} in {pluralise(self.walks, 'straight walk')}"
        return f"{text}, over {self.seconds:,.0f} s of virtual time" if self.seconds else text
