"""Sharded search agrees with the reference engine for any shard count and memory limit."""

from __future__ import annotations

import tempfile
from contextlib import nullcontext
from pathlib import Path
from typing import Any

import pytest
from hypothesis import assume, given
from hypothesis import strategies as st

from quorate.checker import Limits, Scale, SelfCheckFailed, Verdict, check
from quorate.checker.codegen.dialect import source_of
from quorate.checker.core import Stop
from quorate.checker.engines.distributed import search, shard
from quorate.checker.engines.native.base import linker
from quorate.checker.loading.model import load
from quorate.models.language import ModelError, Protocol, invariant
from quorate.models.language.diagnostics import Code
from quorate.models.raft import Raft
from quorate.models.two_phase_commit import TwoPhaseCommit

from ..examples import examples
from ..models.catalog import model
from ..reduction.searching import problem_of, run_search
from ..reduction.tables import tables
from ..reference.wide import Wide, wide_protocols
from ..support.covering import Alone, Archive, Crowd, Outside
from ..support.generated_protocols import protocol_of
from ..support.network_readers import Rally, Ring
from ..support.reductions import SMALL
from ..support.sharded_models import LARGER
from ..tiers import thin
from ..zoo.agreement import comparable, comparable_fields, summarise_check
from .helpers import shrink_budget, spilled


def require_agreement(protocol: Protocol, engine: str = "reference", **options: Any) -> None:
    found = summarise_check(protocol, scale=Scale(shards=3), **options)
    assert comparable(found) == comparable(summarise_check(protocol, engine=engine, **options))


@examples(20)
@given(wide_protocols())
def test_engines_agree_on_generated_protocols(drawn: Wide) -> None:
    with tempfile.TemporaryDirectory() as folder:
        require_agreement(protocol_of(drawn, folder), deadlock=True, go_on=True, limits=Limits(depth=5))


@pytest.mark.parametrize("depth", [1, 6, 10, 11])
def test_engines_agree_at_depth_limit(depth: int) -> None:
    protocol, limits = TwoPhaseCommit(managers=3), Limits(depth=depth)
    assert summarise_check(protocol, scale=Scale(shards=2), limits=limits) == summarise_check(
        protocol, engine="reference", limits=limits
    )


def test_trace_stays_shortest_when_predecessors_are_truncated(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(shard, "MAX_PREDECESSORS", 1)
    protocol = model("mutant:two-phase-commit-by-majority")
    one, three = (check(protocol, scale=Scale(shards=shards), exactly=True) for shards in (1, 3))
    assert comparable_fields(one) == comparable_fields(three)
    assert one.violations[0].length == check(protocol, exactly=True).violations[0].length


def test_reference_engine_rejects_sharding() -> None:
    with pytest.raises(ModelError, match="not-scalable"):
        check(TwoPhaseCommit(), scale=Scale(), engine="reference", exactly=True)


def summarise_unbounded(protocol: Protocol, **options: Any) -> object:
    """Return the parts of an antichain search's result that are independent of visit order."""
    found = summarise_check(protocol, any_messages=True, go_on=True, **options)
    if "model_error" in found:
        return "model_error"
    # The reference engine has nothing to fall back to.
    warnings = [each for each in found["warnings"] if each.code is not Code.ENGINE_FALLBACK]
    return found["distinct"], found["properties"], warnings, sorted(found["cut"])


class Crowded(Crowd):
    """Has steps that only the reference semantics can take."""

    @invariant
    def anything(self) -> bool:
        return True


@pytest.mark.usefixtures("no_second_level")  # which shards do not have
@pytest.mark.parametrize("protocol", [Alone, Archive, Crowded, Outside, Rally, Ring])
def test_engines_agree_on_unbounded_edge_cases(protocol: type[Protocol]) -> None:
    assert summarise_unbounded(protocol(), scale=Scale(shards=3)) == summarise_unbounded(protocol(), engine="reference")


@thin(sample=2)
@pytest.mark.parametrize("name", ["paxos-crash", "multi_paxos", "raft-crash", "viewstamped", "abd"])
def test_engines_agree_on_unbounded_bundled_protocols(name: str, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(search, "MANY_STATES", 1)
    protocol = load(name.partition("-")[0]).model(**SMALL[name])
    assert summarise_unbounded(protocol, scale=Scale(shards=3)) == summarise_unbounded(protocol, engine="reference")


@examples(20)
@given(st.integers(0, 10**6))
def test_engines_agree_on_unbounded_generated_protocols(seed: int) -> None:
    with tempfile.TemporaryDirectory() as folder, pytest.MonkeyPatch.context() as patch:
        patch.setattr(search, "MANY_STATES", 1 + seed % 9)
        protocol = tables(seed).protocol(Path(folder))
        assume(run_search(problem_of(protocol), states=100).statistics.complete)
        assert summarise_unbounded(protocol, scale=Scale(shards=2)) == summarise_unbounded(protocol, engine="reference")


@thin(sample=1)
@pytest.mark.parametrize("name", LARGER)
def test_result_is_independent_of_shards_threads_and_memory(
    name: str, monkeypatch: pytest.MonkeyPatch, tmp_path: Path
) -> None:
    monkeypatch.setattr(search, "MANY_STATES", 100)
    protocol, options = LARGER[name]
    expected = summarise_check(protocol, scale=Scale(), threads=1, **options)
    for shards, threads in ((1, 3), (2, 2), (5, 1)):
        shrink_budget(monkeypatch, threads * 2**12)
        result = check(protocol, scale=Scale(disk=tmp_path, shards=shards), threads=threads, exactly=True, **options)
        assert comparable_fields(result) == expected
        assert spilled(result)
    assert not list(tmp_path.iterdir())


def test_memory_limit_stops_search_without_disk(monkeypatch: pytest.MonkeyPatch) -> None:
    shrink_budget(monkeypatch)
    result = check(TwoPhaseCommit(managers=5), scale=Scale(), exactly=True)
    assert (result.verdict, result.reason) == (Verdict.INCONCLUSIVE, Stop.at_memory(2**20))


BROKEN = {
    "none": ("", ""),
    "the cache drops anything": ("recent[f & (RECENT - 1)] != f", "recent[f & (RECENT - 1)] == 0 and j != 1"),
    "messages choose the owner": ("range(MESSAGES_AT):\n        h = mix", "range(WORDS):\n        h = mix"),
    "a key on disk covers all": ("OLD if old or candidate[NOVELTY] == OLD else NEW_MESSAGES", "OLD"),
    "a control state on disk is new": ("== OLD else NEW_MESSAGES", "== OLD else candidate[NOVELTY]"),
    "a state covers itself": ("strictly == 0 or", "1 or"),
    "send-only steps are dropped": ("s[i] |= after[i]", "s[i] |= 0"),
}


@pytest.mark.slow
@pytest.mark.parametrize("rule", BROKEN)
def test_kernel_mutation_is_detected(rule: str, monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> None:
    expected, (right, wrong) = summarise_unbounded(Raft()), BROKEN[rule]
    monkeypatch.setattr(linker, "source_of", lambda *kernels: source_of(*kernels).replace(right, wrong))
    shrink_budget(monkeypatch)
    with pytest.raises((AssertionError, SelfCheckFailed, ModelError)) if right else nullcontext():
        assert summarise_unbounded(Raft(), scale=Scale(disk=tmp_path, shards=2), threads=2) == expected
