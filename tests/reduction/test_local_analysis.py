"""The per-process analysis in machine code, compared with the one in CPython."""

from __future__ import annotations

from functools import partial
from pathlib import Path
from typing import Annotated

import pytest

from quorate.checker.codegen.interfaces.packed_steps import LOCAL_DISABLED
from quorate.checker.core import NotReducible, SelfCheckFailed
from quorate.checker.engines.native.tables import analysis, local_tables
from quorate.checker.loading.model import load
from quorate.models.language import (
    AtMost,
    Cluster,
    Crash,
    MessageSet,
    Process,
    Protocol,
    action,
    cluster,
    durable,
    invariant,
    message,
    receive,
    restart,
    volatile,
)

from ..support.reductions import reduction_of
from ..tiers import thin
from .tables import tables


@pytest.fixture(autouse=True)
def _pause_often(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(analysis, "MOVES_PER_CALL", 7)


@message
class Fill:
    much: bool


class Hoarder(Process):
    """One delivery overshoots the log's spare slots, and then returns within its bound."""

    log: Annotated[tuple[bool, ...], AtMost("room")] = volatile(())
    restarted: bool = durable(False)

    @action
    def ask(self, much: bool) -> None:
        self.broadcast(Fill(much))

    @receive
    def on_fill(self, m: Fill) -> None:
        if not self.restarted:
            self.log += (m.much,)
            if m.much:
                self.log += (True, True, True, True)
                self.log = self.log[:2]

    @restart
    def recover(self) -> None:
        self.restarted = True


class Hoarders(Protocol):
    hoarders: Cluster[Hoarder] = cluster(3)
    room: int = 2
    network = MessageSet()
    faults = (Crash(times=1),)

    @invariant
    def short(self) -> bool:
        return all(len(each.log) <= 2 for each in self.hoarders)


def test_overflowing_moves_and_crashes_give_the_same_reduction(monkeypatch: pytest.MonkeyPatch) -> None:
    decided, decide = [], local_tables.LocalTables.decide
    monkeypatch.setattr(local_tables.LocalTables, "decide", lambda *event: decided.append(event[3:]) or decide(*event))
    native = reduction_of(Hoarders(), natively=True)
    assert native == reduction_of(Hoarders(), natively=False)
    assert decided
    assert any(native.dead[2].values())


@thin(sample=1)
@pytest.mark.parametrize(
    "name", ["raft", "paxos", "viewstamped", "abd", "multi_paxos", "raft.reads", "raft.membership"]
)
def test_bundled_protocols_give_the_same_reduction(name: str) -> None:
    same = partial(reduction_of, load(name).model())
    assert same(natively=True) == same(natively=False)


@pytest.mark.parametrize("seed", range(3))
def test_random_protocols_give_the_same_reduction(seed: int, tmp_path: Path) -> None:
    same = partial(reduction_of, tables(seed).protocol(tmp_path))
    assert same(natively=True) == same(natively=False)


def test_too_many_moves_rule_out_the_reduction(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(analysis, "MAX_MOVES", 10)
    with pytest.raises(NotReducible):
        reduction_of(Hoarders(), natively=True)


def test_a_wrong_result_fails_the_self_check(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(local_tables.LocalTables, "decide", lambda *event: LOCAL_DISABLED)
    with pytest.raises(SelfCheckFailed):
        reduction_of(Hoarders(), natively=True)
