"""The driver of walks by views."""

from __future__ import annotations

import math
from array import array
from collections.abc import Callable

from ....codegen.dialect import collect_globals, source_of
from ....codegen.interfaces.packed_steps import CUT, NUMBER_AT, names_in, undecided_error
from ....codegen.layout.slots import SlotOverflow
from ....codegen.lower.packed_code import Code
from ....codegen.tiering import load_code
from ....core import Options, Statistics, WalkOptions
from ....core.limits import charge_state
from ....runtime.meter import PER_SECOND
from ....semantics import Outcome, State
from ..base.cells import (
    ARRIVED,
    ASK,
    ENTRIES,
    ENTRY,
    FAILED,
    GAVE_UP,
    LAST_READING,
    LENGTH,
    LONGEST,
    PENDING,
    RANDOM,
    SHARED,
    STARTS,
    STEPS,
    STOP,
    STOPPED,
    VERDICT,
    WALK,
)
from ..base.kernels import mix
from ..base.linker import on_addresses
from ..base.memory import CELL, Region, RegionAllocator, signed
from ..base.model import NativeModel
from ..base.selfcheck import SelfCheck
from ..base.worker import NO_LIMIT, KernelWorker
from ..walks.cells import NO_BOUND
from ..walks.findings import WalkFindings
from ..walks.kernels.chance import draw
from ..walks.kernels.walking import is_violating
from . import cells
from .kernels import archive, digests, walking
from .tables import ViewTables

KERNELS = mix, draw, is_violating, *digests.KERNELS, *archive.KERNELS, *walking.KERNELS

MAX_LINKS = 2**21
NODE_CELLS = 2**22

STEPS_PER_OVERFLOW = 2000
"""If fewer steps lie between two that outgrow the slots, the walks start again with more. Otherwise only one ends."""


