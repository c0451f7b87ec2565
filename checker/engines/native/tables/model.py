"""A problem on an unbounded network together with its tables, and the decoding of what a search stores."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Sequence
from dataclasses import dataclass
from itertools import filterfalse

from .....models.language.records import is_signed
from ....codegen.dialect.intrinsics import wrap
from ....core import Problem
from ....core.reduction.local_moves import forgeable_messages
from ....semantics import Envelope, State, Step, StepFailed, Tried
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
        faults = (fault.unflatten(shared[fault.base - layout.shared :]) for fault in layout.faults)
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
        union = words[memory[cells.SET_WORDS] :]
        bits = (bit for bit in range(memory[cells.OBSERVED_COUNT]) if union[bit >> 6] >> (bit & 63) & 1)
        return {self.tables.decode(memory[memory[cells.OBSERVED] + bit]) for bit in bits}

    def envelope(self, process: int, column: int) -> Envelope:
        """Return a message to a process."""
        return self.tables.letters[self.tables.inboxes[process][column]]

    def state(self, memory: Cells, key: Sequence[int], words: Sequence[int]) -> State:
        """Decode a key and a message set. Unless the search is ordered, a message stands for its class."""
        letters = (self.tables.inboxes[process][column] for process, column in self.columns(memory, words))
        return self._with_letters(self.control_state(memory, key), filterfalse(self.tables.is_echo, letters))

    def _with_letters(self, state: State, letters: Iterable[int]) -> State:
        faulty, envelopes = self.system.faulty(state), set(map(self.tables.letters.__getitem__, letters))
        stored = (envelope for envelope in envelopes if envelope.source not in faulty)
        return state._replace(network=tuple(sorted(stored, key=self.system.key)))

    def worker_set(self, memory: Cells, worker: Cells, number: int) -> Sequence[int]:
        """Return one of the message sets that a worker expands."""
        words = memory[cells.SET_WORDS]
        first = memory[cells.TODO_AT] + number * (words + memory[cells.SEEN_WORDS])
        return worker[first : first + words].tolist()

    def worker_state(self, memory: Cells, worker: Cells, number: int) -> State:
        """Decode the control state that a worker expands, with one of its message sets."""
        key = worker[memory[cells.KEY_AT] :][: len(self.system.refs) + 1]
        return self.state(memory, key, self.worker_set(memory, worker, number))

    def worker_view(self, memory: Cells, worker: Cells, number: int, listener: int) -> State:
        """Return `worker_state`, but with the signed messages and echoes of one inbox, which decide its guards."""
        state = self.worker_state(memory, worker, number)
        if not self._has_echoes(memory):
            return state
        held = self.columns(memory, self.worker_set(memory, worker, number))
        letters = ((process, self.tables.inboxes[process][column]) for process, column in held)
        signed = {letter for letter, envelope in self.tables.letters.items() if is_signed(type(envelope.message))}
        return self._with_letters(
            state, (letter for process, letter in letters if process == listener or letter not in signed)
        )

    def _has_echoes(self, memory: Cells) -> bool:
        return bool(memory[cells.HEARS]) and any(is_signed(message.cls) for message in self.system.shape.messages)

    def worker_steps(
        self, memory: Cells, worker: Cells, number: int
    ) -> Iterator[tuple[State, Step, Tried | StepFailed]]:
        """Yield the steps that one of a worker's sets enables, each with a state from which the system takes it."""
        system, held = self.system, set(self.columns(memory, self.worker_set(memory, worker, number)))
        listeners = range(len(system.refs)) if self._has_echoes(memory) else (-1,)
        for listener in listeners:
            state = self.worker_view(memory, worker, number, listener)
            for step, tried in system.attempts(state):
                # An echo cannot be received, and a forged message that is not held is dead or stands for another.
                is_held = step.envelope is None or self.tables.columns.get(step.envelope) in held
                if is_held and listener in (-1, system.number(step.process) if step.process else 0):
                    yield state, step, tried

    def forged_set(self, state: State) -> list[int]:
        """Return the words of the set of all messages that can be forged in a state, and an empty union."""
        shape, bits = self.shape, 0
        for envelope in forgeable_messages(self.system, self.system.faulty(state)):
            process, column = self.tables.columns[envelope]
            bits |= 1 << 64 * shape.inbox_words * process + column
        return [wrap(bits >> 64 * word) for word in range(shape.processes * shape.inbox_words + shape.seen_words)]
