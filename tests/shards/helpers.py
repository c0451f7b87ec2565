"""Helpers to resume sharded searches, to make them fail, and to force spilling on small models."""

from __future__ import annotations

import itertools
from collections.abc import Container
from pathlib import Path
from typing import Any

import pytest

from quorate.checker import Result, Scale, check
from quorate.checker.engines.distributed import ShardConfig, shard
from quorate.checker.engines.distributed.budget import ShardBudget
from quorate.models.language import Protocol
from quorate.models.two_phase_commit import TwoPhaseCommit

COMMIT = TwoPhaseCommit(managers=5)


def resume(folder: Path, protocol: Protocol = COMMIT, shards: int = 1, **options: Any) -> Result:
    return check(protocol, scale=Scale(folder, resume=True, shards=shards), exactly=True, **options)


def fail(patch: pytest.MonkeyPatch, owner: object, name: str, calls: Container[int], error: BaseException) -> None:
    """Raise `error` after the calls whose indices are in `calls`."""
    real, counter = getattr(owner, name), itertools.count()

    def failing(*given: Any) -> Any:
        result = real(*given)
        if next(counter) in calls:
            raise error
        return result

    patch.setattr(owner, name, failing)


def contents(folder: Path) -> dict[str, bytes]:
    kinds = ".json", ".states", ".migration"
    return {file.name: file.read_bytes() for file in folder.iterdir() if file.suffix in kinds}


def shrink_budget(monkeypatch: pytest.MonkeyPatch, table: int = 2**14) -> None:
    """Limit tables to `table` bytes, and shrink batches so that all threads get work."""

    def little(config: ShardConfig) -> ShardBudget:
        return ShardBudget(2**20, table, batch=table // 4, outbox=8 * config.code.out, piece=8)

    monkeypatch.setattr(shard, "budget_of", little)
    monkeypatch.setattr(shard, "_PARENTS", 16)


def spilled(result: Result) -> int:
    return sum(each.spilled for each in result.usage.shards)
