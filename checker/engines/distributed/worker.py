"""Shard worker threads: expansion, property evaluation and predecessor search."""

from __future__ import annotations

import threading
import time
from collections.abc import Iterable

import numpy as np

from ...codegen.interfaces.packed_steps import CodeText, undecided_error
from ..native.base.cells import (
    ASK,
    BAD_STEP,
    DEADLOCKS,
    DISTINCT,
    END,
    FILLED,
    KEEP_GOING,
    KNOWN,
    KNOWN_STEPS,
    POSITION,
    RECENT,
    SUSPECT_KIND,
    UNSEEN,
    VERDICT,
)
from ..native.base.linker import Kernel, NativeProgram
from ..native.base.memory import RegionAllocator
from ..native.base.worker import KernelWorker
from .messages import LevelSummary, SearchGoals, UnconfirmedViolation
from .rows import Rows, allocate_rows, call


class BatchQueue:
    """Thread-safe queue of state batches. `left` counts the remaining states."""

    def __init__(self, pieces: Iterable[Rows], states: int) -> None:
        self._pieces = iter(pieces)
        self._returned: list[Rows] = []
        self._lock = threading.Lock()
        self.left = states

    def take(self) -> Rows | None:
        """Return the next batch, or None."""
        with self._lock:
            piece = self._returned.pop() if self._returned else next(self._pieces, None)
            self.left -= 0 if piece is None else len(piece)
            return piece

    def put_back(self, piece: Rows) -> None:
        """Return unprocessed states to the queue."""
        with self._lock:
            self._returned.append(piece)
            self.left += len(piece)


class ShardWorker(KernelWorker):
    """Worker with an outbox of `outbox` states. `unsure` collects states deferred to the reference engine."""

    def __init__(self, program: NativeProgram, code: CodeText, memory: RegionAllocator, outbox: int) -> None:
        super().__init__(program, code, memory, None, deadlocks=False)
        self._program = program
        self._outbox = allocate_rows(outbox, code.words)
        self._recent = np.zeros(RECENT, np.int64)
        self._unseen = 0
        self.unsure: list[list[int]] = []

    def start_level(self, goals: SearchGoals) -> None:
        """Set the checks and reset the counters for a new level."""
        cells = self.cells
        cells[KNOWN], cells[KNOWN_STEPS], cells[UNSEEN], cells[DEADLOCKS], cells[KEEP_GOING] = goals
        cells[DISTINCT] = cells[SUSPECT_KIND] = 0
        self.region.write(self._at["COUNTS"], [0] * len(self.code.titles))
        self.region.write(self._at["CUTS"], [0] * len(self.code.bounds))
        self._unseen = goals.unseen

    def expand(self, parents: BatchQueue, until: float) -> Rows:
        """Expand states until the outbox fills or time runs out. The result is valid until the next call."""
        self.use(len(self._outbox))
        while (piece := parents.take()) is not None:
            done = self._run_kernel(self._program.expand_to_outbox, piece, self._outbox, self._recent)
            if done < len(piece):
                parents.put_back(piece[done:])
            if done < len(piece) or time.monotonic() >= until:
                break
        return self._outbox[: self.cells[FILLED]]

    def find_predecessors(self, parents: Rows, targets: Rows) -> Rows:
        """Return the fingerprints of the parents that lead to a target, or to a violation if there are no targets."""
        predecessors = np.empty(len(parents), np.int64)
        self.use(len(predecessors))
        self._run_kernel(self._program.find_predecessors, parents, predecessors, targets, len(targets))
        return predecessors[: self.cells[FILLED]].copy()

    def _run_kernel(self, kernel: Kernel, parents: Rows, *given: object) -> int:
        """Run a kernel over `parents` and return the number processed."""
        self.cells[POSITION], self.cells[END] = 0, len(parents)
        while call(kernel, self.region, parents, *given) == ASK:
            self.unsure.append(parents[self.cells[POSITION]].tolist())
            self.cells[POSITION] += 1
        return self.cells[POSITION]

    def evaluate(self, candidates: Rows) -> tuple[Rows, int]:
        """Evaluate candidates. Return their states, those within the constraints first, and the count of those.

        Raises: `FallbackRequired`.
        """
        states = allocate_rows(len(candidates), self.code.words)
        within = call(self._program.evaluate_candidates, self.region, candidates, len(candidates), states)
        if within < 0:
            raise undecided_error(self.code, self.cells[VERDICT])
        return states, within

    def tally(self) -> LevelSummary:
        """Summarise the level so far."""
        seen = {self.code.witnesses[i]: words for i, words in self.witnessed().items() if self._unseen >> i & 1}
        code = self.cells[SUSPECT_KIND]
        suspect = (
            UnconfirmedViolation(self.region.read(self._at["SUSPECT"], self.code.words), code == BAD_STEP)
            if code
            else None
        )
        return LevelSummary(self.distinct, self.generated(), self.actions(), self.cut(), seen, suspect)
