"""Explore each process in isolation in machine code, to find its local states and the classes of its messages."""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Collection, Iterator
from contextlib import closing
from dataclasses import replace
from itertools import chain
from typing import Any, assert_never

from .....models.language import Byzantine, Crash, LostDisk, Partition, Ref, RestoredDisk
from .....models.language.records import is_signed
from ....codegen.interfaces.packed_steps import AFTER_CRASH
from ....codegen.interfaces.table_steps import AFTER_DISK_FAULT, routes_of
from ....core import LimitExceeded, Options, Statistics, Stop, StopReason, Symmetry
from ....core.reduction.dead_messages import MAX_SILENT_DELIVERIES, LocalStateLimit, Sampling
from ....core.reduction.local_moves import forgeable_messages, possible_liars
from ....runtime.meter import LOCAL_STEP_SECONDS, charge
from ....semantics import Envelope, System
from ..base.cancellation import run_cancellable
from ..base.memory import Region, RegionAllocator
from . import cells
from .arena import Arena, Caller, Handler, linked_list, process_row
from .crosscheck import BRIEF_STRIDE, check_move, check_random_moves, check_untaken_moves
from .group import Group
from .implication import implied_columns, predicted_queries
from .linking import Linked
from .local_tables import LocalTables
from .moves import own_moves
from .projection import coarsen, projected_cells
from .shape import Shape

MAX_MOVES = 30_000_000
"""The budget for all processes, which amounts to a few seconds."""

MAX_SAMPLE_MOVES, SAMPLE_DIVISOR = 60_000_000, 4
"""The moves of all samples for one search, after which it does not start again; and the part of a given budget."""

MAX_STATES = 2**16
"""The number of local states of one process."""

MOVES_PER_CALL = 200_000
CPYTHON_COST = 200
"""The number of moves in the budget that one move in CPython counts for."""

_CAPACITY = 2**27
"""Cells in each of the two arenas. Both are sparse, and do not count towards the memory limit of the search."""
_MARGIN = 2**25


def analyse_processes(
    system: System,
    symmetry: Symmetry,
    silent: Collection[Ref[Any]],
    linked: Linked,
    options: Options,
    budget: int | None = None,
    heard: Collection[type] = (),
    sampling: Sampling | None = None,
) -> LocalTables:
    """Analyse the processes within a `budget` of moves. One that is `silent` is skipped if it has many local states.

    Given a `sampling`, a process with too many local states is added to it. A model with quorum guards or Byzantine
    processes is not sampled: its tables then have every well-typed message, and know nothing about local states.

    Raises: `LocalStateLimit`; `FallbackRequired`; `LimitExceeded`; `SelfCheckFailed`.
    """
    most = min(budget or MAX_MOVES, MAX_MOVES)
    for_samples = most // SAMPLE_DIVISOR if budget else MAX_SAMPLE_MOVES

    def analyse(kind: type[_Analysis], sampled: Sampling, moves: int) -> LocalTables:
        with closing(RegionAllocator(2**62, whole=False)) as memory:
            analysis = kind(system, Group(system, symmetry), silent, linked, memory, moves, heard, sampled, options)
            run_cancellable(analysis, replace(options, progress=lambda statistics: None), Statistics())
            return analysis.result()

    while True:
        moves = most
        if sampling and sampling.projections:
            if sampling.spent >= for_samples:
                raise LocalStateLimit(
                    system.refs[min(sampling.projections)], "has too many local states, even in a sample"
                )
            moves = min(most, for_samples)
        try:
            return analyse(_Analysis, sampling or Sampling(), moves)
        except LocalStateLimit as limit:
            if heard or possible_liars(system):
                break
            if sampling is None or limit.message or not (sampling := coarsen(sampling, system.number(limit.process))):
                raise
    return analyse(_Listing, Sampling(), most)


