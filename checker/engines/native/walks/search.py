"""Parallel random walks."""

from __future__ import annotations

import math
from collections import Counter
from collections.abc import Callable

from ....codegen.interfaces.packed_steps import CUT, FAILURE, KIND, NUMBER_AT, WITHIN, undecided_error
from ....core import Finding, LimitExceeded, Options, Statistics, WalkOptions
from ....core.focus import ALL_STATES, WalkStyle
from ....core.stored_state import StoredState
from ....runtime.meter import COUNTER, PER_SECOND, uncounted
from ....runtime.stop import Stop
from ....semantics import State
from ..base.cells import (
    ARRIVED,
    ASK,
    DISTINCT,
    DONE,
    ENDED_LENGTH,
    ENTRIES,
    ENTRY,
    FAILED,
    GAVE_UP,
    LAST_READING,
    LENGTH,
    LIMIT,
    LONGEST,
    LOWEST,
    PENDING,
    SEED,
    SHARED,
    STARTS,
    STEPS,
    TABLE_FULL,
    VERDICT,
    WALK,
    WALK_BATCH,
)
from ..base.fingerprint_table import FingerprintTable
from ..base.memory import RegionAllocator, signed
from ..base.model import NativeModel
from ..base.selfcheck import SelfCheck
from ..base.threads import ThreadPool
from ..base.work_queue import WorkQueue
from ..base.worker import NO_LIMIT, KernelWorker
from .archive import WalkArchive, family_size
from .cells import NO_BOUND
from .findings import WalkFindings

_SAMPLE = 4

PILOT_WALKS = 256
"""The walks after which a default check looks whether they go round in a small state space. It divides a family."""

REVISITS = 4
"""The mean number of visits to a state from which the walks give way to a search of all states."""


class WalkWorker(KernelWorker):
    """A worker with the path of its current walk."""

    def __init__(self, model: NativeModel, options: Options, memory: RegionAllocator, walks: WalkOptions) -> None:
        super().__init__(model.program, model.code, memory, options.limits.states, deadlocks=False)
        self.path = memory.take((walks.steps + 1) * model.code.words, "paths")
        self.archive = WalkArchive(model.code, model.system, memory, walks.steps, options.focus)
        self.busy = False
        self.cells[STEPS] = walks.steps
        self.cells[SEED] = signed(walks.seed % 2**64)

    def states(self) -> list[list[int]]:
        """Return the packed states of the current walk."""
        k = self.code.words
        return [self.path.read(i * k, k) for i in range(self.cells[LENGTH])]

    def last_state(self) -> list[int]:
        """Return the packed state that the current walk has reached."""
        return self.path.read((self.cells[LENGTH] - 1) * self.code.words, self.code.words)

    def skip(self, entry: int) -> None:
        """Make the walk choose again among its entries, with this one pruned. The others keep their numbers."""
        self.cells[self._at["TAGS"] + entry] = CUT | NO_BOUND << NUMBER_AT
        self.cells[PENDING] = 1


