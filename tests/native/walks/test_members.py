"""Walks of models in which members act in place of processes."""

from __future__ import annotations

from functools import partial
from typing import Annotated

import pytest

from quorate.checker import Verdict, simulate
from quorate.checker.codegen.interfaces.packed_steps import FULL_NETWORK
from quorate.checker.codegen.lower.methods import field_updates
from quorate.checker.core import Options, WalkOptions
from quorate.checker.core.focus import Focus, WalkStyle
from quorate.checker.engines.native.walks.linking import WALK_KERNELS
from quorate.checker.engines.native.walks.simulation import NativeWalker
from quorate.checker.frontend import compile_model
from quorate.checker.strategies.exhaustive import run_on_engine
from quorate.checker.strategies.problem import build_problem
from quorate.models.language import Map, Protocol, Range, Symbol, action, every, invariant, record, require, shared

from ...codegen.lower.harness import load
from ...fuzz.member_models import ACTIONS, Spelling
from ...support.published import CommitsOldTerm, WalKeepers


def walk(protocol, focus, walks, seed=0, threads=1, properties=None):
    problem = build_problem(compile_model(protocol), protocol, properties, temporal=True)
    walker = partial(NativeWalker, walks=WalkOptions(walks, 250, seed))
    options = Options(threads=threads, brief=True, focus=focus)
    return run_on_engine("native", problem, options, None, walker, kernels=WALK_KERNELS)


@pytest.mark.parametrize("style", WalkStyle)
def test_every_style_takes_every_action(tmp_path, style):
    actions = tuple(name for name in ACTIONS if name != "peek")
    protocol = load(tmp_path, Spelling(actions=actions).source).Drawn()
    taken = walk(protocol, Focus(style=style, counters=("terms",)), 600, properties=()).statistics.actions
    assert {name for name, times in taken.items() if times} == {"timeout", "ask", *actions}


def test_walks_do_not_depend_on_the_thread_count():
    focus = Focus(style=WalkStyle.GRADUAL, counters=("terms",))
    one, other = (walk(WalKeepers(terms=3), focus, 2100, threads=threads).statistics for threads in (1, 2))
    assert (one.generated, one.actions) == (other.generated, other.actions)


@pytest.mark.slow
@pytest.mark.parametrize("seed", range(3))
def test_phases_find_figure_8_without_processes(seed):
    finished = walk(CommitsOldTerm(terms=15, entries=5), Focus(style=WalkStyle.PHASED), 2**16, seed)
    assert [violation.name for violation in finished.result().violations] == ["commits_survive_truncation"]


class Node(Symbol, size="nodes"):
    pass


Number = Annotated[int, Range(0, 400)]


@record
class Note:
    source: Node
    number: Number


class Diary(Protocol):
    """Its mailbox only grows."""

    nodes: int = 2
    written: Map[Node, Number] = shared(every(0))
    notes: frozenset[Note] = shared(frozenset())

    @action
    def write(self, n: Node) -> None:
        require(self.written[n] < 20)
        self.written[n] += 1
        self.notes |= {Note(n, self.written[n])}

    @invariant
    def is_short(self) -> bool:
        return len(self.notes) < 40


def test_only_long_walks_skip_a_step_that_overflows_a_mailbox(monkeypatch):
    monkeypatch.setattr(field_updates, "MAX_MAILBOX_SLOTS", 8)
    monkeypatch.setattr("quorate.checker.codegen.layout.slot_estimates.GENEROUS_SLOTS", 8)
    monkeypatch.setattr("quorate.checker.codegen.layout.slot_estimates.MAX_ATTEMPTS", 4)
    pruned = walk(Diary(), Focus(style=WalkStyle.PHASED, prunes_overflow=True), 64)
    assert not pruned.result().violations
    assert FULL_NETWORK in pruned.statistics.pruned
    assert simulate(Diary(), walks=1, steps=50, engine="native").verdict is Verdict.VIOLATED
