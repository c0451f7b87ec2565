"""A resumed search gives the same result. Invalid checkpoints are rejected and left unchanged."""

from __future__ import annotations

import errno
import os
from collections.abc import Callable
from pathlib import Path
from typing import Any

import pytest

from quorate.checker import Limits, Scale, Verdict, check
from quorate.checker.core import StopReason
from quorate.checker.core.results import report
from quorate.checker.engines.distributed import Checkpoints, LocalShardGroup, Shard, ShardLost, checkpoints, search
from quorate.checker.engines.native import running
from quorate.models.language import ModelError, Protocol
from quorate.models.two_phase_commit import TwoPhaseCommit

from ..models.catalog import model
from ..strategies.models import Once
from ..support.asking import Asking
from ..support.network_readers import Ring
from ..support.sharded_models import LARGER
from ..tiers import thin
from ..zoo.agreement import comparable_fields, summarise_check
from .helpers import COMMIT, contents, fail, resume, shrink_budget, spilled

WRONG = model("mutant:two-phase-commit-by-majority")


@pytest.fixture
def checkpoint_folder(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    monkeypatch.setattr(checkpoints, "INTERVAL_SECONDS", 0)
    assert check(COMMIT, scale=Scale(tmp_path), limits=Limits(depth=6), exactly=True).usage.checkpoint == 6
    return tmp_path


@thin(sample=1)
@pytest.mark.parametrize("name", LARGER)
def test_repeated_resume_with_different_shard_counts(
    name: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(search, "MANY_STATES", 30)
    (protocol, options), depth = LARGER[name], 0
    for shards in (2, 2, 3):
        with monkeypatch.context() as patch:
            fail(patch, Shard, "finish", {3 * shards}, KeyboardInterrupt())
            result = resume(tmp_path, protocol, shards, threads=shards, **options)
        assert (result.interrupted, result.usage.resumed, result.usage.checkpoint) == (True, depth, depth + 3)
        depth += 3
    expected = summarise_check(protocol, scale=Scale(), **options)
    assert comparable_fields(resume(tmp_path, protocol, 5, **options)) == expected
    assert comparable_fields(resume(tmp_path, protocol, **options)) == expected, (
        "a completed search must report the same result"
    )


def test_violation_is_reported_without_trace_when_interrupted(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    with monkeypatch.context() as patch:
        fail(patch, Shard, "find_predecessors", {1}, KeyboardInterrupt())
        result = resume(tmp_path, WRONG)
    assert (result.verdict, result.violations[0].found) == (Verdict.VIOLATED, None)
    assert comparable_fields(resume(tmp_path, WRONG, 2)) == summarise_check(WRONG, scale=Scale())


@pytest.mark.parametrize(
    ("owner", "name"), [(Shard, "find_predecessors"), (report, "reconstruct_trace")], ids=["backwards", "forwards"]
)
def test_interrupt_does_not_trigger_bounded_fallback(
    owner: object, name: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    with monkeypatch.context() as patch:
        fail(patch, owner, name, {0}, KeyboardInterrupt())
        stopped = resume(tmp_path, Once(), any_messages=True)
    assert (stopped.verdict, stopped.bounded) == (Verdict.INCONCLUSIVE, "")
    result = resume(tmp_path, Once(), any_messages=True)
    assert (result.verdict, result.usage.resumed) == (Verdict.VIOLATED, stopped.usage.checkpoint)


@pytest.mark.slow
def test_out_of_memory_search_resumes_with_disk(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    shrink_budget(monkeypatch)
    assert resume(tmp_path).stop_reason is StopReason.MEMORY
    shrink_budget(monkeypatch, 2**12)
    result = check(COMMIT, scale=Scale(tmp_path, resume=True, disk=tmp_path), threads=2, exactly=True)
    assert result.usage.resumed
    assert spilled(result)
    assert comparable_fields(result) == summarise_check(COMMIT)


def test_resume_restores_message_slot_count(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(running, "SLOTS", 2)
    resume(tmp_path, Asking(), limits=Limits(depth=6))
    result = resume(tmp_path, Asking(), limits=Limits(depth=7))
    assert (result.usage.resumed, result.distinct_states) == (
        6,
        check(Asking(), limits=Limits(depth=7), exactly=True).distinct_states,
    )


def test_resume_restores_bounded_fallback(tmp_path: Path) -> None:
    first, again = (resume(tmp_path, Ring(), any_messages=True) for _ in range(2))
    assert first.bounded
    assert (comparable_fields(again), again.bounded, again.usage.resumed) == (
        comparable_fields(first),
        first.bounded,
        first.depth,
    )


def test_symmetry_flag_matters_only_with_bounded_messages(tmp_path: Path) -> None:
    first = check(Asking(), any_messages=True, scale=Scale(tmp_path / "any"), exactly=True)
    again = resume(tmp_path / "any", Asking(), any_messages=True, symmetry=True)
    assert (again.symmetry, again.distinct_states, again.usage.resumed) == (
        ("clients",),
        first.distinct_states,
        first.depth,
    )
    assert check(
        Asking(), any_messages=True, deadlock=True, limits=Limits(depth=2), scale=Scale(tmp_path), exactly=True
    ).bounded
    with pytest.raises(ModelError, match="other-checkpoint"):
        resume(tmp_path, Asking(), any_messages=True, deadlock=True, symmetry=True)


def test_a_full_disk_costs_one_level(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    with monkeypatch.context() as patch:
        fail(patch, os, "pwrite", range(10, 999), OSError(errno.ENOSPC, "No space left on device"))
        result = resume(tmp_path)
    assert (result.stop_reason, result.usage.checkpoint) == (StopReason.DISK, 5)
    assert f"{tmp_path} is full" in result.reason
    assert comparable_fields(resume(tmp_path)) == summarise_check(COMMIT)


@thin(sample=3)
@pytest.mark.parametrize("is_kept", [True, False])
@pytest.mark.parametrize(("method", "calls"), [("exchange", {2, 7}), ("each", {0, 6, 24})])
@pytest.mark.parametrize("protocol", [COMMIT, WRONG], ids=["holds", "violated"])
def test_lost_shard_does_not_change_result(
    protocol: Protocol, method: str, calls: set[int], is_kept: bool, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    expected = summarise_check(protocol, scale=Scale())
    fail(monkeypatch, LocalShardGroup, method, calls, ShardLost("it died"))
    result = check(protocol, scale=Scale(tmp_path if is_kept else None, shards=2), exactly=True)
    assert result.usage.recovered
    assert comparable_fields(result) == expected


def test_repeated_shard_loss_stops_search(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    fail(monkeypatch, LocalShardGroup, "exchange", range(4, 999), ShardLost("it died"))
    result = resume(tmp_path)
    assert (result.stop_reason, result.usage.recovered) == (StopReason.WORKER_LOST, 2)
    assert "it died" in result.reason


@thin(sample=3)
@pytest.mark.parametrize(
    ("options", "why"),
    [
        ({"protocol": TwoPhaseCommit(managers=4)}, "parameter managers.*5.*4"),
        ({"protocol": WRONG}, "model was"),
        ({"symmetry": True}, "symmetry was"),
        ({"deadlock": True}, "deadlock was"),
        ({"properties": ["consistent"]}, "properties was"),
        ({"without": ["abort"]}, "without was"),
    ],
)
def test_changed_options_are_rejected(checkpoint_folder: Path, options: dict[str, Any], why: str) -> None:
    before = contents(checkpoint_folder)
    with pytest.raises(ModelError, match=why):
        resume(checkpoint_folder, **options)
    assert contents(checkpoint_folder) == before


def test_changed_start_state_is_rejected(tmp_path: Path) -> None:
    resume(tmp_path, WRONG)
    with pytest.raises(ModelError, match="initial states"):
        resume(tmp_path, WRONG, begin=check(WRONG, exactly=True).violations[0].trace)


DAMAGE: dict[str, Callable[[bytes], bytes]] = {
    "cut short": lambda data: data[:-3],
    "empty": lambda data: b"",
    "zeros": lambda data: bytes(len(data)),
    "a bit at the head": lambda data: data[:2] + bytes([data[2] ^ 1]) + data[3:],
    "a bit at the end": lambda data: data[:-6] + bytes([data[-6] ^ 1]) + data[-5:],
}


@thin(sample=5)
@pytest.mark.parametrize("how", DAMAGE)
@pytest.mark.parametrize("names", ["*.json", "*.states"])
def test_damaged_file_is_rejected(tmp_path: Path, names: str, how: str) -> None:
    resume(tmp_path, limits=Limits(states=500))
    file = max(tmp_path.glob(names))
    file.write_bytes(DAMAGE[how](file.read_bytes()))
    with pytest.raises(ModelError, match=f"damaged-checkpoint.*{file.name}"):
        resume(tmp_path)


def test_missing_journal_is_rejected(checkpoint_folder: Path) -> None:
    next(checkpoint_folder.glob("*.states")).unlink()
    with pytest.raises(ModelError, match="No such file"):
        resume(checkpoint_folder)


def test_previous_checkpoint_can_be_resumed(checkpoint_folder: Path) -> None:
    _, last = sorted(checkpoint_folder.glob("*.json"))
    last.unlink()
    result = resume(checkpoint_folder)
    assert (result.usage.resumed, comparable_fields(result)) == (5, summarise_check(COMMIT))


def test_existing_files_are_preserved(checkpoint_folder: Path) -> None:
    theirs = [checkpoint_folder / name for name in ("checkpoint-notes.json", "shard-of-mine.states")]
    for file in theirs:
        file.touch()
    with pytest.raises(ModelError, match="checkpoint-exists"):
        check(COMMIT, scale=Scale(checkpoint_folder), exactly=True)
    assert resume(checkpoint_folder).usage.resumed == 6
    assert all(file.exists() for file in theirs)


def test_locked_folder_is_rejected(tmp_path: Path) -> None:
    first = Checkpoints.opened(tmp_path, {}, resume=False, upgrade=lambda asked: (asked, False))
    with first, pytest.raises(ModelError, match=f"process {os.getpid()}"):
        resume(tmp_path)
