"""The tables that describe each process, and the reference semantics of their entries."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator, Mapping
from dataclasses import dataclass, field
from functools import cached_property
from itertools import chain
from typing import Any

from .....models.language import Ref
from ....codegen.interfaces import table_steps
from ....codegen.interfaces.packed_steps import (
    LOCAL_CUT,
    LOCAL_DISABLED,
    LOCAL_DONE,
    LOCAL_FAILED,
    MAX_SENT,
    FallbackRequired,
)
from ....core.reduction.dead_messages import Sampling
from ....core.reduction.local_moves import IsolatedProcess, fullest_inboxes
from ....semantics import Cut, Envelope, StepFailed, System
from ....semantics.local_transitions import Done, Effect
from ....semantics.state import Locals
from ..base.cancellation import until_cancelled
from ..base.memory import Region
from . import cells
from .arena import Cells, code_words, linked_list, payload, process_row
from .group import Group
from .linking import Linked
from .moves import Move


def first_of_class(memory: Cells, local: int, column: int) -> int | None:
    """Return the first column of a message's class in a local state, or None if the message is dead."""
    if not (classes := memory[local + cells.CLASSES]):
        return column
    entry = memory[classes + cells.PAYLOAD + column // 4] >> column % 4 * 16 & 0xFFFF
    return entry >> 1 if entry & 1 else None


@dataclass(eq=False)
class LocalTables:
    """The result of the per-process analysis. `content` is the arena that every search starts from.

    `moves` has each process's own moves, and `bounds` names the bounds that may prune a step. `analysed` has the
    addresses of the local states of each representative that could be enumerated, or those of its sample. Guards ask
    for the message classes in `heard`.
    """

    system: System
    linked: Linked
    group: Group
    moves: list[list[Move]]
    bounds: list[str]
    content: Cells
    heard: Collection[type] = ()
    sampling: Sampling = field(default_factory=Sampling)
    analysed: dict[int, list[int]] = field(default_factory=dict)

    @property
    def sampled(self) -> list[Ref[Any]]:
        """The representatives that were not explored in full."""
        return [self.system.refs[process] for process in self.sampling.projections]

    @cached_property
    def letters(self) -> dict[int, Envelope]:
        """Every message that can be sent or forged, and every echo, by the address of its letter."""
        listed = linked_list(self.content, self.content[cells.FIRST_LETTER], cells.NEXT_LETTER)
        return {letter: self.decode(self.content[letter + cells.PAYLOAD]) for letter in until_cancelled(listed)}

    def decode(self, code: int) -> Envelope:
        """Return the envelope that a code in the tables, or its echo, stands for."""
        envelope: Envelope = self.linked.layout.envelopes.envelope(*code_words(self.content, max(code, ~code)))
        return envelope

    def is_echo(self, letter: int) -> bool:
        """Return whether a letter only lets its target hear a signed message to another process."""
        return self.content[letter + cells.PAYLOAD] < 0

    @property
    def envelopes(self) -> Iterable[Envelope]:
        """Every message that can be sent or forged."""
        return self.columns

    @cached_property
    def inboxes(self) -> list[list[int]]:
        """The letters to each process, by column."""
        inboxes: list[list[int]] = [[] for _ in self.system.refs]
        for letter in sorted(self.letters, key=lambda letter: self.content[letter + cells.COLUMN]):
            inboxes[self.content[letter + cells.TARGET]].append(letter)
        return inboxes

    @cached_property
    def columns(self) -> dict[Envelope, tuple[int, int]]:
        """The receiver and the column of each message."""
        places = (
            (letter, (process, n)) for process, inbox in enumerate(self.inboxes) for n, letter in enumerate(inbox)
        )
        return {self.letters[letter]: place for letter, place in places if not self.is_echo(letter)}

    @cached_property
    def processes(self) -> list[IsolatedProcess]:
        """The reference semantics of each process's moves."""
        layout, refs = self.linked.layout, self.system.refs
        inboxes = fullest_inboxes(layout.system, table_steps.routes_of(layout))
        return [IsolatedProcess(self.system, number, inboxes[number]) for number in range(len(refs))]

    @property
    def idle_guards(self) -> frozenset[str]:
        """The titles of the actions that can pass a quorum guard and then do nothing."""
        tables = {first: self.content[process_row(self.content, first) + cells.OWN_TABLE] for first in self.analysed}
        return frozenset(
            move.step.title
            for first, table in tables.items()
            for n, move in enumerate(self.moves[first])
            if self.content[table + n * cells.OWN_CELLS + cells.MAY_IDLE]
        )

    def local(self, memory: Cells, address: int) -> tuple[int, Locals]:
        """Decode an interned local state: its process and its fields."""
        process = (memory[address + cells.TAG] & (1 << cells.SIZE_AT) - 1) - cells.LOCAL_TAG
        return process, self.fields(process, payload(memory, address))

    def fields(self, process: int, values: list[int]) -> Locals:
        """Rebuild a process's fields from their cells."""
        cluster = self.system.refs[process].cluster
        if (key := (cluster, *values)) not in self._decoded:
            self._decoded[key] = self.system.same(cluster, self.linked.layout.records[cluster].unflatten(values))
        return self._decoded[key]

    @cached_property
    def _decoded(self) -> dict[tuple[object, ...], Locals]:
        return {}

    def classes(self, memory: Cells, local: int, process: int) -> list[int | None]:
        """Return `first_of_class` for each message to a process."""
        columns = range(memory[process_row(memory, process) + cells.COLUMNS])
        return [first_of_class(memory, local, column) for column in columns]

    def move(self, process: int, move: int, code: int) -> Move:
        """Return a move, given the arguments of `run_locally`."""
        if move >= 0:
            return self._by_number[process][move]
        step = self.system.moves.delivery_step(process, self.decode(code))
        return Move(move, step if code >= 0 else step._replace(name=""))

    def run(self, memory: Cells, local: int, move: int, code: int, worker: Region | None = None) -> tuple[Move, Done]:
        """Run a move in CPython. It is cut short if the notes of a `worker` say so."""
        process, fields = self.local(memory, local)
        chosen, alone = self.move(process, move, code), self.processes[process]
        if chosen.fault:
            return chosen, alone.crash(chosen.fault, fields)
        notes = memory[cells.LOCAL_SCRATCH_AT] + memory[cells.NOTES]
        if worker is None or not (point := worker.cells[notes + table_steps.POINT]):
            return chosen, alone.run(chosen.step, fields)
        crash = self._by_number[process][worker.cells[notes + table_steps.CRASH]].fault
        assert crash is not None
        return chosen, alone.cuts(chosen.step, fields, crash).get(table_steps.decode_point(point))

    @cached_property
    def _by_number(self) -> list[dict[int, Move]]:
        return [{move.number: move for move in moves} for moves in self.moves]

    def status(self, done: object) -> int:
        """Return the status that the machine code has for the result of a step."""
        if isinstance(done, Cut):
            return LOCAL_CUT + self.bounds.index(done.bound)
        if done is None:
            return LOCAL_DISABLED
        return LOCAL_FAILED if isinstance(done, StepFailed) else LOCAL_DONE

    def results(self, done: Effect, process: int) -> tuple[list[int], list[tuple[int, ...]]]:
        """Return the cells of the fields after a move, and the model's codes of what it has sent."""
        layout = self.linked.layout
        values = layout.records[self.system.refs[process].cluster].flatten(done.fields)
        return values, list(map(layout.envelopes.pack, done.sent))

    def decide(self, memory: Cells, worker: Region, local: int, move: int, code: int) -> int:
        """Run a move that overflowed in machine code, and hand over its effects. Raises: `FallbackRequired`."""
        chosen, done = self.run(memory, local, move, code, worker)
        process, fields = self.local(memory, local)
        if done is not None and not chosen.fault:
            notes, alone = memory[cells.LOCAL_SCRATCH_AT] + memory[cells.NOTES], self.processes[process]
            cuts = [cut for crash in alone.interrupting for cut in alone.cuts(chosen.step, fields, crash)]
            points = max((point for point, _ in cuts), default=0)
            sends = max((len(unsent) for _, unsent in cuts), default=0)
            worker.cells[notes + table_steps.POINTS] = points | sends << table_steps.SENDS_AT
            worker.cells[notes + table_steps.ASKED] = alone.is_guarded(chosen.step, fields)
        if isinstance(done, Effect):
            if len(done.sent) > MAX_SENT:
                raise FallbackRequired(f"{chosen.step.title} sends more than {MAX_SENT} messages")
            values, codes = self.results(done, process)
            scratch = memory[cells.LOCAL_SCRATCH_AT]
            worker.write(scratch + memory[cells.AFTER], values)
            worker.write(scratch + memory[cells.SENT], [len(codes), *chain(*codes)])
        return self.status(done)

    def dead_messages(self, masks: Mapping[Envelope, int]) -> tuple[Mapping[Locals, int], ...]:
        """Return `Reduction.dead`, given the mask of each message."""
        return tuple(
            _DeadMessages(self, process, masks) if first in self.analysed else {}
            for process, (first, _) in enumerate(self.group.spans)
        )

    def key(self, process: int, values: list[int]) -> tuple[int, ...]:
        """Return the cells of a local state that determine its classes: all, or for a sample its projection."""
        if mask := self.content[process_row(self.content, process) + cells.PROJECTION_MASK]:
            return tuple(value & self.content[mask + cell] for cell, value in enumerate(values))
        return tuple(values)

    @cached_property
    def addresses(self) -> dict[int, dict[tuple[int, ...], int]]:
        """The address of each analysed local state, by representative and `key`."""
        return {
            process: {self.key(process, payload(self.content, local)): local for local in locals_}
            for process, locals_ in self.analysed.items()
        }


class _DeadMessages(Mapping[Locals, int]):
    """The mask of the dead messages in each local state of a process, which is decoded on demand."""

    def __init__(self, tables: LocalTables, process: int, masks: Mapping[Envelope, int]) -> None:
        self._tables = tables
        self._process = process
        self._first = tables.group.spans[process][0]
        self._swap = tables.group.renaming(tables.group.swaps[process])
        self._masks = [
            0 if tables.is_echo(letter) else masks[tables.letters[letter]] for letter in tables.inboxes[process]
        ]
        self._by_classes: dict[int, int] = {}
        self._by_fields: dict[Locals, int] = {}

    def __getitem__(self, fields: Locals) -> int:
        if fields not in self._by_fields:
            record = self._tables.linked.layout.records[self._tables.system.refs[self._first].cluster]
            values = record.flatten(self._swap.process(self._first, fields))
            self._by_fields[fields] = self._dead(
                self._tables.addresses[self._first][self._tables.key(self._first, values)]
            )
        return self._by_fields[fields]

    def _dead(self, local: int) -> int:
        key = self._tables.content[local + cells.CLASSES]
        if key not in self._by_classes:
            classes = self._tables.classes(self._tables.content, local, self._first)
            self._by_classes[key] = sum(mask for mask, first in zip(self._masks, classes, strict=True) if first is None)
        return self._by_classes[key]

    def __iter__(self) -> Iterator[Locals]:
        for local in self._tables.analysed[self._first]:
            fields = self._swap.process(self._process, self._tables.local(self._tables.content, local)[1])
            self._by_fields[fields] = self._dead(local)
            yield fields

    def __len__(self) -> int:
        return len(self._tables.analysed[self._first])
