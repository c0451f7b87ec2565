"""Base class of the multithreaded level-synchronous searches."""

from __future__ import annotations

import time
from abc import ABC, abstractmethod
from collections.abc import Callable
from contextlib import closing
from enum import Enum, auto
from functools import cached_property, partial

from ....codegen.interfaces.packed_steps import undecided_error
from ....core import (
    Finding,
    Findings,
    LimitExceeded,
    Options,
    SelfCheckFailed,
    Statistics,
    failed_step,
    no_initial_state,
)
from ....core.counterexamples.finding import FindPath
from ....core.stored_state import StateReader, StoredState
from ....runtime.stop import Stop
from ....semantics import Cut, Outcome, PropertyFailed, State, StepFailed
from ..base.cells import (
    BATCH,
    BLOCK_FULL,
    DONE,
    FAILED,
    GAVE_UP,
    LIMIT,
    POSITION,
    SHARED,
    TABLE_FULL,
    VERDICT,
)
from ..base.fingerprint_table import FingerprintTable
from ..base.frontier import Frontier, WorkItem, pieces
from ..base.memory import Region, RegionAllocator
from ..base.model import NativeModel
from ..base.new_values import NewValues
from ..base.selfcheck import SelfCheck
from ..base.threads import ThreadPool
from ..base.trail import Trail
from ..base.work_queue import WorkQueue
from ..base.worker import SearchWorker
from .cells import BATCH_ENDS, CANDIDATE_STATE, FIRST_BATCH
from .ordering import OrderedQueue, is_order_costly

_CHUNK = 4096
_MIN_CHUNK = 256
_BUFFERS_PER_BLOCK = 8


class Order(Enum):
    """Whether a search visits the states in the reference engine's order, which lets it report paths."""

    ANY = auto()
    WHILE_CHEAP = auto()
    REQUIRED = auto()


