"""The cells of scratch memory through which a table search and `local_move` exchange what a status cannot say.

The offsets are relative to the address `notes`. A *query* is one evaluation of `heard`.
"""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

from ....models.language import Ref
from .packed_steps import CellLayout

POINTS, ASKED = 0, 1
"""Outputs: the number of sync points that a whole step reached, its end included, and of the queries that it made."""

SENDS_AT = 16
"""The bit offset of the most messages between two sync points in POINTS, and of the unsent ones' bits in POINT."""
POINT_MASK = (1 << SENDS_AT) - 1

POINT, CRASH = 2, 3
"""Inputs: if POINT is not zero, the crash with the move number CRASH cuts the step short at that sync point."""

WANTED = 4
"""Input: zero, or the number from 1 of the query to describe. Earlier ones get their ANSWERS, and others everyone."""

NOTE_CELLS = 5

MAX_QUERIES = 1024
MAX_COLUMNS = 4096

# These follow only in a model that uses `heard`.
FORGERS = NOTE_CELLS
"""Output: the processes that would answer the wanted query if they were faulty."""
ANSWERS = FORGERS + 1
"""Input: a mask of senders for each query."""
MATCHED = ANSWERS + MAX_QUERIES
"""Output: a bit for each of the CANDIDATES that answers the wanted query. The caller clears them."""
CANDIDATES = MATCHED + MAX_COLUMNS // 64
"""Input: a count, and the envelope codes of all messages that the process can get. There are at most MAX_COLUMNS."""

AFTER_DISK_FAULT = 3
"""The kind of step for `after_step` that loses or restores a disk. It is also a crash."""


def decode_point(point: int) -> tuple[int, tuple[int, ...]]:
    """Return the sync point and the numbers of the unsent messages in a note POINT."""
    unsent = point >> SENDS_AT
    return point & POINT_MASK, tuple(bit + 1 for bit in range(unsent.bit_length()) if unsent >> bit & 1)


def routes_of(layout: CellLayout) -> Iterator[tuple[Ref[Any], Ref[Any], type]]:
    """Yield the sender, receiver and class of all that correct processes can send, which define *everyone*."""
    refs, envelopes = layout.system.refs, layout.envelopes
    return ((refs[block.source], refs[block.target], envelopes.messages[block.kind].cls) for block in envelopes.blocks)
