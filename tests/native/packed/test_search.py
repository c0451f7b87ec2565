from __future__ import annotations

import itertools
import signal
import threading
from collections.abc import Iterator
from dataclasses import replace
from typing import Any
from unittest.mock import Mock

import pytest
from hypothesis import given
from hypothesis import strategies as st

from quorate.checker.codegen.interfaces.packed_steps import NUMBER_AT, FallbackRequired
from quorate.checker.core import (
    INTERRUPTED,
    LimitExceeded,
    Limits,
    Options,
    SelfCheckFailed,
    Statistics,
    Stop,
    StopReason,
)
from quorate.checker.engines.native.base.cells import OCCUPIED, SHARED
from quorate.checker.engines.native.base.fingerprint_table import FingerprintTable
from quorate.checker.engines.native.base.memory import AllocationSizes, Region, RegionAllocator
from quorate.checker.engines.native.base.selfcheck import SelfCheck
from quorate.checker.engines.native.base.threads import ThreadPool
from quorate.checker.engines.native.base.work_queue import WorkQueue
from quorate.checker.engines.reference import ReferenceExplorer
from quorate.checker.runtime.resources import memory_used
from quorate.checker.semantics import State
from quorate.models.language import ModelError

from ...examples import examples
from ..engine_toys import (
    Counters,
    Edge,
    Graph,
    Link,
    Node,
    grid,
    state_of,
)
from ..linking import compile_program, interpret_program
from .comparing import SMALL, assert_same, counted, explore, explorer_of, graphs


@examples(60)
@given(graphs(asks=True))
def test_statistics_match_reference_engine(graph: Graph) -> None:
    assert_same(graph, native={"link": interpret_program, "sizes": SMALL})


@examples(60)
@given(graphs(events=True, asks=True), st.booleans(), st.booleans())
def test_findings_match_reference_engine(graph: Graph, go_on: bool, deadlock: bool) -> None:
    assert_same(graph, native={"link": interpret_program, "sizes": SMALL}, go_on=go_on, deadlock=deadlock)


@examples(12)
@given(graphs(events=True, asks=True), st.booleans(), st.sampled_from((1, 2, 4)))
def test_findings_are_independent_of_thread_count(graph: Graph, go_on: bool, threads: int) -> None:
    assert_same(graph, native={"threads": threads, "sizes": SMALL}, go_on=go_on)


@examples(60)
@given(graphs(events=True, asks=True), st.integers(1, 8), st.integers(1, 30), st.booleans())
def test_limits_match_reference_engine(graph: Graph, depth: int, states: int, go_on: bool) -> None:
    limits = Limits(depth=depth, states=states if states < 20 else None)
    assert_same(graph, limits, {"link": interpret_program}, go_on=go_on)


@pytest.mark.parametrize("threads", [1, 2, 4])
@pytest.mark.parametrize("sizes", [SMALL, AllocationSizes(slots=2)])
def test_tables_and_blocks_grow_during_search(threads: int, sizes: AllocationSizes) -> None:
    counters = Counters(4, 9)
    ended, explorer = counted(counters, threads=threads, sizes=sizes)
    assert ended == ""
    assert explorer.statistics.distinct == 10**4
    assert explorer.statistics.actions == {"up": 4 * 9 * 10**3}
    assert explorer.statistics.cut == {"top": 4 * 10**3}
    assert explorer.statistics.depth == 4 * 9 + 1
    # Both tables were allocated during the last resize.
    assert 10**4 * 8 < explorer.usage.memory["table"] <= (2**15 + 2**13) * 8


@pytest.mark.parametrize("link", [interpret_program, compile_program])
@pytest.mark.parametrize("bad", [0x999, 0x595, 0x800])
def test_counterexample_matches_reference_engine(link: Link, bad: int) -> None:
    counters = Counters(3, 9, bad)
    reference = ReferenceExplorer(counters.as_problem(), Options())
    reference.run()
    assert reference.findings[0].after == state_of(bad)
    for sizes in (SMALL, AllocationSizes()):
        explorer = counted(counters, link=link, sizes=sizes)[1]
        assert explorer.findings == reference.findings
        assert explorer.statistics.generated == reference.statistics.generated