class RandomWalks:
    """Task that runs `count` walks, stopping once the lowest-numbered walk with a finding is known."""

    def __init__(
        self,
        model: NativeModel,
        options: Options,
        walks: WalkOptions,
        count: int,
        memory: RegionAllocator,
        threads: int,
        statistics: Statistics,
    ) -> None:
        self._model = model
        self._limits = options.limits
        self._known_assertion = options.known_assertion
        self._is_phased = options.focus.style >= WalkStyle.PHASED
        # One thread can pause within a family, since it also runs the rest of it.
        is_alone = options.ceiling is not None and threads == 1 and options.limits.states is None
        self._is_target = options.is_target
        self._may_search = is_alone and not (options.focus.skips_errors or options.known_assertion or self._is_target)
        self._chunk = PILOT_WALKS if self._may_search else family_size(options.focus)
        if self._is_target:
            assert threads == 1
            self._chunk, self._reader, self._tested = 1, model.code.make_reader(), 0
        self._chunks = iter(range(0, count, self._chunk))
        self._next_search, self._first_reading, self._has_all_states = PILOT_WALKS, COUNTER.value, False
        self._count = count
        self._selfcheck = SelfCheck(model, memory, options.ceiling.store if options.ceiling else None)
        self._memory = memory
        self._statistics = statistics
        self._pool = ThreadPool(threads)
        self._shared = memory.take(SHARED, "desks")
        self._shared.cells[LOWEST] = NO_LIMIT
        work = options.limits.work
        self._shared.cells[LAST_READING] = NO_LIMIT if work is None else math.ceil(work * PER_SECOND) + 1
        self._workers = [WalkWorker(model, options, memory, walks) for _ in range(threads)]
        self._table = FingerprintTable(model.program, memory, self._shared, threads * WALK_BATCH)
        self._queue: WorkQueue[WalkWorker] = WorkQueue(self._pool, self._shared, self._table)
        self.findings = WalkFindings(model, options, memory)

    def begin(self, poll: Callable[[], None]) -> None:
        """Collect the initial states. Raises: as `collect_starts`."""
        self.findings.collect_starts(poll)
        for worker in self._workers:
            worker.cells[STARTS] = self.findings.start_count

    def run(self) -> None:
        """Run the walks. Raises: `LimitExceeded`, `FallbackRequired`, `SelfCheckFailed`, or the argument of `stop`."""
        with self._pool:
            if self.findings.found is None:
                self._queue.work(self._workers, len(self._workers), lambda _, worker: self._walk(worker))
            if self.findings.found is None:
                self._check_self()  # a finding is replayed anyway

    def stop(self, why: BaseException) -> None:
        """Cancel the walks from another thread."""
        self._queue.stop(why)

    def count(self) -> None:
        """Update the statistics."""
        workers, stats = self._workers, self._statistics
        stats.distinct = sum(w.distinct for w in workers)
        stats.generated = sum(w.cells[ARRIVED] for w in workers)
        stats.walks = max(w.cells[WALK] for w in workers)
        stats.depth = max(w.cells[LONGEST] for w in workers)
        stats.actions = sum((w.actions() for w in workers), Counter[str]())
        stats.reached = {name for w in workers for name in w.archive.broken_guides()}
        stats.pruned = {name for w in workers for name in w.archive.pruning_bounds()}
        if self._has_all_states:
            stats.walks = self._count
            stats.reached.add(ALL_STATES)

    def _walk(self, worker: WalkWorker) -> bool:
        """Run walks until none remain. Return False if the current one must wait for the next round."""
        while worker.busy or self._claim_walks(worker):
            regions = worker.region, self.findings.starts, worker.path, worker.archive.region, self._table.region
            code = self._model.program.walk(self._shared, *regions)
            worker.busy = code != DONE
            if code < FAILED:  # a finding is replayed anyway
                self._selfcheck.cover(worker.samples())
            if code == LIMIT and self._limits.is_out_of_work:
                return True
            if code == DONE and self._is_target:
                self._test_targets(worker, self._is_target)
            if worker.busy and not self._handle_status(worker, code):
                self._queue.put_back(worker)
                return False
        return True

    def _test_targets(self, worker: WalkWorker, is_target: Callable[[StoredState], bool]) -> None:
        """Test the states that the last walk has added to the one that it continued."""
        length, words = worker.cells[ENDED_LENGTH], self._model.code.words
        new, self._tested = worker.cells[ARRIVED] - self._tested, worker.cells[ARRIVED]
        for index in range(max(0, length - new), length):
            if is_target(StoredState(self._reader, worker.path.read_integer(index * words, words))):
                path = [self._model.code.decode(worker.path.read(step * words, words)) for step in range(index + 1)]
                self.findings.record(worker.cells[WALK] - 1, Finding("run", "run", path[-1]), path)
                self._shared.cells[LOWEST] = worker.cells[WALK] - 1
                return

    def _claim_walks(self, worker: WalkWorker) -> bool:
        first = next(self._chunks, self._count)
        is_going_round = worker.cells[ARRIVED] >= REVISITS * worker.distinct
        if (
            self._may_search
            and self.findings.found is None
            and is_going_round
            and self._next_search <= first <= self._count // 2
        ):
            self._next_search = 4 * first
            self._search_all_states(worker, first)
        if self._has_all_states:
            return False
        worker.begin_walks(first, min(first + self._chunk, self._count))
        return first < min(self._count, self._shared.cells[LOWEST])

    def _search_all_states(self, worker: WalkWorker, walk: int) -> None:
        """Search in place of the remaining walks, unless that costs more than the walks so far."""
        width, slots = self._model.code.words + 1, 1 << (4 * worker.distinct + 256).bit_length()
        queue, table = (self._memory.take(size, "table") for size in (slots // 2 * width, slots))
        regions = worker.region, worker.archive.region, self.findings.starts, queue, table
        limit = 2 * COUNTER.value - self._first_reading
        with uncounted():  # If it gives up, the walks are those that they would have been.
            states = self._model.program.exhaust(*regions, slots - 1, limit)
        if states < 0:
            path, index = list[State](), ~states
            while index >= 0:
                index, *words = queue.read(index * width, width)
                path.insert(0, self._model.code.decode(words))
            entry = worker.cells[ENTRY]
            if worker.tag(entry) & KIND == FAILURE:
                self.findings.confirm_failure(walk, path, entry)
            else:
                self.findings.confirm_violation(walk, path, entry)
            self._shared.cells[LOWEST] = walk
        else:
            self._selfcheck.cover(worker.samples())
        if states > 0:
            self._has_all_states = True
            worker.cells[DISTINCT] = max(states, worker.distinct)
        self._memory.free(queue, "table")
        self._memory.free(table, "table")

    def _handle_status(self, worker: WalkWorker, code: int) -> bool:
        if code == ASK:
            worker.put(self._model.expanded(worker.last_state()))
            worker.cells[PENDING] = 1
        elif code == TABLE_FULL:
            self._queue.pause()
        elif code == LIMIT:
            raise LimitExceeded(Stop.at_states(self._limits.states))
        elif code == GAVE_UP:
            raise undecided_error(self._model.code, worker.cells[VERDICT])
        elif code >= FAILED:
            with self._model.lock:
                is_skipped = code == FAILED and self._skip_known(worker)
                if not is_skipped and worker.cells[WALK] < self._shared.cells[LOWEST]:
                    self._confirm(worker, code)
        return code == ASK or code >= FAILED

    def _skip_known(self, worker: WalkWorker) -> bool:
        """Let a walk choose again without the steps that fail the known assertion. Return whether it chose one."""
        if self._known_assertion is None:
            return False
        decode = self._model.code.decode
        skipped = self.findings.list_known_failures(
            worker.cells[WALK],
            decode(worker.last_state()),
            worker.cells[ENTRIES],
            lambda: list(map(decode, worker.states())),
        )
        for entry in skipped:
            worker.skip(entry)
        return worker.cells[ENTRY] in skipped

    def _check_self(self) -> None:
        """Cross-check a few states of the last walks on the reference engine."""
        k, worker = self._model.code.words, self._workers[0]
        if worker.cells[LONGEST]:
            few = range(0, worker.cells[LONGEST], -(-worker.cells[LONGEST] // _SAMPLE))
            # Walks merge no states. Only short ones test the symmetry, since they stay near the searched bounds.
            self._selfcheck.compare((worker.path.read(i * k, k) for i in few), with_symmetry=not self._is_phased)

    def _confirm(self, worker: WalkWorker, code: int) -> None:
        """Confirm a walk's finding on the reference engine and record it. Raises: `SelfCheckFailed`."""
        path = list(map(self._model.code.decode, worker.states()))
        walk = worker.cells[WALK]
        if code == FAILED:
            self.findings.confirm_failure(walk, path, worker.cells[ENTRY])
        else:
            if worker.cells[VERDICT] & WITHIN:
                path.pop()
            self.findings.confirm_violation(walk, path, worker.cells[ENTRY])
        self._shared.cells[LOWEST] = walk
