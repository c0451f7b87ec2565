"""A problem on an unbounded network together with its tables, and the decoding of what a search stores."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass

from ......models.semantics import Envelope, State
from .....core import Problem
from . import cells
from .arena import Cells, payload
from .linking import Linked
from .local_tables import LocalTables
from .shape import Shape


@dataclass(frozen=True, kw_only=True)
class TableModel(Problem):
    """A problem with its tables. `linked` has the code for its properties, which need not be those of the tables."""

    tables: LocalTables
    linked: Linked
    on_fallback: Callable[[int, bool], None] = lambda site, fails: None
    """Called when the machine code gives up on a step, with the number of that point and whether the step fails."""

    @property
    def shape(self) -> Shape:
        """The shape of every pass."""
        observed = self.reduction.observed.bit_count() if self.reduction else 0
        return Shape(len(self.system.refs), -(-max(1, *map(len, self.tables.inboxes)) // 64), -(-observed // 64))

    def control_state(self, memory: Cells, key: Sequence[int]) -> State:
        """Decode a key."""
        layout, shared = self.linked.layout, payload(memory, key[-1])
        faults = (each.unflatten(shared[each.base - layout.shared :]) for each in layout.faults)
        return State(
            layout.records[""].unflatten(shared[: layout.records[""].cells]),
            tuple([self.tables.local(memory, local)[1] for local in key[:-1]]),
            (),
            tuple(faults),
            frozenset(),
        )

    def columns(self, memory: Cells, words: Sequence[int]) -> Iterator[tuple[int, int]]:
        """Yield the receiver and the column of each message in a set."""
        for index, word in enumerate(words[: memory[cells.SET_WORDS]]):
            process, first = divmod(index, memory[cells.INBOX_WORDS])
            word &= (1 << 64) - 1
            while word:
                yield process, 64 * first + (word & -word).bit_length() - 1
                word &= word - 1

    def is_observed(self, envelope: Envelope) -> bool:
        """Return whether a property reads a message."""
        return bool(self.reduction and self.reduction.mask([envelope]) & self.reduction.observed)

    def observed(self, memory: Cells, words: Sequence[int]) -> set[Envelope]:
        """Return the union of observed messages that follows a message set."""
        union, codec = words[memory[cells.SET_WORDS] :], self.linked.layout.envelopes
        bits = (bit for bit in range(memory[cells.OBSERVED_COUNT]) if union[bit >> 6] >> (bit & 63) & 1)
        return {codec.envelope(memory[memory[cells.OBSERVED] + bit]) for bit in bits}

    def envelope(self, process: int, column: int) -> Envelope:
        """Return a message to a process."""
        return self.tables.letters[self.tables.inboxes[process][column]]

    def state(self, memory: Cells, key: Sequence[int], words: Sequence[int]) -> State:
        """Decode a key and a message set. Unless the search is ordered, a message stands for its class."""
        network = sorted((self.envelope(*each) for each in self.columns(memory, words)), key=self.system.key)
        return self.control_state(memory, key)._replace(network=tuple(network))

    def worker_state(self, memory: Cells, worker: Cells, number: int) -> State:
        """Decode the control state that a worker expands, with one of its message sets."""
        key, words = memory[cells.KEY_AT], memory[cells.SET_WORDS]
        first = memory[cells.TODO_AT] + number * (words + memory[cells.SEEN_WORDS])
        return self.state(memory, worker[key : key + len(self.system.refs) + 1], worker[first : first + words])
