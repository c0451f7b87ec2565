"""The tables that describe each process, and the reference semantics of their entries."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass, field
from functools import cached_property

from ......models.semantics import Cut, Envelope, StepFailed, System
from ......models.semantics.local_transitions import Effect
from ......models.semantics.state import Locals
from ...contract import LOCAL_CUT, LOCAL_DISABLED, LOCAL_DONE, LOCAL_FAILED, MAX_SENT, FallbackRequired
from ..memory import Region
from . import cells
from .arena import Cells, linked_list, payload, process_row
from .group import Group
from .linking import Linked
from .moves import Move, run_move

Done = Effect | Cut | StepFailed | None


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
    addresses of the local states of each representative that could be enumerated.
    """

    system: System
    linked: Linked
    group: Group
    moves: list[list[Move]]
    bounds: list[str]
    content: Cells
    analysed: dict[int, list[int]] = field(default_factory=dict)

    @cached_property
    def letters(self) -> dict[int, Envelope]:
        """Every message that can be sent, by the address of its letter."""
        listed = linked_list(self.content, self.content[cells.FIRST_LETTER], cells.NEXT_LETTER)
        return {each: self.linked.layout.envelopes.envelope(self.content[each + cells.PAYLOAD]) for each in listed}

    @property
    def envelopes(self) -> Iterable[Envelope]:
        """Every message that can be sent."""
        return self.letters.values()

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
        inboxes = enumerate(self.inboxes)
        return {self.letters[each]: (process, n) for process, inbox in inboxes for n, each in enumerate(inbox)}

    def local(self, memory: Cells, address: int) -> tuple[int, Locals]:
        """Decode an interned local state: its process and its fields."""
        process = (memory[address + cells.TAG] & (1 << cells.SIZE_AT) - 1) - cells.LOCAL_TAG
        return process, self.fields(process, payload(memory, address))

    def fields(self, process: int, values: list[int]) -> Locals:
        """Rebuild a process's fields from their cells."""
        cluster = self.system.refs[process].cluster
        return self.system.same(cluster, self.linked.layout.records[cluster].unflatten(values))

    def classes(self, memory: Cells, local: int, process: int) -> list[int | None]:
        """Return `first_of_class` for each message to a process."""
        columns = range(memory[process_row(memory, process) + cells.COLUMNS])
        return [first_of_class(memory, local, column) for column in columns]

    def run(self, memory: Cells, local: int, move: int, code: int) -> tuple[Move, Done]:
        """Run a move in CPython, given the arguments of `run_locally`."""
        process, fields = self.local(memory, local)
        if move < 0:
            envelope = self.linked.layout.envelopes.envelope(code)
            chosen = Move(move, self.system.moves.delivery_step(process, envelope))
        else:
            chosen = self._by_number[process][move]
        return chosen, run_move(self.system, process, fields, chosen)

    @cached_property
    def _by_number(self) -> list[dict[int, Move]]:
        return [{move.number: move for move in moves} for moves in self.moves]

    def status(self, done: object) -> int:
        """Return the status that the machine code has for the result of a step."""
        if isinstance(done, Cut):
            return LOCAL_CUT + self.bounds.index(done.bound)
        return LOCAL_DISABLED if done is None else LOCAL_FAILED if isinstance(done, StepFailed) else LOCAL_DONE

    def results(self, memory: Cells, done: Effect, process: int) -> Iterator[tuple[int, list[int]]]:
        """Yield the offsets in a worker's region at which a move leaves its effects, and the cells there."""
        layout, scratch = self.linked.layout, memory[cells.LOCAL_SCRATCH_AT]
        yield scratch + memory[cells.AFTER], layout.records[self.system.refs[process].cluster].flatten(done.fields)
        yield scratch + memory[cells.SENT], [len(done.sent), *map(layout.envelopes.code, done.sent)]

    def decide(self, memory: Cells, worker: Region, local: int, move: int, code: int) -> int:
        """Run a move that overflowed in machine code, and hand over its effects. Raises: `FallbackRequired`."""
        chosen, done = self.run(memory, local, move, code)
        if isinstance(done, Effect):
            if len(done.sent) > MAX_SENT:
                raise FallbackRequired(f"{chosen.step.title} sends more than {MAX_SENT} messages")
            for offset, values in self.results(memory, done, self.local(memory, local)[0]):
                worker.write(offset, values)
        return self.status(done)

    def dead_messages(self, masks: Mapping[Envelope, int]) -> tuple[Mapping[Locals, int], ...]:
        """Return `Reduction.dead`, given the mask of each message."""
        return tuple(
            _DeadMessages(self, process, masks) if first in self.analysed else {}
            for process, (first, _) in enumerate(self.group.spans)
        )

    @cached_property
    def addresses(self) -> dict[int, dict[tuple[int, ...], int]]:
        """The address of each analysed local state, by representative and cells."""
        return {
            process: {tuple(payload(self.content, local)): local for local in locals_}
            for process, locals_ in self.analysed.items()
        }


class _DeadMessages(Mapping[Locals, int]):
    """The mask of the dead messages in each local state of a process, which is decoded on demand."""

    def __init__(self, tables: LocalTables, process: int, masks: Mapping[Envelope, int]) -> None:
        self._tables = tables
        self._process = process
        self._first = tables.group.spans[process][0]
        self._swap = tables.group.renaming(tables.group.swaps[process])
        self._masks = [masks[tables.letters[letter]] for letter in tables.inboxes[process]]
        self._by_classes: dict[int, int] = {}
        self._by_fields: dict[Locals, int] = {}

    def __getitem__(self, fields: Locals) -> int:
        if fields not in self._by_fields:
            record = self._tables.linked.layout.records[self._tables.system.refs[self._first].cluster]
            values = record.flatten(self._swap.process(self._first, fields))
            self._by_fields[fields] = self._dead(self._tables.addresses[self._first][tuple(values)])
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
