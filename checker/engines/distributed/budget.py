"""Memory budget of a shard."""

from __future__ import annotations

from typing import NamedTuple

from ...runtime.resources import available_memory, memory_used
from ..native.base.cells import CANDIDATE
from ..native.base.memory import CELL
from .messages import ShardConfig

_MAX_PIECE_STATES = 2**14
_MAX_OUTBOX_BYTES = 2**24


class ShardBudget(NamedTuple):
    """Size limits: bytes for `limit`, `table` and a disk lookup `batch`; states for `outbox` and `piece`.

    The remaining memory is for the copies made while joining, sorting, partitioning and receiving states.
    """

    limit: int
    table: int
    batch: int
    outbox: int
    piece: int


def budget_of(config: ShardConfig) -> ShardBudget:
    """Compute a shard's budget. Call this in the shard's own process."""
    limit = config.memory or available_memory() // config.neighbours
    free = max(0, limit - memory_used()) if config.memory else limit
    row, thread = (CANDIDATE + config.code.words) * CELL, free // 32 // config.threads
    outbox = max(config.code.out, min(thread, _MAX_OUTBOX_BYTES * config.shards) // row)
    table = free // 2 if config.disk else free * 7 // 8
    return ShardBudget(limit, table, free // 10, outbox, max(1, min(thread // row, _MAX_PIECE_STATES)))
