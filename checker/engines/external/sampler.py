"""The loop of the searches that sample. Many walks run together, so that their questions reach the node in batches."""

from __future__ import annotations

from abc import ABC, abstractmethod
from collections.abc import Iterator
from random import Random

from ...core import Statistics
from .node_table import BATCH, Question
from .numbering import Lazy
from .paths import Found
from .tables import Tables

PAUSE_WALKS = 50


class Sampler(ABC):
    """Walks that end at most `length` steps from the initial state. The same seed gives the same walks.

    `statistics.generated` counts their steps, and `walks` those that have begun. At most `width` run together.
    """

    width = BATCH
    audit_share = 1.0
    """The part of the usual tests of the state key that follow these walks."""

    def __init__(self, tables: Tables, statistics: Statistics, seed: int, length: int) -> None:
        self._tables = tables
        self._statistics = statistics
        self._random = Random(seed)
        self._length = length
        self._taken: list[int] = []
        self._titles = Lazy[int, str](lambda event: tables.events[event].step.title)
        self._next_pause = 0
        self.walks = 0

    @abstractmethod
    def _begin(self) -> Iterator[Question | Found] | None:
        """Return the next walk, or None if there is none for now."""

    def run(self, walks: float) -> Iterator[Found | None]:
        """Take this many walks, or all. Yield each violation, and None for a pause."""
        if not self._tables.can_leave_start:
            return
        running: list[Iterator[Question | Found]] = []
        while True:
            waiting, questions = list[Iterator[Question | Found]](), list[Question]()
            while running or (len(waiting) < self.width and self.walks < walks):
                if not running:
                    if (walk := self._begin()) is None:
                        break
                    running.append(walk)
                    self.walks += 1
                    if not self.walks % PAUSE_WALKS:
                        self._count()
                        yield None
                walk = running.pop()
                for item in walk:
                    if isinstance(item, Question):
                        waiting.append(walk)
                        questions.append(item)
                        break
                    yield item
            if not questions:
                break
            self._tables.nodes.fetch(questions)
            running = waiting
            if self._tables.nodes.transitions >= self._next_pause:  # a slow node must not keep other jobs waiting
                self._next_pause = self._tables.nodes.transitions + BATCH
                self._count()
                yield None
        self._count()
        yield None

    def _count(self) -> None:
        self._statistics.actions.update(map(self._titles.__getitem__, self._taken))
        self._statistics.generated += len(self._taken)
        self._taken.clear()
        self._statistics.distinct = len(self._tables.observations.listed)
