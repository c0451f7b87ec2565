"""Helpers to compare sharded searches and to force spilling on small models."""

from __future__ import annotations

import pytest

from quorate.checker import Result
from quorate.checker.engines.distributed import ShardConfig, shard
from quorate.checker.engines.distributed.budget import ShardBudget


def shrink_budget(monkeypatch: pytest.MonkeyPatch, table: int = 2**14) -> None:
    """Limit tables to `table` bytes, and shrink batches so that all threads get work."""

    def little(config: ShardConfig) -> ShardBudget:
        return ShardBudget(2**20, table, batch=table // 4, outbox=8 * config.code.out, piece=8)

    monkeypatch.setattr(shard, "budget_of", little)
    monkeypatch.setattr(shard, "_PARENTS", 16)


def spilled(result: Result) -> int:
    return sum(each.spilled for each in result.usage.shards)