def test_depth_limit_probes_every_state_of_last_level() -> None:
    silent = Node(asks=True)
    for last in ([silent, Node((Edge(3),)), silent], [silent, silent, Node((Edge(3),))], [silent, silent, silent]):
        graph = Graph([*last, Node()], start=[0, 1, 2])
        assert_same(graph, Limits(depth=1), {"link": interpret_program})


def test_state_limit_is_checked_between_parents() -> None:
    graph = Graph([Node((Edge(1), Edge(2))), Node(broken=1), Node()])
    assert_same(graph, Limits(states=2), {"link": interpret_program}, go_on=True)
    assert explore(graph, Limits(states=2), interpret_program, go_on=True)[1].statistics.distinct == 3


@pytest.mark.parametrize("start", [0, 0x99])
def test_deep_violation_is_found_with_several_threads(start: int) -> None:
    counters = Counters(4, 9, bad=0x9900 | start)
    explorer = counted(counters, threads=2)[1]
    assert [f.name for f in explorer.findings] == ["low"]
    assert explorer.findings[0].after == state_of(0x9900 | start)
    assert len(explorer.findings[0].path or ()) == explorer.statistics.depth


def test_collision_probability_is_the_birthday_bound() -> None:
    _, explorer = counted(Counters(2, 9))
    assert explorer.usage.collisions == 100**2 / 2**65


ENDLESS = 15
"""Enough counters that the search never finishes."""


@pytest.mark.parametrize("threads", [1, 2])
def test_time_limit_stops_search(threads: int, monkeypatch: pytest.MonkeyPatch) -> None:
    def hours_pass(statistics: Statistics) -> None:
        if statistics.distinct > 1000:
            monkeypatch.setattr("time.monotonic", lambda: statistics.started + 2 * 3600)

    ended, explorer = counted(Counters(ENDLESS, 15), Limits(seconds=3600), threads=threads, progress=hours_pass)
    assert ended == Stop.at_time(3600)
    assert explorer.statistics.distinct > 1000
    assert not explorer.statistics.complete


def test_zero_time_limit_visits_only_initial_states() -> None:
    ended, explorer = counted(Counters(ENDLESS, 15), Limits(seconds=0))
    assert (ended, explorer.statistics.distinct, explorer.statistics.depth) == (
        Stop.at_time(0),
        1,
        1,
    )


@pytest.mark.parametrize("threads", [1, 2])
def test_memory_limit_preserves_statistics(threads: int) -> None:
    limit = memory_used() + 2**25
    ended, explorer = counted(Counters(ENDLESS, 15), Limits(memory=limit), threads=threads)
    assert ended == Stop.at_memory(limit)
    assert explorer.statistics.distinct > 1000
    assert sum(explorer.usage.memory.values()) <= 2**25


@pytest.mark.parametrize("limits", [Limits(), Limits(states=10**12)])
def test_interrupt_preserves_statistics(limits: Limits) -> None:
    def interrupt(statistics: Statistics) -> None:
        if statistics.distinct > 1000:
            raise KeyboardInterrupt

    ended, explorer = counted(Counters(ENDLESS, 15), limits, threads=2, progress=interrupt)
    assert ended == INTERRUPTED
    assert explorer.statistics.distinct > 1000


@pytest.fixture
def default_sigint() -> Iterator[None]:
    """Restore the SIGINT handler, since background jobs inherit SIG_IGN."""
    before = signal.signal(signal.SIGINT, signal.default_int_handler)
    yield
    signal.signal(signal.SIGINT, before)


@pytest.mark.usefixtures("default_sigint")
def test_sigint_stops_search() -> None:
    other = threading.Thread(target=signal.raise_signal, args=[signal.SIGINT])

    def interrupt(statistics: Statistics) -> None:
        if statistics.distinct > 1000 and other.ident is None:
            other.start()

    # If the signal is missed, these limits stop the search and the test fails.
    limits = Limits(seconds=600, memory=memory_used() + 2**30)
    assert explorer_of(Counters(ENDLESS, 15), limits, progress=interrupt).run() == INTERRUPTED
    other.join()


def test_cancelled_search_skips_rehash() -> None:
    program = Mock()
    memory = RegionAllocator(None, AllocationSizes(slots=4))
    shared = memory.take(SHARED, "desks")
    queue: WorkQueue[object] = WorkQueue(ThreadPool(1), shared, FingerprintTable(program, memory, shared, slack=1))
    shared.cells[OCCUPIED] = 3
    queue.stop(LimitExceeded(Stop("the time is up", StopReason.TIME)))
    with pytest.raises(LimitExceeded, match="the time is up"):
        queue.ensure_capacity()
    program.rehash.assert_not_called()
    memory.close()


