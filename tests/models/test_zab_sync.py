"""State counts and synchronisation modes of Zab as implemented in ZooKeeper."""

from __future__ import annotations

from quorate.checker import Verdict, check
from quorate.models.zab.sync import ZabSync

from .explored import check_size
from .goals import zab_sync_diff


def test_every_step_but_failures_is_taken() -> None:
    result = check(ZabSync(), exactly=True, engine="reference")
    assert result.verdict is Verdict.HOLDS
    assert {name for name, times in result.actions.items() if not times} == {"crash", "time_out", "lose_leader"}


def test_state_counts_match_under_symmetry() -> None:
    result = check_size(ZabSync, "small", symmetry=True)
    assert result.verdict is Verdict.HOLDS
    assert not result.warnings
    assert (result.distinct_states, result.generated_states, result.depth) == ZabSync.size_named("small").symmetric


def test_follower_behind_the_cache_never_receives_a_diff() -> None:
    kept = zab_sync_diff(epochs=2, transactions=2, timeouts=1, remembered=1)
    assert check(kept, symmetry=True).verdict is Verdict.HOLDS
