"""One pass over the control states of an unbounded network."""

from __future__ import annotations

import threading
from collections import Counter
from collections.abc import Callable, Iterator
from dataclasses import replace
from enum import Enum, auto
from functools import cached_property, partial
from itertools import chain

from ....codegen.interfaces.packed_steps import FallbackRequired
from ....core import (
    Finding,
    Findings,
    LimitExceeded,
    Options,
    Statistics,
    UnsoundReduction,
    failed_step,
    no_initial_state,
)
from ....core.reduction.dead_messages import LargeTables, Mispredicted, SecondCopy
from ....core.stored_state import PlainReader, StoredState
from ....runtime.stop import Stop
from ....semantics import Cut, State, StepFailed
from ....semantics.steps import INTERRUPTED
from ..base.cancellation import run_cancellable
from ..base.memory import Region, RegionAllocator
from ..base.threads import ThreadPool
from . import cells
from .arena import Arena, Caller, Handler, linked_list, process_row
from .crosscheck import BRIEF_SKIPPED_STATES, SearchCheck
from .events import Events
from .model import TableModel
from .moves import shared_moves
from .reader import ItemReader

ROUND = 2048
"""The number of control states that a thread expands between two looks at the limits and the code."""

SHORT_ROUND = 64
"""The same at the start of a search that may stall, where a whole round can take seconds."""

MIN_SHARED = 128
"""The number of waiting control states for each thread that is woken."""

SHARDS_PER_THREAD = 8
MAX_DEPTH_BITS = 8
"""Deeper local state graphs share ranks, to keep the ring of buckets small."""


class Unpredicted(Exception):
    """A guard has made a query that was not predicted, so the search must start again and keep all heard messages."""


class Mode(Enum):
    """The precision of a search pass. Each mode is slower and more precise than the one before."""

    UNION = auto()
    """The messages that properties read are kept in one union per control state, which over-approximates."""
    SWEEP = auto()
    """They are part of each message set. A state that a constraint prunes still takes its send-only steps."""
    LISTING = auto()
    """The same on one thread, with a list of the control states and a path to each."""
    ORDERED = auto()
    """Breadth-first on one thread, without classes of messages, and with the path to each state."""


