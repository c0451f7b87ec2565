"""A stored search that outgrows its slots goes on from its last level, with the result of one that had enough."""

from __future__ import annotations

import errno
import os
import shutil
from functools import cache

import pytest

from quorate.checker import Limits, Scale, check
from quorate.checker.codegen.layout import network
from quorate.checker.core import StopReason
from quorate.checker.engines.distributed import (
    LocalShardGroup,
    Shard,
    ShardLost,
    checkpoints,
    conversion,
    manifest,
)
from quorate.checker.engines.distributed.cluster.proxy import RayProxy
from quorate.checker.engines.native import running
from quorate.checker.strategies.checkpoints import identity
from quorate.models.language.diagnostics import Code

from ..tiers import thin
from ..tools import require_package
from ..zoo.agreement import comparable, comparable_fields, summarise_check
from .growing import (
    Asked,
    Collectors,
    Dense,
    Keepers,
    Overshooting,
    PostingWriters,
    QueuedWriters,
    Shelves,
    Writers,
    with_slots,
)
from .helpers import contents, fail, resume, shrink_budget

CASES = {
    "symmetry": (Keepers(), {"symmetry": True}, 4, [True]),
    "findings": (Keepers(limit=4), {"go_on": True}, 4, [True]),
    "twice": (Keepers(), {}, 2, [True, True]),
    "nested": (Shelves(), {}, 4, [True, True]),
    "property": (Asked(), {}, 4, [True]),
    "bag": (Writers(), {"symmetry": True}, 4, [True, True]),
    "fifo": (QueuedWriters(), {}, 4, [True]),
    "set": (PostingWriters(), {}, 4, [True, True]),
    "dense": (Dense(), {}, 16, [False]),
}
"""A model, its options, the slots of its collections, and whether each growth converts the levels."""


@cache
def expect(name):
    protocol, options, _, _ = CASES[name]
    return comparable(summarise_check(protocol, engine="reference", **options))


def assert_only_current_files(folder):
    newest = manifest.read(manifest.list_manifests(folder)[-1])
    assert {path.name for path in folder.glob("*.states") if path.stat().st_size} == newest.ledger.files
    assert {manifest.read(path).ledger.code for path in manifest.list_manifests(folder)} == {newest.ledger.code}
    assert not (folder / "checkpoint.migration").exists()


@thin("symmetry-checkpoint", "findings-disk")
@pytest.mark.parametrize("storage", ["checkpoint", "disk"])
@pytest.mark.parametrize("name", CASES)
def test_growth_changes_no_result(name, storage, tmp_path, monkeypatch):
    protocol, options, slots, expected_growths = CASES[name]
    if storage == "disk":
        shrink_budget(monkeypatch)
    with with_slots(slots, messages=2) as growths:
        result = check(protocol, scale=Scale(**{storage: tmp_path}, shards=3), exactly=True, **options)
        assert growths == expected_growths
        assert (comparable(comparable_fields(result)), result.usage.resumed) == (expect(name), 0)
        if storage == "checkpoint":
            assert_only_current_files(tmp_path)
            assert comparable_fields(resume(tmp_path, protocol, 2, **options)) == comparable_fields(result)


def test_no_level_is_expanded_twice(tmp_path, monkeypatch):
    finished = []
    finish = Shard.finish
    monkeypatch.setattr(Shard, "finish", lambda shard: finished.append(shard) or finish(shard))
    with with_slots(4) as growths:
        assert resume(tmp_path, Keepers(), limits=Limits(depth=4)).usage.checkpoint == 4
        finished.clear()
        result = resume(tmp_path, Keepers())
    assert (growths, result.usage.resumed, len(finished)) == ([True], 4, result.depth + 1 - 4)
    assert comparable_fields(result) == expect("twice")


@pytest.mark.slow
def test_a_fallback_before_the_growth_is_still_reported():
    with with_slots(4) as growths:
        result = check(Overshooting(), scale=Scale(), exactly=True)
    assert growths == [True]
    assert Code.ENGINE_FALLBACK in [warning.code for warning in result.warnings]


def test_growth_on_an_unbounded_network(tmp_path):
    with with_slots(8):
        expected = summarise_check(Collectors(), scale=Scale(), any_messages=True)
    with with_slots(4) as growths:
        result = resume(tmp_path, Collectors(), 2, any_messages=True)
    assert (growths, result.any_messages, comparable_fields(result)) == ([True], True, expected)


@pytest.mark.slow
def test_message_slots_become_bits(tmp_path, monkeypatch):
    monkeypatch.setattr(network, "WIDE_SLOTS", 8)
    with with_slots(4, messages=2) as growths:
        result = resume(tmp_path, PostingWriters(), 2)
    assert (growths, comparable_fields(result)) == ([True, False], expect("set"))
    assert_only_current_files(tmp_path)


@thin("lost bits")
@pytest.mark.parametrize("fault", ["lost bits", "another representative"])
def test_a_mapping_that_fails_on_samples_is_not_used(fault, tmp_path, monkeypatch):
    find = conversion.find_bit_moves
    if fault == "lost bits":
        monkeypatch.setattr(conversion, "find_bit_moves", lambda old, new: find(old, new)[:-1])
    else:
        monkeypatch.setattr(conversion.ReferenceOracle, "is_canonical", lambda oracle, state: False)
    with with_slots(4) as growths:
        result = resume(tmp_path, Keepers())
    assert (growths, comparable_fields(result)) == ([False], expect("twice"))