class LevelSearch(ABC):
    """Breadth-first search. In order, the first worker appends all states, and the others prepare its batches."""

    def __init__(
        self,
        model: NativeModel,
        options: Options,
        memory: RegionAllocator,
        statistics: Statistics,
        findings: Findings,
        *,
        order: Order,
    ) -> None:
        code, limits = model.code, options.limits
        self._model = model
        self._limits = limits
        self._is_target = options.is_target
        self._is_metered = options.is_metered
        self._statistics = statistics
        self._findings = findings
        self._initial = Statistics()
        # Such a search has to stop at the same point on every machine.
        is_counted = options.is_metered or limits.generated is not None or limits.work is not None
        threads = 1 if is_counted and order is Order.REQUIRED else options.workers
        self._pool = ThreadPool(threads)
        self._shared = memory.take(SHARED, "desks")
        self._frontier = Frontier(memory, code.words, code.out)
        self._trail = None if order is Order.ANY else Trail(code.out, memory, is_required=order is Order.REQUIRED)
        helpers = threads if self._trail and threads > 1 else threads - 1
        self._workers = [self._worker(options, memory, trail) for trail in (self._trail, *[None] * helpers)]
        self._table = FingerprintTable(model.program, memory, self._shared, threads * BATCH * code.out)
        largest_batch = BATCH_ENDS + BATCH * (1 + code.out * (1 + CANDIDATE_STATE + code.words))
        buffer_cells = max(memory.sizes.block // _BUFFERS_PER_BLOCK, largest_batch)
        self._queue = OrderedQueue(self._pool, self._shared, self._table, memory, buffer_cells)
        self._empty_buffer = memory.take(FIRST_BATCH, "desks")
        self._fitting_parents = BATCH * (buffer_cells // largest_batch)
        # Single-threaded, so that `begin` can be interrupted at any point.
        self._serial_queue: WorkQueue[WorkItem] = WorkQueue(ThreadPool(1), self._shared, self._table)
        self._selfcheck = SelfCheck(model, memory)
        self._level: list[WorkItem] = []
        self._new_values: NewValues | None = None
        if options.target_fields is not None:
            self._new_values = NewValues(code.mask_fields(options.target_fields), options, memory)

    def _worker(self, options: Options, memory: RegionAllocator, trail: Trail | None) -> SearchWorker:
        program, code = self._model.program, self._model.code
        return SearchWorker(program, code, memory, self._frontier, options.limits.states, options.deadlock, trail)

    def run(self) -> None:
        """Search.

        Raises: `LimitExceeded`, `StopSearch`, `FallbackRequired`, `SelfCheckFailed`, or the argument of `stop`.
        """
        with self._pool:
            try:
                while self._level:
                    self._descend()
                    self._check(self._level)
                    self._test_targets()
                    self._expand_level()
                    self._level = [item for worker in self._workers for item in worker.found()]
            except LimitExceeded:
                self._confirm_witnesses()  # a partial search also shows that a property is not vacuous
                raise
            self._selfcheck.finish()
            self._confirm_witnesses()

    def close(self) -> None:
        """Give up the order and its trail, while all workers are idle."""
        if self._trail is not None:
            self._trail.close()
            self._trail = None
            self._workers[0].drop_trail()

    def _expand_level(self) -> None:
        trail, states = self._trail, sum(item.states for item in self._level)
        threads, size = self._divide(states)
        started, serial_before = time.process_time(), self._queue.serial_seconds
        if trail is None or threads == 1:
            self._work(self._level, self._expand_or_requeue)
        else:
            self._fitting_parents = self._queue.count_fitting_parents() or self._fitting_parents
            items = pieces(self._level, min(size, max(BATCH, self._fitting_parents)))
            self._queue.work_in_order(items, threads, self._prepare, partial(self._expand, 0))
        # The clock may decide this, since the second pass has the same results. But it would change the counted work.
        if trail is None or trail.is_required or self._is_metered:
            return
        seconds, serial = time.process_time() - started, self._queue.serial_seconds - serial_before
        if not trail.is_whole or is_order_costly(states, threads, seconds, serial):
            self.close()
            self._queue.free_buffers()

    def _find_path(self, item: WorkItem, index: int) -> FindPath | None:
        """Return what computes the path to a state of the current level, if the search has kept its order."""
        if self._trail is None or not self._trail.is_whole:
            return None
        return partial(self._replay, self._trail, item.block.first + index, self._words_of(item, index))

    def _replay(self, trail: Trail, number: int, last: list[int]) -> list[State]:
        """Take the steps that led to a state on the reference engine. Raises: `SelfCheckFailed`."""
        model = self._model
        first, *steps = trail.list_steps(number)
        _, outcome = model.step(None, first, Outcome)
        # The position of a step is that in the form which the machine code has stored.
        states = [self._stored_form(model.representative(outcome.state))]
        for step in steps:
            _, outcome = model.step(states[-1], step, Outcome)
            states.append(self._stored_form(outcome.state))
        if states[-1] != model.code.decode(last):
            raise SelfCheckFailed("the reference engine cannot replay the path that the machine code found")
        return list(map(model.representative, states))

    def _stored_form(self, state: State) -> State:
        code = self._model.code
        with closing(Region(code.words)) as words, closing(Region(code.scratch + 1)) as scratch:
            words.write(0, code.encode(state))
            self._model.program.canon(words, scratch)
            return code.decode(words.read(0, code.words))

    def _test_targets(self) -> None:
        """Report the path to the first target state of the level."""
        if self._is_target is None:
            return
        words = self._model.code.words
        for item in self._level:
            indices = self._new_values.list_indices(item) if self._new_values else range(item.start, item.end)
            for index in indices:
                self._queue.resume()  # raises if the search was cancelled
                state = StoredState(self._reader, item.block.region.read_integer(index * words, words))
                if self._is_target(state):
                    self._findings.report(Finding("run", "run", state.decode()), self._find_path(item, index))

    @cached_property
    def _reader(self) -> StateReader:
        return self._model.code.make_reader()

    def _descend(self) -> None:
        """Record a new level while all workers are idle."""
        frontier = sum(item.states for item in self._level)
        self._statistics.start_level(frontier, sum(worker.distinct for worker in self._workers))

    def stop(self, why: BaseException) -> None:
        """Cancel the search from another thread."""
        self._queue.stop(why)

    def count(self) -> None:
        """Update the statistics. They are approximate while workers run."""
        workers, initial, stats = self._workers, self._initial, self._statistics
        stats.distinct = sum(w.distinct for w in workers)
        stats.generated = initial.generated + sum(w.generated() for w in workers)
        stats.frontier = sum(item.states for item in self._queue.waiting())
        stats.cut = sum((w.cut() for w in workers), initial.cut)
        stats.actions = sum((w.actions() for w in workers), initial.actions)

    def begin(self, poll: Callable[[], None]) -> None:
        """Add the initial states as the reference engine does. There may be many, so call `poll` for each.

        Raises: the errors of `run` and `poll`.
        """
        state: State | None = None
        try:
            for number, (_, tried) in enumerate(self._model.system.attempts(None)):
                poll()
                if isinstance(tried, StepFailed):
                    self._report_initial(failed_step(tried, None))
                elif isinstance(tried, Cut):
                    self._initial.cut[tried.bound] += 1
                else:
                    state = self._model.representative(tried.state)
                    self._initial.generated += 1
                    self._enter(state, number)
        except PropertyFailed as failed:
            self._report_initial(Finding("error", failed.name, None, state, failed.cause))
        self._level = self._workers[0].found()
        if not self._level and not self._findings.found:
            raise no_initial_state(self._model.system)

    def _report_initial(self, finding: Finding) -> None:
        self._findings.report(finding, tuple)

    def _confirm_witnesses(self) -> None:
        """Confirm the witness states on the reference evaluator, which alone decides vacuity."""
        for worker in self._workers:
            for words in worker.witnessed().values():
                list(self._model.evaluator.of_state(self._model.code.decode(words)))

    def _divide(self, states: int) -> tuple[int, int]:
        """Return the number of threads for a level, and the size of its work items."""
        threads = min(self._pool.threads, -(-states // _MIN_CHUNK))
        return threads, min(_CHUNK, max(_MIN_CHUNK, states // (4 * threads)))

    def _work(self, level: list[WorkItem], do: Callable[[int, WorkItem], bool]) -> None:
        """Distribute a level across the threads."""
        threads, size = self._divide(sum(item.states for item in level))
        is_whole = threads == 1 and self._limits.work is None  # the limit on work is checked between items
        self._queue.work(level if is_whole else pieces(level, size), threads, do)

    def _prepare(self, thread: int, item: WorkItem, buffer: Region) -> int:
        """Fill a buffer with the batches of a work item, and return the number of their parents."""
        worker = self._workers[1 + thread]
        worker.begin(item)
        self._model.program.prepare(self._shared, worker.region, item.block.region, self._table.region, buffer)
        self._selfcheck.cover(worker.samples())
        return worker.cells[POSITION] - item.start

    def _expand_or_requeue(self, number: int, item: WorkItem) -> bool:
        rest = self._expand(number, item, self._empty_buffer)
        if rest is not None:
            self._queue.put_back(rest)
        return rest is None

    def _expand(self, number: int, item: WorkItem, buffer: Region) -> WorkItem | None:
        """Expand a work item with worker `number`. Return the rest of it if that has to wait for the next round."""
        worker, code = self._workers[number], -1
        worker.begin(item)
        while code != DONE:
            self._check_counts()
            code = self._advance(worker, item, buffer)
            if code != DONE and not self._handle_status(worker, item, code):
                break
        self._selfcheck.cover(worker.samples())
        self._frontier.expanded(item.block, worker.cells[POSITION] - item.start)
        return None if code == DONE else worker.rest(item)

    def _check_counts(self) -> None:
        if self._limits.generated is not None or self._limits.work is not None:
            self._limits.check_counts(self._initial.generated + sum(worker.generated() for worker in self._workers))

    def _handle_status(self, worker: SearchWorker, item: WorkItem, code: int) -> bool:
        """Handle a kernel status code. Return False if the work item must wait for the next round."""
        if code == BLOCK_FULL:
            worker.renew()
        elif code == TABLE_FULL:
            self._queue.pause()
        elif code == LIMIT:
            raise LimitExceeded(Stop.at_states(self._limits.states))
        elif code == GAVE_UP:
            raise undecided_error(self._model.code, worker.cells[VERDICT])
        elif code >= FAILED:
            with self._model.lock:
                self._confirm(worker, item, code)
            self._queue.resume()
        return code == BLOCK_FULL or code >= FAILED

    def _words_of(self, item: WorkItem, index: int) -> list[int]:
        """Return the packed state at `index` in the work item's block."""
        k = self._model.code.words
        return item.block.region.read(index * k, k)

    @abstractmethod
    def _enter(self, state: State, number: int) -> None:
        """Put the result of the initialisers with this number in the first level, if it is new."""

    @abstractmethod
    def _check(self, level: list[WorkItem]) -> None:
        """Check limits and cross-check a level before expanding it. Raises: `LimitExceeded`, `SelfCheckFailed`."""

    @abstractmethod
    def _advance(self, worker: SearchWorker, item: WorkItem, buffer: Region) -> int:
        """Run the kernel on a work item and return its status code."""

    @abstractmethod
    def _confirm(self, worker: SearchWorker, item: WorkItem, code: int) -> None:
        """Confirm an event on the reference engine and report it. Raises: `StopSearch`, `SelfCheckFailed`."""