class TableSearch:
    """A search that visits only the maximal message sets of each control state, and counts control states.

    With `goals`, it stops once those witnesses are satisfied. Unless it `keeps_heard`, it relies on the predicted
    queries.
    """

    def __init__(
        self,
        model: TableModel,
        options: Options,
        memory: RegionAllocator,
        statistics: Statistics,
        findings: Findings,
        mode: Mode,
        goals: frozenset[str] | None = None,
        *,
        keeps_heard: bool = False,
    ) -> None:
        self._model = model
        self._options = options
        self._memory = memory
        self._statistics = statistics
        self._findings = findings
        self._is_ordered = mode is Mode.ORDERED
        self._is_listing = mode is Mode.LISTING
        self._initial = Statistics()
        self._starts: list[State] = []
        self._pool = ThreadPool(1 if self._is_ordered or self._is_listing else options.workers)
        self._reporting = threading.Lock()
        self._titles = [title for title in model.system.titles() if model.system.takes(title)]
        self._bounds = list(dict.fromkeys((*model.linked.code.bounds, *model.tables.bounds)))
        if len(self._titles) + len(self._bounds) > cells.MAX_COUNTERS:
            raise FallbackRequired(f"the model has more than {cells.MAX_COUNTERS} kinds of step and bounds")
        margin = self._margin()
        region = memory.reserve("places", margin)
        self._accounted = len(model.tables.content)
        memory.use(self._accounted, "places")
        self._arena = Arena(region, region.size - margin, model.tables.content)
        self._analysed_values = self._arena.cells[cells.INTERN_COUNT]
        moves = shared_moves(model.system, model.linked.layout.system)
        self._describe_steps([(move.number, self._titles.index(move.step.title)) for move in moves])
        self._describe_messages(mode)
        self._arena.cells[cells.KEEPS_HEARD] = keeps_heard
        self._arena.cells[cells.REPORTS_PARTS] = options.target_fields is not None
        self._describe_ranks()
        size = self._arena.lay_out_workers(model.linked, model.shape)
        self._workers = [memory.take(size, "desks") for _ in range(self._pool.threads)]
        header = self._arena.cells
        tables = replace(model.tables, bounds=self._bounds) if self._bounds != model.tables.bounds else model.tables
        self._model = model = replace(model, tables=tables)
        self.events = Events(model, header, findings, self._path, goals)
        check = SearchCheck(model, header, moves, BRIEF_SKIPPED_STATES if options.brief else 0)
        handlers: dict[int, Handler] = {
            cells.CHECK_STEP: check.step,
            cells.CHECK_STATE: check.state,
            cells.NEW_PART: self._test_new_part,
            **self.events.handlers,
        }
        if goals:  # The pass before has been cross-checked.
            handlers |= {cells.CHECK_STEP: lambda *_: None, cells.CHECK_STATE: lambda *_: 2**62}
        self._caller = Caller(model.linked, self._arena, self._workers, handlers)
        self.stop = self._caller.stop

    def _margin(self) -> int:
        """Return a bound on the cells that are allocated before a full arena stops the kernels, or on setting it up."""
        tables, processes = self._model.tables, len(self._model.system.refs) + 1
        moves = len(tables.group) + max(map(len, tables.moves)) + max(map(len, tables.inboxes)) + cells.MAX_TODO
        per_thread = 2 * moves * (tables.linked.layout.cells + processes * 2 * cells.MAX_IMAGE_SLOTS) + 2**16
        if self._model.system.shape.hears or self._model.system.shape.syncs:  # One entry can allocate much more.
            per_thread += 2**20
        buckets = (processes << MAX_DEPTH_BITS + 1) * 2 * SHARDS_PER_THREAD * cells.BUCKET_CELLS
        return self._pool.threads * (per_thread + buckets) + 2 * len(self._model.system.protocol_steps)

    def _title(self, title: str) -> int:
        return self._titles.index(title) if title in self._titles else -1

    def _describe_steps(self, shared: list[tuple[int, int]]) -> None:
        model, arena, header = self._model, self._arena, self._arena.cells
        for process, moves in enumerate(model.tables.moves):
            table = header[process_row(header, process) + cells.OWN_TABLE]
            arena.set(
                {n * cells.OWN_CELLS + cells.OWN_TITLE: self._title(move.step.title) for n, move in enumerate(moves)},
                table,
            )
        if model.reduction:
            for fault in model.reduction.uncounted:
                header[header[cells.FAULT_TABLE] + fault * cells.FAULT_CELLS + cells.COST] = 0
        limit = self._options.limits.states
        arena.set(
            {
                cells.SHARED_MOVES: len(shared),
                cells.SHARED_MOVE_TABLE: arena.add(chain(*shared)),
                cells.TITLES: len(self._titles),
                cells.CUT_TITLES: arena.add(self._title(f"{title}{INTERRUPTED}") for title in self._titles),
                cells.HAS_CONSTRAINTS: bool(model.system.shape.constraints),
                cells.STATE_LIMIT: 2**62 if limit is None else limit,
                cells.NETWORK: model.linked.code.addresses["network"],
                cells.SENT: model.linked.code.addresses["sent"],
                cells.PROBES_END: model.linked.code.addresses["probes_end"],
            }
        )

    def _describe_messages(self, mode: Mode) -> None:
        model, header, reduction = self._model, self._arena.cells, self._model.reduction
        assert reduction is not None
        observed, kept = (set(reduction.messages(mask)) for mask in (reduction.observed, reduction.kept))
        consumed, single = (set(reduction.messages(mask)) for mask in (reduction.consumed, reduction.single))
        classes = {type(envelope.message) for envelope in kept}
        codes: list[int] = []
        titles: dict[tuple[str, type], int] = {}
        for letter, envelope in model.tables.letters.items():
            if (kind := (envelope.target.cluster, type(envelope.message))) not in titles:
                titles[kind] = self._title(
                    model.system.moves.delivery_step(header[letter + cells.TARGET], envelope).title
                )
            is_echo = model.tables.is_echo(letter)
            header[letter + cells.TITLE] = -1 if is_echo else titles[kind]
            header[letter + cells.IS_KEPT] = bool(kept) and (
                type(envelope.message) in classes if is_echo else envelope in kept
            )
            header[letter + cells.IS_CONSUMED] = bool(consumed) and envelope in consumed
            header[letter + cells.IS_SINGLE] = bool(single) and envelope in single
            if envelope in observed and not is_echo:
                codes.append(header[letter + cells.PAYLOAD])
                header[letter + cells.SEEN_BIT] = len(codes)
        self._arena.set(
            {
                cells.OBSERVED: self._arena.add(codes),
                cells.OBSERVED_COUNT: len(codes),
                cells.IS_APART: mode is Mode.UNION,
                cells.IS_ORDERED: mode is Mode.ORDERED,
                cells.IS_LISTING: mode is Mode.LISTING,
            }
        )

    def _describe_ranks(self) -> None:
        """Rank a control state by the depths of its local states, and let a counted crash outweigh what it undoes."""
        header, threads = self._arena.cells, self._pool.threads
        shift = max(0, header[cells.MAX_DEPTH].bit_length() - MAX_DEPTH_BITS)
        crash = (header[cells.MAX_DROP] >> shift) + 1
        span = header[cells.PROCESSES] * (header[cells.MAX_DEPTH] >> shift) + crash
        ring = 1 if self._is_ordered else 1 << span.bit_length()
        shards = 1 if threads == 1 else 1 << (SHARDS_PER_THREAD * threads - 1).bit_length()
        may_return = bool(self._model.reduction and self._model.reduction.uncounted)
        self._arena.set(
            {
                cells.RANK_SHIFT: shift,
                cells.CRASH_RANKS: crash,
                cells.RING: ring,
                cells.SHARDS: shards,
                cells.BUCKETS: self._arena.allocate(ring * shards * cells.BUCKET_CELLS),
                cells.RETIRES: not (self._is_ordered or self._is_listing or may_return),
            }
        )

    def search(self) -> None:
        """Search until the end.

        Raises: `LimitExceeded`, `StopSearch`, `Imprecise`, `Unpredicted`, `FallbackRequired`, `SelfCheckFailed`,
        `NotReducible`, `Mispredicted`, `SecondCopy`; `ModelError` if there is no initial state.
        """
        run_cancellable(self, replace(self._options, progress=self._report), self._statistics)

    def _report(self, statistics: Statistics) -> None:
        with self._reporting:
            self._options.progress(statistics)

    def begin(self, poll: Callable[[], None]) -> None:
        """List the initial states. There may be many, so call `poll` for each."""
        for _, tried in self._model.system.attempts(None):
            poll()
            if isinstance(tried, StepFailed):
                self._findings.report(failed_step(tried, None), tuple)
            elif isinstance(tried, Cut):
                self._initial.cut[tried.bound] += 1
            else:
                self._initial.generated += 1
                self._starts.append(tried.state)

    def count(self) -> None:
        """Do nothing: the statistics change only between rounds, so that one thread always stops at the same point."""

    def run(self) -> None:
        """Do the work of `search` that runs kernels."""
        worker, header = self._workers[0], self._arena.cells
        worker.cells[cells.LAST_ITEM] = root = self._arena.allocate(cells.MESSAGES)
        try:
            forged: dict[object, list[int]] = {}
            for state in self._starts:
                if state.faults not in forged:
                    forged[state.faults] = self._model.forged_set(state)
                worker.write(header[cells.TODO_AT], forged[state.faults])
                worker.write(header[cells.SCRATCH_AT], self._model.linked.layout.flatten(state))
                self._call("enter", worker.address)
            with self._pool:
                self._traverse(root)
        finally:
            self._count()
        if not self._statistics.distinct and not self._findings.found:
            raise no_initial_state(self._model.system)

    def _traverse(self, root: int) -> None:
        """Expand all states, given the item before the first."""
        if self._is_ordered:
            self._descend(root)
        else:
            self._sweep()

    def _call(self, kernel: str, *arguments: int) -> int:
        result = self._caller.call(kernel, *arguments)
        if self._arena.cells[cells.STOP] == cells.UNFORESEEN:
            raise UnsoundReduction("the search reached a local state or message that was not expected")
        if self._arena.cells[cells.STOP] == cells.UNPREDICTED:
            raise Unpredicted
        if self._arena.cells[cells.STOP] == cells.MISPREDICTED:
            tables = self._model.tables
            process, fields = tables.local(self._arena.cells, self._arena.cells[cells.SURPRISE])
            better = tables.sampling._replace(seeds=(*tables.sampling.seeds, (process, fields)))
            raise Mispredicted(tables.system.refs[process], better)
        if self._arena.cells[cells.STOP] == cells.SECOND_COPY:
            raise SecondCopy(self._model.tables.letters[self._arena.cells[cells.COPIED]])
        if self._arena.cells[cells.STOP] == cells.FULL:
            self._memory.use(2**62, "places")
        return result

    def _count(self) -> None:
        first, statistics = self._arena.cells[cells.COUNTERS_AT], self._statistics
        counters = [worker.read(first, len(self._titles) + len(self._bounds)) for worker in self._workers]
        totals = list(map(sum, zip(*counters, strict=True)))
        statistics.distinct = sum(worker.cells[cells.DISTINCT] for worker in self._workers)
        statistics.actions = +Counter(dict(zip(self._titles, totals, strict=False)))
        statistics.cut = Counter(dict(zip(self._bounds, totals[len(self._titles) :], strict=True))) + self._initial.cut
        statistics.generated = self._initial.generated + statistics.actions.total()

    def _end_round(self) -> None:
        """Update the statistics and apply the limits, while no kernel runs."""
        self._count()
        used = self._arena.cells[cells.USED]
        self._memory.use(used - self._accounted, "places")
        self._accounted = used
        self._options.limits.time.check(self._statistics)
        self._options.limits.check_counts(self._statistics.generated)
        self._check_tables()
        self._report(self._statistics)

    def _check_tables(self) -> None:
        """Raise `LargeTables` if the tables have outgrown both their limit and the search.

        Tables pay because many states share each local state. A local state is stored unpacked and is never freed, so
        without that sharing a state takes over a kilobyte, which is 40 times as much as in the packed search.
        """
        limit = self._options.limits.table_values
        added = self._arena.cells[cells.INTERN_COUNT] - self._analysed_values
        if limit is not None and added > max(limit, self._statistics.distinct):
            raise LargeTables("a process has about as many local states as the whole system has states")

    def _sweep(self) -> None:
        """Expand rank after rank. Only an uncounted crash leads back, so otherwise a finished rank is freed."""
        header, statistics = self._arena.cells, self._statistics
        for number, worker in enumerate(self._workers):
            worker.cells[cells.SHARD] = number * SHARDS_PER_THREAD
        while frontier := self._call("next_rank"):
            statistics.frontier = frontier
            waiting, before = self._call("queued", header[cells.RANK]), statistics.distinct
            statistics.start_level(waiting, before)
            while waiting:
                header[cells.PAUSE] = 0
                self._pool.all(self._sweep_round, 1 + waiting // MIN_SHARED)
                self._end_round()
                waiting = self._call("queued", header[cells.RANK])
            if header[cells.RETIRES]:
                self._retire(statistics.distinct - before)
        statistics.frontier = 0

    def _sweep_round(self, number: int) -> None:
        is_patient = self._options.limits.patience is None or self._statistics.distinct > ROUND
        self._call("sweep", self._workers[number].address, ROUND if is_patient else SHORT_ROUND)

    def _retire(self, states: int) -> None:
        """Free the current rank. Every worker gets a share, because each reuses only what it has freed."""
        shards, threads = self._arena.cells[cells.SHARDS], len(self._workers)

        def retire(number: int) -> None:
            share = number * shards // threads, (number + 1) * shards // threads
            self._call("retire", self._workers[number].address, *share)

        if states > threads * ROUND:
            self._pool.all(retire, threads)
        else:
            for number in range(threads):
                retire(number)

    def _descend(self, last: int) -> None:
        """Search level by level. A violation in a state has a shorter trace than one in a step from its level."""
        worker, statistics, limits = self._workers[0], self._statistics, self._options.limits
        while size := worker.cells[cells.ITEMS_FOUND]:
            before, last, worker.cells[cells.ITEMS_FOUND] = last, worker.cells[cells.LAST_ITEM], 0
            statistics.start_level(size, statistics.distinct)
            if limits.depth is not None and statistics.depth > limits.depth:
                statistics.depth = limits.depth
                raise LimitExceeded(Stop.at_depth(limits.depth))
            for expands in (0, 1):
                if expands and self._options.tests_every_state:
                    self._test_targets(before)
                worker.cells[cells.ITEM], worker.cells[cells.ITEMS_LEFT] = before, size
                while worker.cells[cells.ITEMS_LEFT]:
                    if self._call("visit_items", worker.address, expands, ROUND):
                        raise LimitExceeded(Stop.at_states(limits.states))
                    statistics.frontier = worker.cells[cells.ITEMS_LEFT]
                    self._end_round()

    def _test_targets(self, before: int) -> None:
        """Report the path to the first target state of the level that follows an item."""
        is_target, header = self._options.is_target, self._arena.cells
        for item in linked_list(header, header[before + cells.NEXT_ITEM] if is_target else 0, cells.NEXT_ITEM):
            self._caller.resume()
            is_outside = header[header[item + cells.CONTROL] + cells.FLAGS] & cells.OUTSIDE
            if is_target and not is_outside and is_target(StoredState(self._reader, item)):
                path = partial(map, self._model.representative, self._path_to(item))
                self._findings.report(Finding("run", "run", self._reader.decode(item)), path)

    def _test_new_part(self, worker: Region, *_: int) -> None:
        """Report the control state that a worker visits if it is a target."""
        model, is_target = self._model, self._options.is_target
        state = model.worker_state(self._arena.cells, worker.cells, 0)
        if is_target and is_target(StoredState(PlainReader(model.system), state)):
            path = self._path(worker)
            last = path[-1] if path else state
            self._findings.report(Finding("run", "run", last), partial(map, model.representative, path))

    @cached_property
    def _reader(self) -> ItemReader:
        return ItemReader(self._model, self._arena.cells)

    def _path_to(self, item: int) -> Iterator[State]:
        yield from map(self._reader.decode, reversed(list(linked_list(self._arena.cells, item, cells.PARENT_ITEM))))

    def _path(self, worker: Region) -> list[State]:
        """Return the states up to the one that a worker visits, or nothing if the search keeps no paths."""
        return list(self._path_to(worker.cells[cells.ITEM])) if self._is_ordered else []