class ViewWalks:
    """Task that takes `count` walks on one thread, or fewer if one has a finding or the work is used up."""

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
        assert threads == 1
        self._model = model
        self._machine = model.program.machine  # The kernels have its addresses, which do not keep it alive.
        self._options = options
        self._statistics = statistics
        self._selfcheck = SelfCheck(model, memory, options.ceiling.store if options.ceiling else None)
        self._cancellation: BaseException | None = None
        self._overflows = 0
        self.findings = WalkFindings(model, options, memory)

        name = walking.walk_by_views.__name__
        loaded = load_code(source_of(*KERNELS), collect_globals(*KERNELS).constants, {}, [name], options)
        self._walk = on_addresses(loaded.machine.function(name, 4))
        self._shared = memory.take(SHARED, "desks")
        work = options.limits.work
        self._shared.cells[LAST_READING] = NO_LIMIT if work is None else math.ceil(work * PER_SECOND) + 1
        self._worker = KernelWorker(model.program, model.code, memory, None, deadlocks=False)
        self._worker.cells[STEPS] = walks.steps
        self._worker.cells[RANDOM] = mix(signed(walks.seed % 2**64))
        self._worker.begin_walks(0, count)
        self._links = memory.take(MAX_LINKS + 2, "paths")
        self._here = memory.take(model.code.words, "desks")
        self._archive = self._make_archive(memory)

    def _make_archive(self, memory: RegionAllocator) -> Region:
        code = self._model.code
        machine = self._machine
        assert isinstance(code, Code)
        assert machine is not None
        tables = ViewTables(code.packing, (declared.name for declared in self._model.evaluator.properties))
        words = memory.take(len(tables.words), "desks")
        words.cells[:] = memoryview(array("q", map(signed, tables.words)))
        sizes = {
            cells.NODES: NODE_CELLS + (code.out + 1) * (cells.NODE_HEAD + code.words),
            cells.NAMES: code.out,
            cells.PRIORITIES: code.out,
            cells.BIASES: len(code.titles) + 1,
            cells.ALIKE: len(code.titles) + 1,
            cells.ENABLED_COUNTS: len(code.titles) + 1,
        }
        in_worker = {
            cells.MODEL_SCRATCH: "SCRATCH",
            cells.SUCCESSORS: "STATES",
            cells.SUCCESSOR_TAGS: "TAGS",
            cells.TITLE_COUNTS: "COUNTS",
        }
        offsets = self._model.program.offsets
        header = {
            **tables.header,
            **{cell: memory.take(size, "paths").address for cell, size in sizes.items()},
            **{cell: self._worker.region.address + CELL * offsets[name] for cell, name in in_worker.items()},
            cells.STEP_CODE: machine.address("step"),
            cells.VERDICT_CODE: machine.address("state_verdict"),
            cells.TABLES: words.address,
            cells.LINKS: self._links.address,
            cells.HERE: self._here.address,
            cells.SKIPS_ERRORS: self._options.focus.skips_errors,
            cells.STATE_WORDS: code.words,
            cells.TITLE_COUNT: len(code.titles),
            cells.MAX_LINKS: MAX_LINKS,
            cells.NODE_CELLS: NODE_CELLS,
        }
        region = memory.take(cells.ARCHIVE_CELLS, "paths")
        for cell, value in header.items():
            region.cells[cell] = value
        return region

    def begin(self, poll: Callable[[], None]) -> None:
        """Collect the initial states. Raises: as `collect_starts`."""
        self.findings.collect_starts(poll)
        self._worker.cells[STARTS] = self.findings.start_count

    def run(self) -> None:
        """Take the walks. Raises: `FallbackRequired`, `SelfCheckFailed`, `SlotOverflow`, or the argument of `stop`."""
        worker = self._worker
        while self.findings.start_count and self.findings.found is None:
            code = self._walk(self._shared, worker.region, self.findings.starts, self._archive)
            if code < FAILED:  # a finding is replayed anyway
                self._selfcheck.cover(worker.samples())
            if code == STOPPED:
                assert self._cancellation is not None
                raise self._cancellation
            if code == GAVE_UP:
                raise undecided_error(self._model.code, worker.cells[VERDICT])
            if code == ASK:
                self._expand_in_python()
            elif code == FAILED:
                if not self._skip_known():
                    self.findings.confirm_failure(worker.cells[WALK], self._list_states(), worker.cells[ENTRY])
            elif code > FAILED:
                self.findings.confirm_violation(worker.cells[WALK], self._list_states(), worker.cells[ENTRY])
            else:
                return

    def stop(self, why: BaseException) -> None:
        """Cancel the walks from another thread."""
        self._cancellation = why
        self._shared.cells[STOP] = 1

    def count(self) -> None:
        """Update the statistics. States are not stored, but there are at least as many as one view has values."""
        worker = self._worker
        statistics = self._statistics
        views = (cells.FIRST_VIEW + number * cells.VIEW_CELLS for number in range(cells.VIEWS))
        values = max(self._archive.cells[view + cells.VIEW_COUNT] for view in views)
        statistics.distinct = max(values, min(1, worker.cells[ARRIVED]))
        statistics.generated = worker.cells[ARRIVED]
        statistics.walks = worker.cells[WALK]
        statistics.depth = worker.cells[LONGEST]
        statistics.actions = worker.actions()
        statistics.pruned = set(names_in(self._archive.cells[cells.PRUNING], self._model.code.bounds))

    def _expand_in_python(self) -> None:
        """Get the entries of the current state from the reference engine, or end a walk that outgrows its slots."""
        worker = self._worker
        try:
            worker.put(self._model.expanded(self._here.read(0, self._here.size)))
        except SlotOverflow:
            # To start again costs a build and the work so far, which only pays if many walks would end here.
            self._overflows += 1
            if self._overflows * STEPS_PER_OVERFLOW > worker.cells[ARRIVED]:
                raise
            worker.put([])
        worker.cells[PENDING] = 1

    def _skip_known(self) -> bool:
        """Let the walk choose again without the steps that fail the known assertion. Return whether it met one."""
        if self._options.known_assertion is None:
            return False
        worker = self._worker
        before = self._model.code.decode(self._here.read(0, self._here.size))
        charge_state(self._model.system, worker.cells[ENTRIES])
        skipped = self.findings.list_known_failures(
            worker.cells[WALK], before, worker.cells[ENTRIES], self._list_states
        )
        for entry in skipped:
            worker.cells[self._model.program.offsets["TAGS"] + entry] = CUT | NO_BOUND << NUMBER_AT
        worker.cells[PENDING] = 1
        return worker.cells[ENTRY] in skipped

    def _list_states(self) -> list[State]:
        """Return the states of the current run, by taking its steps again on the reference engine."""
        if not self._worker.cells[LENGTH]:
            return []
        entries = []
        link = self._archive.cells[cells.LINK]
        while link:
            link, entry = divmod(self._links.cells[link - 1], 1 << cells.LINK_AT)
            entries.append(entry)
        words = self._model.code.words
        states = [self._model.code.decode(self.findings.starts.read(entries.pop() * words, words))]
        while entries:
            _, outcome = self._model.step(states[-1], entries.pop(), Outcome)
            states.append(outcome.state)
        return states