class _Analysis:
    def __init__(
        self,
        system: System,
        group: Group,
        silent: Collection[Ref[Any]],
        linked: Linked,
        memory: RegionAllocator,
        budget: int,
        heard: Collection[type],
        sampling: Sampling,
        options: Options,
    ) -> None:
        self._limits = options.limits
        self._stride = BRIEF_STRIDE if options.brief else 1
        self._system = system
        self._budget = budget
        self._arena, self._graphs = (
            Arena(region, region.size - _MARGIN)
            for region in (memory.reserve(name, _MARGIN, _CAPACITY) for name in "as")
        )
        moves = [own_moves(system, linked.layout.system, process) for process in range(len(system.refs))]
        bounds = list(dict.fromkeys((*linked.code.bounds, *system.protocol.parameters)))
        self._tables = tables = LocalTables(system, linked, group, moves, bounds, self._arena.cells, heard, sampling)
        _describe_model(self._arena, tables)
        representatives = sorted({first for first, _ in group.spans})
        self._silent = [representative for representative in representatives if system.refs[representative] in silent]
        self._senders = [representative for representative in representatives if representative not in self._silent]
        for process in representatives:
            self._arena.cells[self._row(process) + cells.INBOX] = self._arena.allocate(cells.MAX_COLUMNS)
        width = cells.MAX_COLUMNS + max(map(len, moves))
        sizes = dict.fromkeys((cells.EFFECTS, cells.CURRENT, cells.LABELS), width)
        sizes[cells.OTHER] = width + MAX_STATES
        sizes |= {cells.MARKS: 2 * cells.MAX_COLUMNS, cells.ORDER: MAX_STATES * len(representatives)}
        sizes[cells.NOVELTY] = 2**cells.NOVELTY_BITS // 64 if sampling.projections else 0
        self._graphs.set({cell: self._graphs.allocate(size) for cell, size in sizes.items()})
        self._worker = memory.take(self._arena.lay_out_workers(linked, Shape(len(system.refs))), "desks")
        self._taken: set[str] = set()
        handlers: dict[int, Handler] = {cells.DECIDE: self._decide, cells.CHECK_MOVE: self._check_move}
        self._caller = Caller(linked, self._arena, [self._worker], handlers)
        self.stop = self._caller.stop

    def _row(self, process: int) -> int:
        return process_row(self._arena.cells, process)

    def _decide(self, *event: Any) -> int:
        self._graphs.cells[cells.MOVES] += CPYTHON_COST
        charge(LOCAL_STEP_SECONDS)
        return self._tables.decide(self._arena.cells, *event)

    def _check_move(self, worker: Region, local: int, move: int, code: int) -> None:
        memory = self._arena.cells
        check_move(self._tables, memory, worker, local, move, code)
        process, _ = self._tables.local(memory, local)
        self._taken.add(self._tables.move(process, move, code).step.title)

    def _call(self, kernel: str, *arguments: int) -> None:
        self._caller.call(kernel, self._graphs.address, self._worker.address, *arguments)
        self._check_room()

    def _check_room(self) -> None:
        """Raise `LimitExceeded` if an arena is full for lack of memory. The model is not to blame for that."""
        arenas = self._arena.cells, self._graphs.cells
        if any(arena[cells.STOP] == cells.FULL and arena[cells.CAPACITY] < _CAPACITY for arena in arenas):
            raise LimitExceeded(Stop("memory ran out", StopReason.MEMORY))

    def begin(self, poll: Callable[[], None]) -> None:
        """Do nothing: events must not be handled in the main thread, where a signal could get lost in them."""

    def count(self) -> None:
        """Do nothing: the analysis has no statistics."""

    def run(self) -> None:
        """List the messages, find the local states, and complete the rows of the processes."""
        header = self._arena.cells
        for envelope in forgeable_messages(self._system, possible_liars(self._system)):
            self._add_letter(self._code_of(envelope))
        self._find_local_states()
        implied = {first: self._add_implied(first) for first in self._tables.analysed if header[cells.HEARS]}
        for process, (first, _) in enumerate(self._tables.group.spans):
            inbox = self._tables.inboxes[process]
            row = {cells.COLUMNS: len(inbox), cells.INBOX: self._arena.add(inbox), cells.IMPLIED: implied.get(first, 0)}
            self._arena.set(row | {cells.IS_ANALYSED: first in self._tables.analysed}, self._row(process))
        if not self._tables.sampling.seeds:  # Otherwise the first sample has been compared, with the same code.
            check_random_moves(self._tables, self._caller, self._worker, self._stride)
            check_untaken_moves(self._tables, self._caller, self._worker, self._taken)

    def _code_of(self, envelope: Envelope) -> int:
        """Return the code that an envelope has in the tables."""
        offset, worker = self._arena.cells[cells.CODE_AT], self._worker
        worker.write(offset, self._tables.linked.layout.envelopes.pack(envelope))
        self._caller.call("shorten_codes", worker.address, worker.address + offset * worker.cells.itemsize, 1)
        return worker.cells[offset]

    def _add_letter(self, code: int) -> None:
        self._caller.call("add_letter", self._worker.address, code)
        self._check_room()
        if self._arena.cells[cells.STOP]:
            raise self._limit()

    def _limit(self) -> LocalStateLimit:
        """Return the error for the limit that the analysis has reached."""
        header, refs = self._arena.cells, self._system.refs
        for process, inbox in enumerate(self._tables.inboxes):
            if header[self._row(process) + cells.COLUMNS] == cells.MAX_COLUMNS:
                [(kind, _)] = Counter(type(self._tables.letters[letter].message) for letter in inbox).most_common(1)
                return _too_many_messages(refs[process], kind)
        largest = max(self._senders, key=lambda process: header[self._row(process) + cells.NODES])
        if header[self._row(largest) + cells.NODES] > MAX_STATES:
            return LocalStateLimit(refs[largest], f"has too many local states: more than {MAX_STATES:,}")
        return LocalStateLimit(refs[largest], f"has too many local states to explore in {self._budget:,} steps")

    def _find_local_states(self) -> None:
        """Analyse the processes that send, and then each of the others, whose messages are then known."""
        header = self._arena.cells
        if not self._explore(dict.fromkeys(self._senders, MAX_STATES), self._budget):
            raise self._limit()
        sampling = self._tables.sampling
        self._tables.sampling = sampling._replace(spent=sampling.spent + self._graphs.cells[cells.MOVES])
        for process in self._silent:
            columns = header[self._row(process) + cells.COLUMNS]
            self._explore({process: (MAX_SILENT_DELIVERIES - 1) // columns if columns else MAX_STATES}, MAX_MOVES)

    def _add_implied(self, process: int) -> int:
        """Store the table `cells.IMPLIED`, and return its address."""
        lists = implied_columns(self._tables, process, list(predicted_queries(self._arena.cells, process)))
        return self._arena.add([self._arena.add([len(implied), *implied]) if implied else 0 for implied in lists])

    def _explore(self, limits: dict[int, int], budget: int) -> bool:
        """Analyse some processes together. Return False if one exceeds its limit of local states, or all the budget."""
        header, graphs, layout = self._arena.cells, self._graphs.cells, self._tables.linked.layout
        self._graphs.set(dict.fromkeys((cells.FIRST_NODE, cells.LAST_NODE, cells.NODE_COUNT, cells.MOVES), 0))
        refs, spans = self._system.refs, self._tables.group.spans
        for process, limit in limits.items():
            header[self._row(process) + cells.MAX_NODES] = limit
        starts = [(process, fields) for process in limits for fields in self._system.initial_fields[process]]
        starts += [(process, fields) for process, fields in self._tables.sampling.seeds if spans[process][0] in limits]
        for process, fields in starts:
            values = layout.records[refs[process].cluster].flatten(fields)
            self._worker.write(header[cells.LOCAL_SCRATCH_AT] + header[cells.AFTER], values)
            self._call("start_locally", process)
        before = -1
        while before != graphs[cells.MOVES] and not header[cells.STOP]:
            before, graphs[cells.CURSOR] = graphs[cells.MOVES], graphs[cells.FIRST_NODE]
            while graphs[cells.CURSOR] and not header[cells.STOP]:
                self._call("explore_locally", min(budget + 1, graphs[cells.MOVES] + MOVES_PER_CALL))
                if graphs[cells.MOVES] > budget:
                    return False
                self._limits.check_counts()
        if header[cells.HEARS] and not header[cells.STOP]:
            self._call("predict_queries")
        if not header[cells.STOP]:
            self._call("analyse_graphs")
        if header[cells.STOP]:
            header[cells.STOP] = 0
            return False
        nodes = list(linked_list(graphs, graphs[cells.FIRST_NODE], cells.NEXT_NODE))
        for process in limits:
            row = self._row(process)
            self._tables.analysed[process] = [
                graphs[n + cells.LOCAL] for n in nodes if graphs[n + cells.PROCESS] == row
            ]
        return True

    def result(self) -> LocalTables:
        """Return the tables, with a copy of the arena."""
        header = self._arena.cells
        self._tables.content = memoryview(header[: header[cells.USED]].tobytes()).cast("q")
        return self._tables


class _Listing(_Analysis):
    """Lists every well-typed message that has a route, in place of exploring the processes."""

    def _find_local_states(self) -> None:
        header, refs = self._arena.cells, self._system.refs
        for source, target, kind in routes_of(self._tables.linked.layout):
            domain = self._system.shape.resolver.record(kind)
            if domain.cardinality > cells.MAX_COLUMNS:
                raise _too_many_messages(target, kind)
            is_overheard = is_signed(kind) and kind in self._tables.heard
            for message in domain.values():
                self._add_letter(code := self._code_of(Envelope(source, target, message)))
                if not is_overheard:
                    continue
                for number in range(len(refs)):
                    offset = (number - self._system.number(target)) * header[cells.KINDS] << header[cells.PAYLOAD_BITS]
                    self._add_letter(~(code + offset))


def _too_many_messages(receiver: Ref[Any], kind: type) -> LocalStateLimit:
    return LocalStateLimit(receiver, f"can receive more than {cells.MAX_COLUMNS:,} different messages", kind)


def _describe_model(arena: Arena, tables: LocalTables) -> None:
    """Fill in all of the header that does not depend on the search."""
    layout, group, addresses = tables.linked.layout, tables.group, tables.linked.code.addresses
    permutations, heard = list(group.rows()), tables.heard
    # A sample need not have a message for each symbol.
    generators = group.symmetries if tables.sampled else group.generators
    hearing_by_class = {cls: cells.OVERHEARD if is_signed(cls) else cells.HEARD for cls in heard}
    arena.set(
        {
            cells.PROCESSES: len(tables.system.refs),
            cells.PROCESS_TABLE: arena.add(chain(*_process_rows(arena, tables))),
            cells.SHARED_CELLS: layout.cells - layout.shared,
            cells.SHARED_BASE: layout.shared,
            cells.FAULTS: len(layout.faults),
            cells.FAULT_TABLE: arena.add(chain(*_fault_rows(tables), *_fault_rows(tables, restores=True))),
            cells.HAS_PARTITIONS: any(row[cells.IS_PARTITION] and row[cells.TIMES] for row in _fault_rows(tables)),
            cells.KINDS: layout.envelopes.kinds,
            cells.PAYLOAD_BITS: cells.ADDRESS_BITS if layout.envelopes.words > 1 else layout.envelopes.payload_bits,
            cells.CODE_WORDS: layout.envelopes.words,
            cells.GROUP: len(group),
            cells.GROUP_TABLE: arena.add(chain(*permutations)),
            cells.GROUP_CELLS: len(permutations[0]),
            cells.GENERATORS: arena.add([len(generators), *generators]),
            cells.IMAGE_SLOTS: min(cells.MAX_IMAGE_SLOTS, 1 << (len(group) - 1).bit_length()),
            cells.HAS_EXACT_ORBITS: group.has_exact_orbits,
            cells.AFTER: addresses["after"],
            cells.OUTBOX: addresses["outbox"],
            cells.SENT: addresses["sent"],
            cells.PROBES: addresses["probes"],
            cells.FIRST_PROBE: addresses["first_probe"],
            cells.PROBES_END: addresses["probes_end"],
            cells.NETWORK: addresses["network"],
            cells.NOTES: addresses["notes"],
            cells.HEARS: bool(heard),
            cells.KIND_TABLE: arena.add(hearing_by_class.get(message.cls, 0) for message in layout.envelopes.messages),
            cells.SYMMETRIES: arena.add([len(group.symmetries), *group.symmetries] if heard or tables.sampled else [0]),
        }
    )


def _process_rows(arena: Arena, tables: LocalTables) -> Iterator[list[int]]:
    layout, group = tables.linked.layout, tables.group
    for process, (ref, moves) in enumerate(zip(tables.system.refs, tables.moves, strict=True)):
        record = layout.records[ref.cluster]
        fields = [(f, record.fields[f.name][1].cells) for f in tables.system.shape.shapes[ref.cluster].fields]
        row = {
            cells.FIELD_CELLS: record.cells,
            cells.BASE: layout.base(process),
            cells.SWAP: group.swaps[process],
            cells.ORBIT_FIRST: group.spans[process][0],
            cells.ORBIT_SIZE: group.spans[process][1],
            cells.VIEW_MASK: arena.add(chain(*([-(f.name in tables.linked.code.viewed)] * size for f, size in fields))),
            cells.OWN_MASK: arena.add(chain(*([-(not f.domain.names & group.names)] * size for f, size in fields))),
            cells.ACTIONS: sum(move.is_free for move in moves),
            cells.OWN_MOVES: len(moves),
            cells.OWN_TABLE: arena.add(chain(*((move.number, 0, move.row, 0) for move in moves))),
        }
        if most := tables.sampling.projections.get(group.spans[process][0]):
            row[cells.PROJECTION_MASK] = arena.add(projected_cells(fields, group.names, most))
        yield [row.get(cell, 0) for cell in range(cells.PROCESS_CELLS)]


def _fault_rows(tables: LocalTables, *, restores: bool = False) -> Iterator[list[int]]:
    layout, system = tables.linked.layout, tables.system
    for number, (fault, place) in enumerate(zip(system.faults, layout.faults, strict=True)):
        row = {
            cells.BUDGET: place.base - layout.shared,
            cells.TIMES: system.fault_semantics[number].fresh()[0],
            cells.COST: not restores,
            cells.STAYS_DOWN: False,
            cells.IS_PARTITION: False,
            cells.IS_BYZANTINE: False,
            cells.NEEDED: not restores,
            cells.STEP_KIND: 0,
            cells.INTERRUPTS: False,
            cells.CONDITION: -1,
        }
        match fault:
            case Crash():
                row[cells.STAYS_DOWN] = fault.stays_down
                if restores or not isinstance(fault, RestoredDisk):  # the other row of that fault is its backup
                    is_disk_fault = isinstance(fault, LostDisk | RestoredDisk)
                    row[cells.STEP_KIND] = AFTER_DISK_FAULT if is_disk_fault else AFTER_CRASH
                    row[cells.INTERRUPTS] = not is_disk_fault
                    row[cells.CONDITION] = number if fault.condition else -1
            case Partition():
                row[cells.IS_PARTITION] = True
            case Byzantine():
                row[cells.IS_BYZANTINE] = True
            case _:
                assert_never(fault)
        yield [row[cell] for cell in range(cells.FAULT_CELLS)]
