"""Breadth-first search of a bounded state space."""

from __future__ import annotations

from ....codegen.interfaces.packed_steps import FallbackRequired
from ....core import Finding, LimitExceeded, unbounded_network
from ....core.counterexamples.finding import is_known_failure
from ....runtime.stop import Stop
from ....semantics import State
from ..base.cells import (
    ASK,
    BATCH,
    DONE,
    ENTRY,
    FAILED,
    LIMIT,
    PARENT,
    POSITION,
    STOPPED,
)
from ..base.frontier import WorkItem
from ..base.memory import Region
from ..base.worker import SearchWorker
from .events import confirm
from .levels import LevelSearch


class Restart(Exception):
    """The search must begin again, because states are now encoded in another way."""


class BreadthFirstSearch(LevelSearch):
    """Exhaustive search."""

    _found_new = False
    _known_failures: tuple[list[int], frozenset[int]] = ([], frozenset())
    """The last state with a failing step, and the numbers of its steps that fail the known assertion."""

    def _enter(self, state: State, number: int) -> None:
        words = self._insert(state)
        if words:
            left_out = self._model.system.left_out(state)
            if left_out is None:
                self._workers[0].keep(words)
                self._workers[0].enter(None)
                if self._trail is not None:
                    self._trail.add_initial(number)
            else:
                self._initial.cut[left_out] += 1
            for p in self._model.evaluator.of_state(state):
                self._report_initial(Finding("invariant", p.name, None, state))

    def _insert(self, state: State) -> list[int]:
        """Insert a state and return its canonical words, or [] if already visited. Raises: `MemoryLimitExceeded`."""
        worker = self._workers[0]
        self._serial_queue.ensure_capacity()
        worker.put([(0, self._model.code.encode(state))])
        new = self._model.program.insert_initial(self._shared, worker.region, self._table.region)
        return worker.state(0) if new else []

    def _check(self, level: list[WorkItem]) -> None:
        self._limits.time.check(self._statistics)
        if self._statistics.depth == self._limits.depth and self._has_new_successor(level):
            raise LimitExceeded(Stop.at_depth(self._limits.depth))
        self._selfcheck.sample_level(level, self._words_of)
        self._statistics.unbounded = self._statistics.unbounded or self._unbounded_network(level[0])

    def _has_new_successor(self, level: list[WorkItem]) -> bool:
        """Return whether the level has an unvisited successor. Counters are unchanged."""
        self._found_new = False
        self._work(level, self._probe)
        return self._found_new

    def _unbounded_network(self, item: WorkItem) -> str:
        """Describe any unbounded network growth from the work item's first state."""
        with self._model.lock:
            state = self._model.code.decode(self._words_of(item, item.start))
            return unbounded_network(self._model.system, state)

    def _advance(self, worker: SearchWorker, item: WorkItem, buffer: Region) -> int:
        region, block = worker.region, worker.block.region
        return self._model.program.expand(self._shared, region, item.block.region, block, self._table.region, buffer)

    def _handle_status(self, worker: SearchWorker, item: WorkItem, code: int) -> bool:
        if code == ASK:
            self._expand_by_reference(worker, item)
            code = self._model.program.admit(self._shared, worker.region, self._table.region)
        return code == DONE or super()._handle_status(worker, item, code)

    def _confirm(self, worker: SearchWorker, item: WorkItem, code: int) -> None:
        index = worker.cells[POSITION] + worker.cells[PARENT]
        source = self._words_of(item, index)
        if code == FAILED and self._is_known_failure(worker, source):
            worker.cells[ENTRY] += 1
        else:
            confirm(self._model, worker, source, self._find_path(item, index), code, self._findings)

    def _is_known_failure(self, worker: SearchWorker, words: list[int]) -> bool:
        """Return whether a worker's entry fails the known assertion, and that has been reported already."""
        known = self._findings.known_assertion
        if known is None or all(finding.name != "assertion" for finding in self._findings.found):
            return False
        if self._known_failures[0] != words:
            attempts = enumerate(self._model.system.attempts(self._model.code.decode(words)))
            self._known_failures = words, frozenset(n for n, (_, tried) in attempts if is_known_failure(tried, known))
        return worker.cells[ENTRY] - worker.end_of(worker.cells[PARENT] - 1) in self._known_failures[1]

    def _expand_by_reference(self, worker: SearchWorker, item: WorkItem) -> None:
        """Expand the next parent on the reference engine and load its entries into the worker."""
        k = self._model.code.words
        entries = self._model.expanded(item.block.region.read(worker.cells[POSITION] * k, k))
        if len(entries) > BATCH * self._model.code.out:
            raise FallbackRequired(f"a state has {len(entries)} steps")
        worker.put(entries)

    def _probe(self, number: int, item: WorkItem) -> bool:
        """Check a work item for unvisited successors."""
        worker, code = self._workers[number], DONE
        worker.begin(item)
        while code == DONE and not self._found_new and worker.cells[POSITION] < item.end:
            code = self._model.program.probe(self._shared, worker.region, item.block.region, self._table.region)
            if code == ASK:
                self._expand_by_reference(worker, item)
                code = self._model.program.probe_batch(self._shared, worker.region, self._table.region)
        if code == STOPPED:
            self._queue.put_back(worker.rest(item))
        self._found_new = self._found_new or code == LIMIT
        return code != STOPPED
