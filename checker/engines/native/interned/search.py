"""Breadth-first search on interned states."""

from __future__ import annotations

import threading
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import replace

from ....core import Findings, Options, SelfCheckFailed, Statistics
from ....semantics import State
from ..base.frontier import Frontier, WorkItem
from ..base.linker import Kernel
from ..base.memory import CELL, Region, RegionAllocator
from ..base.selfcheck import SelfCheck
from ..base.trail import Trail
from ..base.worker import CoverageSample, SearchWorker
from ..packed.levels import Order
from ..packed.search import BreadthFirstSearch, Restart
from . import cells
from .transitions import Tables, TablesFull


class _Worker(SearchWorker):
    """A worker whose scratch memory is linked to the tables."""

    def __init__(
        self, tables: Tables, memory: RegionAllocator, frontier: Frontier, options: Options, trail: Trail | None
    ) -> None:
        model = tables.model
        super().__init__(model.program, model.code, memory, frontier, options.limits.states, options.deadlock, trail)
        self._tables = tables
        self._scratch = self._at["SCRATCH"]
        self.cells[self._scratch + cells.TABLES] = tables.address

    @property
    def scratch_address(self) -> int:
        return self.region.address + self._scratch * CELL

    def samples(self) -> list[CoverageSample]:
        """Return the samples of the packed `step`, which sees the first use of every table entry."""
        packed = self._read_samples(self._tables.packed.code, self._scratch + self.code.constants["AUDIT_SCRATCH"])
        return [sample._replace(words=self._tables.deflate(sample.words)) for sample in packed]


class _LaterCheck(SelfCheck):
    """A self-check that does not repeat what that of an abandoned search has compared."""

    def follow(self, earlier: SelfCheck) -> None:
        self._probes, self._compared, self._left = set(earlier._probes), set(earlier._compared), earlier._left


class InternedSearch(BreadthFirstSearch):
    """The search of `BreadthFirstSearch` on the model of some tables.

    `review` is called before each level with `Tables.entries`, and may raise `Restart`.
    `overflow` is called with `TablesFull.lacks_ids` before a restart for lack of room.
    """

    def __init__(
        self,
        tables: Tables,
        options: Options,
        memory: RegionAllocator,
        statistics: Statistics,
        findings: Findings,
        *,
        order: Order,
        earlier: SelfCheck | None,
        review: Callable[[int], None],
        overflow: Callable[[bool], None],
    ) -> None:
        self._tables = tables
        self._review = review
        self._overflow = overflow
        self._own: list[_Worker] = []
        self._thread = threading.local()
        super().__init__(tables.model, options, memory, statistics, findings, order=order)
        program = self._model.program
        step, verdict, canon = map(self._in_worker, (program.step, program.state_verdict, program.canon))
        program = replace(program, step=step, state_verdict=verdict, canon=canon)
        self._selfcheck = check = _LaterCheck(replace(self._model, program=program), memory)
        if earlier:
            check.follow(earlier)

    def _worker(self, options: Options, memory: RegionAllocator, trail: Trail | None) -> SearchWorker:
        self._own.append(_Worker(self._tables, memory, self._frontier, options, trail))
        return self._own[-1]

    def _in_worker(self, kernel: Kernel) -> Kernel:
        """Give a kernel the scratch memory of the calling thread, so that the self-check sees that thread's caches."""
        return lambda s, _, *more: kernel(s, self._own[getattr(self._thread, "number", 0)].scratch_address, *more)

    @contextmanager
    def _restarting(self) -> Iterator[None]:
        """Restart if something did not fit, which may also have made a self-check fail."""
        try:
            try:
                yield
            except SelfCheckFailed:
                self._tables.check()
                raise
            self._tables.check()
        except TablesFull as full:
            self._overflow(full.lacks_ids)
            raise Restart from None

    def begin(self, poll: Callable[[], None]) -> None:
        with self._restarting():
            super().begin(poll)

    def run(self) -> None:
        with self._restarting():
            super().run()

    def _check(self, level: list[WorkItem]) -> None:
        self._review(self._tables.entries)
        super()._check(level)

    def _has_new_successor(self, level: list[WorkItem]) -> bool:
        found = super()._has_new_successor(level)
        self._tables.check()
        return found

    def _stored_form(self, state: State) -> State:
        return state  # with symmetry, this search keeps no order

    def _prepare(self, thread: int, item: WorkItem, buffer: Region) -> int:
        self._thread.number = 1 + thread
        self._tables.link()
        return super()._prepare(thread, item, buffer)

    def _expand(self, number: int, item: WorkItem, buffer: Region) -> WorkItem | None:
        self._thread.number = number
        self._tables.link()
        return super()._expand(number, item, buffer)

    def _advance(self, worker: SearchWorker, item: WorkItem, buffer: Region) -> int:
        code = super()._advance(worker, item, buffer)
        self._tables.check()
        return code

    def _expand_by_reference(self, worker: SearchWorker, item: WorkItem) -> None:
        self._tables.check()
        super()._expand_by_reference(worker, item)
