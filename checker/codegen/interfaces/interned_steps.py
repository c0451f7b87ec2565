"""The interface between a model's packed code and the search on interned states: layout and kernels.

`lower` generates the kernels declared here, besides those of `packed_steps`, for a model that has an `Isolation`.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass
from typing import NamedTuple

from ..dialect.intrinsics import Word, Words

EXPORTS = ("isolated_step", "finish_step", "permute_state", "step", "state_verdict", "outside", "witness", "unpack")
"""The model's kernels that the search calls by address."""

NO_STEP = 3
"""A tag for a step that is disabled."""
DEFERRED = 7
"""A tag for a step that the reference engine must take."""
NEW_BRANCH = 8
"""A bit in the result of `finish_step`: the history took a branch for the first time."""

DELIVERY = -1
DUPLICATION = -2
"""The moves that deliver a message. The second leaves a copy in flight."""

VARIANT_AT = 6
"""Bit offset, above a process, of the number of a variant that a crash interrupts. Zero stands for the whole step."""
UNSENT_AT = 32
"""Bit offset, above both, of a bit for each message that such a variant does not send."""

# Kinds of event.
PLAIN = 0
DUPLICATE = 1
CRASH = 2
PARTITION = 3
HEAL = 4


# The functions that raise `NotImplementedError` only declare signatures. Each model's generated code defines them.
def isolated_step(s: Words, m: Words, out: Words, me: Word, move: Word, code: Word) -> Word:
    """Run a move of process `me` on an empty network, without history, and return its tag.

    After success, `out` has the packed successor, whose network holds the messages sent. Two cells follow: a mask of
    the channels that were closed, and whether the delivered message stays in flight. If steps have `variants`, `me`
    also selects one, and a third cell has the `table_steps.POINTS` of a whole step, whatever its outcome.
    """
    raise NotImplementedError


def finish_step(s: Words, m: Words, out: Words, crash: Word, is_new: Word) -> Word:
    """Update the history, and check assumptions and step invariants. Return a tag without a title.

    The caller puts the cells of both states in `m`, and their packed forms in `s` and `out`. Only the views and the
    rest need be right. `is_new` says that `s` differs from that of the last call.
    The successor's rest is packed into `out`.
    """
    raise NotImplementedError


def permute_state(s: Words, m: Words, orders: Words) -> Word:
    """Permute a state in place. For each orbit, `orders` has every member's new number, then the inverse."""
    raise NotImplementedError


class Bits(NamedTuple):
    """The position of a non-negative cell in a packed state."""

    word: int = 0
    shift: int = 0
    width: int = 0


class Event(NamedTuple):
    """A change of the fault state: it decrements the cell `budget` and adds `value` to the set in the cell `affected`.

    A crash also runs `move` of `process`. An event with a negative `budget` is never enabled.
    """

    kind: int
    title: int = 0
    budget: int = -1
    affected: int = 0
    value: int = 0
    process: int = 0
    move: int = 0


class Queue(NamedTuple):
    """A count and that many envelope codes: a whole bag, or one FIFO channel."""

    length: Bits
    slots: tuple[Bits, ...]


Masks = Mapping[int, int]
"""Part of a packed state: the mask of its bits in each word."""


@dataclass(frozen=True)
class Isolation:
    """A packed state, split into the processes' fields, the network and the rest.

    Attributes:
        processes: The fields of each process.
        step_views: Those of them that a step invariant, assumption or history reads.
        state_views: Those that an invariant, constraint or witness reads, if it reads no messages.
        network_views: Those that the others read. They also read the rest if `network_reads_rest`.
        network_witnesses: The mask of the witnesses among the latter.
        rest: The shared fields, the fault state and the budget of duplicates.
        step_cells: The cells of each view for steps.
        starts: The first cell of the shared fields, of the messages and of the faults, and then the number of cells.
        actions: The number of moves of each process that are actions.
        events: No change, a duplication, and then the steps of faults in the order of `step`.
        sides: The cell with the set of processes on one side of each partition.
        channels: The sender and receiver of each channel, in the order of delivery.
        observed: The mask of the message classes, out of `kinds`, that an invariant, constraint or witness reads.
        loss: The title of the step that loses messages, or -1.
        variants: For each process and interrupted variant of a step, the event of the crash, or 0 if there is none.
        points: The number of each variant's sync point.
    """

    processes: tuple[Masks, ...]
    step_views: tuple[Masks, ...]
    state_views: tuple[Masks, ...]
    network_views: tuple[Masks, ...]
    network_reads_rest: bool
    network_witnesses: int
    rest: Masks
    step_cells: tuple[tuple[int, ...], ...]
    starts: tuple[int, int, int, int]
    actions: tuple[int, ...]
    events: tuple[Event, ...]
    sides: tuple[int, ...]
    is_fifo: bool
    channels: tuple[tuple[int, int], ...]
    queues: tuple[Queue, ...]
    payload_bits: int
    kinds: int
    observed: int
    loss: int
    variants: tuple[tuple[int, ...], ...] = ()
    points: tuple[int, ...] = ()