FAILURES = {
    "interrupt": (Shard, "store_converted", {2}, KeyboardInterrupt(), StopReason.INTERRUPTED),
    "compiling": (running, "compile_native", {1}, KeyboardInterrupt(), StopReason.INTERRUPTED),
    "full disk": (os, "pwrite", range(4, 999), OSError(errno.ENOSPC, "No space left on device"), StopReason.DISK),
}


@thin("full disk")
@pytest.mark.parametrize("failure", FAILURES)
def test_a_failed_conversion_leaves_the_checkpoint_and_the_findings(failure, tmp_path, monkeypatch):
    *where, reason = FAILURES[failure]
    protocol = Keepers(limit=4)
    with with_slots(4):
        resume(tmp_path, protocol, go_on=True, limits=Limits(depth=5))
        release = Shard.release
        with monkeypatch.context() as patch:
            if failure == "full disk":  # from the overflow on
                patch.setattr(Shard, "release", lambda shard: fail(patch, *where) or release(shard))
            else:
                fail(patch, *where)
            stopped = resume(tmp_path, protocol, go_on=True)
        assert (stopped.stop_reason, stopped.usage.checkpoint) == (reason, 6)
        assert [violation.name for violation in stopped.violations] == ["is_early"]
        assert_only_current_files(tmp_path)
        result = resume(tmp_path, protocol, go_on=True)
    assert (result.usage.resumed, comparable(comparable_fields(result))) == (6, expect("findings"))


@pytest.mark.slow
@pytest.mark.parametrize("name", ["twice", "dense"])
def test_a_kill_at_any_change_of_the_files_loses_no_level(name, tmp_path, monkeypatch):
    protocol, _, slots, _ = CASES[name]
    folder, copies = tmp_path / "saved", {}
    folder.mkdir()

    def copying(change):
        def copy_and_change(*given, **named):
            files = contents(folder)
            key = frozenset((name, len(data) > 0) for name, data in files.items()), files.get("checkpoint.migration")
            if key not in copies and any(name.endswith(".json") for name in files):
                copies[key] = shutil.copytree(folder, tmp_path / str(len(copies)))
            return change(*given, **named)

        return copy_and_change

    with with_slots(max(slots, 4)):
        resume(folder, protocol, limits=Limits(depth=5))
        with monkeypatch.context() as patch:
            for change in ("replace", "unlink", "truncate", "fsync"):
                patch.setattr(os, change, copying(getattr(os, change)))
            resume(folder, protocol)
        assert len(copies) > 5
        for copy in copies.values():
            result = resume(copy, protocol)
            assert comparable_fields(result) == expect(name)
            assert result.usage.resumed >= (5 if name == "twice" else 1)
            assert_only_current_files(copy)


@pytest.mark.slow
@pytest.mark.parametrize("is_kept", [True, False])
def test_a_shard_is_lost_during_the_conversion(is_kept, tmp_path, monkeypatch):
    fail(monkeypatch, LocalShardGroup, "shuffle", {3}, ShardLost("it died"))
    with with_slots(4) as growths:
        result = check(Keepers(), scale=Scale(tmp_path if is_kept else None, shards=2), exactly=True)
    assert (growths, result.usage.recovered, comparable_fields(result)) == ([True] * is_kept, 1, expect("twice"))


def test_levels_that_are_computed_again_keep_the_old_files_and_their_own_progress(tmp_path, monkeypatch):
    with with_slots(16):
        resume(tmp_path, Dense(), limits=Limits(depth=16))
        [old] = tmp_path.glob("*.states")
        with monkeypatch.context() as patch:
            fail(patch, Shard, "finish", {6}, KeyboardInterrupt())
            assert resume(tmp_path, Dense()).usage.checkpoint == 5
        assert old.exists()
        result = resume(tmp_path, Dense())
    assert (result.usage.resumed, comparable_fields(result)) == (5, expect("dense"))
    assert_only_current_files(tmp_path)


@pytest.mark.slow
def test_another_layout_is_computed_again_and_may_grow_meanwhile(tmp_path, monkeypatch):
    monkeypatch.setattr(checkpoints, "INTERVAL_SECONDS", 0)
    with with_slots(8):
        resume(tmp_path, Keepers(), limits=Limits(depth=9))
    before = contents(tmp_path)
    monkeypatch.setattr(identity, "ENCODING_VERSION", -1)
    with with_slots(4) as growths:
        resume(tmp_path, Keepers(), limits=Limits(depth=8))
        assert before.items() <= contents(tmp_path).items()
        result = resume(tmp_path, Keepers(), limits=Limits(depth=3))
        assert (growths, result.usage.resumed) == ([True], 8)
        result = resume(tmp_path, Keepers())
    assert comparable_fields(result) == expect("twice")
    assert_only_current_files(tmp_path)


@pytest.mark.slow
@pytest.mark.parametrize("name", ["twice", "property", "dense"])
def test_a_cluster_starts_once(name, monkeypatch):
    require_package("ray")
    protocol, _, slots, expected_growths = CASES[name]
    starts = []
    start = RayProxy.__init__
    monkeypatch.setattr(RayProxy, "__init__", lambda *given: starts.append(start(*given)))
    with with_slots(slots) as growths:
        result = check(protocol, scale=Scale(cluster="local", shards=2), exactly=True)
    assert (len(starts), growths, comparable_fields(result)) == (1, expected_growths, expect(name))