def test_all_regions_are_freed(monkeypatch: pytest.MonkeyPatch) -> None:
    opened, closed = [], []

    class Counting(Region):
        def __init__(self, size: int) -> None:
            super().__init__(size)
            opened.append(self.address)

        def close(self) -> None:
            super().close()
            closed.append(self.address)

    monkeypatch.setattr("quorate.checker.engines.native.base.memory.Region", Counting)
    counted(Counters(4, 9, bad=0x9999), sizes=SMALL)
    with pytest.raises(SelfCheckFailed):
        explore(Graph([Node((Edge(0),))], overrides={"TARGET": (1, 0)}), link=interpret_program)
    assert sorted(opened) == sorted(closed) != []


LOOP = [Node((Edge(1), Edge(0, "top", "cut"))), Node((Edge(0, "run"),))]


@pytest.mark.parametrize(
    ("override", "expected"),
    [
        ({"TARGET": (1, 0, 1, 0)}, "successor of step 0 (run)"),
        ({"TAG": (0, 1, 0)}, "tag of step 0 (run)"),
        ({"TAG": (0, 1 | 1 << 8, 1 << 8)}, "tag of step 1 (top)"),
        ({"TAG": (1 << 32, 1, 1 << 8)}, "tag of step 0 (go)"),
        ({"VERDICT": (1, 0)}, "verdict"),
        ({"VERDICT": (9, 1)}, "verdict"),
        ({"FIRST_EDGE": (0, 2, 2)}, "the number of steps"),
    ],
)
def test_cross_check_detects_wrong_code(override: dict[str, Any], expected: str) -> None:
    with pytest.raises(SelfCheckFailed) as caught:
        explore(Graph(LOOP, overrides=override), link=interpret_program)
    assert expected in str(caught.value)


@pytest.mark.parametrize("since", [3, 40, 300])
def test_cross_check_samples_deep_levels_regardless_of_clock(since: int, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("time.monotonic", itertools.count().__next__)
    correct = Graph([*(Node((Edge(i + 1),)) for i in range(400)), Node((Edge(0, "run"),))])
    overrides = {"TAG": tuple(tag ^ (i >= since) << NUMBER_AT for i, tag in enumerate(correct.tables["TAG"]))}
    with pytest.raises(SelfCheckFailed, match="tag of step"):
        explore(replace(correct, overrides=overrides), link=interpret_program)


def test_cross_check_detects_wrong_canonical_form() -> None:
    with pytest.raises(SelfCheckFailed, match="canonical"):
        explore(Graph(LOOP, canonical=[0, 0], overrides={"CANONICAL": (0, 1)}), link=interpret_program)


@pytest.mark.parametrize(
    ("last", "override"),
    [
        ({}, {"VERDICT": 9}),
        ({"broken": 2}, {"VERDICT": 9}),
        ({}, {"VERDICT": 3}),
    ],
)
def test_unconfirmed_violation_is_an_internal_error(
    last: dict[str, Any], override: dict[str, int], monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(SelfCheck, "sample_level", lambda self, level, words_of: None)
    correct = grid(20, **last)
    overrides = {name: (*correct.tables[name][:-1], value) for name, value in override.items()}
    with pytest.raises(SelfCheckFailed, match="the machine code found"):
        explore(replace(correct, overrides=overrides), link=interpret_program)


def test_undecided_state_requests_fallback() -> None:
    with pytest.raises(FallbackRequired):
        explore(Graph([Node((Edge(1),)), Node(unsure=True)]), link=interpret_program)


def test_unencodable_state_requests_fallback() -> None:
    class Cramped(Graph):
        def encode(self, state: State) -> list[int]:
            if state.shared[0]:
                raise FallbackRequired("no room")
            return super().encode(state)

    with pytest.raises(FallbackRequired, match="no room"):
        explore(Cramped([Node((Edge(1),), asks=True), Node()]), link=interpret_program)


def test_model_without_initial_states_is_an_error() -> None:
    with pytest.raises(ModelError, match="no-initial-state"):
        explore(Graph([Node()], start=[]), link=interpret_program)
