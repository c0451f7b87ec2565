"""Python access to a worker thread's memory region."""

from __future__ import annotations

from collections import Counter
from collections.abc import Sequence
from typing import NamedTuple

from ....codegen.interfaces.packed_steps import SAMPLE_HEAD, SAMPLES, CodeText
from .cells import (
    BASE,
    CAPACITY,
    DEADLOCKS,
    DISTINCT,
    END,
    ENTRIES,
    FILLED,
    LAST,
    LAST_ORIGIN,
    LENGTH,
    PARENTS,
    PENDING,
    POSITION,
    STATE_LIMIT,
    TRAIL,
    TRAIL_BYTES,
    UNSEEN,
    WALK,
)
from .frontier import Frontier, StateBlock, WorkItem
from .linker import NativeProgram, worker_size
from .memory import CELL, RegionAllocator, signed
from .trail import MAX_GAP_BYTES, Trail

NO_LIMIT = 2**62

Entry = tuple[int, list[int]]
"""A tag and, for a successful step, the packed successor."""


class CoverageSample(NamedTuple):
    """A state from which a step with this title first triggered a coverage probe."""

    probe: int
    title: str
    words: list[int]


class KernelWorker:
    """One thread's counters and current batch. Its region ends with `spare` further cells."""

    def __init__(
        self,
        program: NativeProgram,
        code: CodeText,
        memory: RegionAllocator,
        most: int | None,
        deadlocks: bool,
        spare: int = 0,
    ) -> None:
        self.code = code
        self._at = program.offsets
        self.region = memory.take(worker_size(program, code) + spare, "desks")
        self.cells = self.region.cells
        self.cells[STATE_LIMIT] = NO_LIMIT if most is None else min(most, NO_LIMIT)
        self.cells[DEADLOCKS] = deadlocks
        self.cells[UNSEEN] = (1 << len(code.witnesses)) - 1

    def begin(self, item: WorkItem) -> None:
        """Start a work item."""
        self.cells[BASE] = item.block.first
        self.cells[POSITION], self.cells[END] = item.start, item.end

    def use(self, capacity: int) -> None:
        """Start an empty output block."""
        self.cells[FILLED], self.cells[CAPACITY] = 0, capacity

    def begin_walks(self, first: int, last: int) -> None:
        """Start the walks in `range(first, last)`."""
        self.cells[WALK], self.cells[LAST] = first, last
        self.cells[LENGTH] = self.cells[PENDING] = 0

    def rest(self, item: WorkItem) -> WorkItem:
        """Return the part of `item` from the current position."""
        return item._replace(start=self.cells[POSITION])

    def tag(self, entry: int) -> int:
        """Return an entry's tag."""
        return self.cells[self._at["TAGS"] + entry]

    def end_of(self, parent: int) -> int:
        """Return the end index of a parent's entries, or 0 for parent -1."""
        return self.cells[self._at["ENDS"] + parent + 1]

    def state(self, entry: int) -> list[int]:
        """Return an entry's packed state."""
        return self.region.read(self._at["STATES"] + entry * self.code.words, self.code.words)

    def put(self, entries: Sequence[Entry]) -> None:
        """Load one parent's entries as if the model's code had generated them."""
        for j, (tag, words) in enumerate(entries):
            self.cells[self._at["TAGS"] + j] = tag
            self.region.write(self._at["STATES"] + j * self.code.words, words)
        self.cells[self._at["ENDS"] + 1] = self.cells[ENTRIES] = len(entries)
        self.cells[PARENTS] = 1

    def enter(self, left_out: str | None) -> None:
        """Count a new state as distinct, or as pruned by the constraint `left_out`."""
        self.cells[DISTINCT if left_out is None else self._at["CUTS"] + self.code.bounds.index(left_out)] += 1

    @property
    def distinct(self) -> int:
        """Number of distinct states found."""
        return self.cells[DISTINCT]

    def generated(self) -> int:
        """Return the number of successors generated."""
        return sum(self._counts())

    def actions(self) -> Counter[str]:
        """Return the number of steps per action."""
        return _counter(self.code.titles, self._counts())

    def cut(self) -> Counter[str]:
        """Return the number of pruned steps per bound."""
        return _counter(self.code.bounds, self.region.read(self._at["CUTS"], len(self.code.bounds)))

    def _counts(self) -> list[int]:
        return self.region.read(self._at["COUNTS"], len(self.code.titles))

    def samples(self) -> list[CoverageSample]:
        """Return the coverage samples if there is a new one. No kernel may be running on this worker."""
        return self._read_samples(self.code, self._at["SCRATCH"])

    def _read_samples(self, code: CodeText, scratch: int) -> list[CoverageSample]:
        if SAMPLES not in code.constants or not self.cells[flag := scratch + code.constants[SAMPLES]]:
            return []
        self.cells[flag] = 0
        samples, size = [], SAMPLE_HEAD + code.words
        for probe, row in enumerate(range(flag + 1, scratch + code.scratch, size)):
            if self.cells[row]:
                title, spot, *words = self.region.read(row, size)
                if spot:
                    word, bit = divmod(spot - 1, 64)
                    words[code.messages_at + word] |= signed(1 << bit)
                samples.append(CoverageSample(probe, code.titles[title - 1], words))
        return samples

    def witnessed(self) -> dict[int, list[int]]:
        """Map the index of each satisfied witness to the first state that satisfied it."""
        k, unseen = self.code.words, self.cells[UNSEEN]
        seen = [i for i in range(len(self.code.witnesses)) if not unseen >> i & 1]
        return {i: self.region.read(self._at["SEEN"] + i * k, k) for i in seen}


