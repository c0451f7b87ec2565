"""Messages between the driver and its shards. Shards have the model's machine code, but not its Python code."""

from __future__ import annotations

from collections import Counter
from collections.abc import Mapping
from dataclasses import dataclass, field
from pathlib import Path
from typing import NamedTuple

from ...codegen.interfaces.packed_steps import PortableCode
from ...core import ShardUsage
from ...runtime.stop import Stop


class ResourceExhausted(Exception):
    """A shard ran out of memory or disk space, as recorded in `stop`."""

    def __init__(self, stop: Stop) -> None:
        super().__init__(stop)
        self.stop = stop


@dataclass(frozen=True)
class ShardConfig:
    """Configuration of shard `number` out of `shards`, of which `neighbours` run on its machine.

    The journal goes to the shared `checkpoint` folder. Visited states spill to the local `disk` beyond `memory` bytes,
    which defaults to the shard's share of free memory.
    """

    code: PortableCode
    checkpoint: Path | None
    disk: Path | None
    memory: int | None
    threads: int
    number: int = 0
    shards: int = 1
    neighbours: int = 1


class SearchGoals(NamedTuple):
    """Checks to perform. `known` and `known_steps` mask reported violations; `unseen` masks missing witnesses."""

    known: int
    known_steps: int
    unseen: int
    deadlocks: bool
    keep_going: bool


class UnconfirmedViolation(NamedTuple):
    """A state in which the machine code found a violation, or in whose outgoing steps if `with_steps`."""

    words: list[int]
    with_steps: bool


@dataclass(frozen=True)
class LevelSummary:
    """Counts as in `Statistics`, vacuity witnesses, and an unconfirmed violation if there is one."""

    distinct: int = 0
    generated: int = 0
    actions: Counter[str] = field(default_factory=Counter)
    cut: Counter[str] = field(default_factory=Counter)
    witnesses: Mapping[str, list[int]] = field(default_factory=dict)
    suspect: UnconfirmedViolation | None = None

    def __add__(self, other: LevelSummary) -> LevelSummary:
        return LevelSummary(
            self.distinct + other.distinct,
            self.generated + other.generated,
            self.actions + other.actions,
            self.cut + other.cut,
            {**other.witnesses, **self.witnesses},
            self.suspect or other.suspect,
        )


class ShardStatus(NamedTuple):
    """Progress in a level. `waiting` counts unexpanded states; `unsure` states need the reference engine."""

    tally: LevelSummary
    usage: ShardUsage
    waiting: int
    unsure: list[list[int]]