class SearchWorker(KernelWorker):
    """Search worker with an output block. With a `trail`, it must be the only one that appends states."""

    def __init__(
        self,
        program: NativeProgram,
        code: CodeText,
        memory: RegionAllocator,
        frontier: Frontier,
        most: int | None,
        deadlocks: bool,
        trail: Trail | None = None,
    ) -> None:
        gap_cells = frontier.capacity * MAX_GAP_BYTES // CELL + 1 if trail else 0
        super().__init__(program, code, memory, most, deadlocks, gap_cells)
        self._frontier = frontier
        self._block: StateBlock | None = None
        self._full: list[WorkItem] = []
        self._appended = 0
        self._trail = trail
        # The number of states whose gaps the trail has, and the origin of the last.
        self._saved = self._saved_origin = 0
        if trail:
            self.cells[TRAIL] = worker_size(program, code)

    @property
    def block(self) -> StateBlock:
        """The output block. Raises: `MemoryLimitExceeded`."""
        return self._block or self.renew()

    def renew(self) -> StateBlock:
        """Replace a full output block. Raises: `MemoryLimitExceeded`."""
        self._close_block()
        self._block = self._frontier.take(self._appended)
        self.use(self._frontier.capacity)
        return self._block

    def keep(self, words: list[int]) -> None:
        """Put an initial state in the block."""
        cells = self.cells
        if self._block is None or cells[FILLED] == self._frontier.capacity:
            self.renew()
        self.block.region.write(cells[FILLED] * len(words), words)
        cells[FILLED] += 1

    def found(self) -> list[WorkItem]:
        """Return the states found since the last call: this thread's part of the next level."""
        self._close_block()
        blocks, self._full = self._full, []
        return blocks

    def _close_block(self) -> None:
        block, filled = self._block, self.cells[FILLED]
        if block is None or not filled:
            return
        block.left = filled
        self._full.append(WorkItem(block, 0, filled))
        self._appended += filled
        self._block, self.cells[FILLED] = None, 0
        self._save_trail()

    def _save_trail(self) -> None:
        cells = self.cells
        if self._trail is None or not cells[TRAIL_BYTES]:
            return
        self._trail.add(self._saved, self._saved_origin, self.region.read_bytes(cells[TRAIL], cells[TRAIL_BYTES]))
        self._saved, self._saved_origin, cells[TRAIL_BYTES] = self._appended, cells[LAST_ORIGIN], 0

    def drop_trail(self) -> None:
        """Record no more origins."""
        self._trail, self.cells[TRAIL] = None, 0


def _counter(names: Sequence[str], counts: Sequence[int]) -> Counter[str]:
    totals: Counter[str] = Counter()
    for name, count in zip(names, counts, strict=True):
        if count:
            totals[name] += count
    return totals
