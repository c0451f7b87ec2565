from __future__ import annotations

from collections.abc import Callable
from itertools import pairwise
from typing import Any

import pytest

from quorate.checker.codegen.interfaces.packed_steps import SAME, STEPS_AT, FallbackRequired
from quorate.checker.core import (
    INTERRUPTED,
    LimitExceeded,
    Limits,
    Options,
    Runner,
    SelfCheckFailed,
    Statistics,
    Stop,
    StopReason,
    WalkOptions,
)
from quorate.checker.engines.native.base import cancellation
from quorate.checker.engines.native.base.memory import SIZES, AllocationSizes
from quorate.checker.engines.native.walks.search import RandomWalks
from quorate.checker.engines.native.walks.simulation import NativeWalker
from quorate.checker.engines.reference import Walker

from ..engine_toys import Counters, Edge, Graph, GraphEvaluator, Link, Node, for_walks, grid, native_model, state_of
from ..linking import compile_program, interpret_program

SMALL = AllocationSizes(slots=2, block=1)


def walked(graph: Graph, walks: WalkOptions, link: Link = interpret_program) -> tuple[str, NativeWalker]:
    model = native_model(graph.as_problem(GraphEvaluator(graph)), graph, link(for_walks(graph)))
    walker = NativeWalker(model, Options(threads=1), walks)
    return walker.run(), walker


def walked_by_reference(graph: Graph, walks: WalkOptions) -> tuple[str, Walker]:
    walker = Walker(graph.as_problem(GraphEvaluator(graph)), Options(), walks)
    return walker.run(), walker


Walked = Callable[[Graph, WalkOptions], tuple[str, Runner]]
both_engines = pytest.mark.parametrize("walked", [walked, walked_by_reference])


def counted(
    counters: Counters, walks: WalkOptions, limits: Limits | None = None, sizes: AllocationSizes = SIZES, **options: Any
) -> tuple[str, NativeWalker]:
    settings = Options(limits or Limits(), **options)
    walker = NativeWalker(
        native_model(counters.as_problem(), counters, compile_program(for_walks(counters))), settings, walks, sizes
    )
    return walker.run(), walker


def statistics_of(walker: NativeWalker) -> tuple[object, ...]:
    found = walker.statistics
    return found.distinct, found.generated, found.depth, found.actions


def test_walks_without_findings_report_statistics() -> None:
    ended, walker = walked(grid(4), WalkOptions(200, 10))
    assert ended.reason is StopReason.WALKS
    # Each walk visits seven states from corner to corner.
    assert walker.statistics.distinct == 16
    assert walker.statistics.generated == 200 * 7
    assert walker.statistics.depth == 7
    assert walker.statistics.actions.total() == 200 * 6
    assert walker.findings == []


def test_walk_respects_step_limit() -> None:
    _, walker = walked(grid(4), WalkOptions(50, 3))
    assert (walker.statistics.depth, walker.statistics.generated) == (4, 50 * 4)


@both_engines
def test_steps_of_one_action_are_equally_likely(walked: Walked) -> None:
    # Only the fourth edge leads to a "run" step.
    fork = Graph([Node((Edge(1), Edge(2), Edge(3), Edge(4))), Node(), Node(), Node(), Node((Edge(1, "run"),))])
    _, walker = walked(fork, WalkOptions(4000, 2))
    assert 900 < walker.statistics.actions["run"] < 1100


@pytest.mark.slow
@both_engines
def test_numerous_steps_do_not_crowd_out_rare_ones(walked: Walked) -> None:
    crowd = Graph([Node((*map(Edge, range(1, 51)), Edge(51, "run"))), *[Node()] * 51])
    _, walker = walked(crowd, WalkOptions(4000, 1))
    # A uniform choice gives 1 in 51; per-walk weights give 1 in 11.
    assert 280 < walker.statistics.actions["run"] < 440


@pytest.mark.slow
@both_engines
def test_action_weights_vary_per_walk(walked: Walked) -> None:
    ring = Graph([Node((Edge(1), Edge(1, "run"))), Node((Edge(0), Edge(0, "run")))])
    shares = [walked(ring, WalkOptions(1, 200, seed))[1].statistics.actions["go"] / 200 for seed in range(40)]
    # Single walks are biased by up to 128 times, but the average is not.
    assert min(shares) < 0.1
    assert max(shares) > 0.9
    assert 0.3 < sum(shares) / 40 < 0.7


@both_engines
@pytest.mark.parametrize("asks", [False, True])
def test_stuttering_steps_are_skipped(walked: Walked, asks: bool) -> None:
    nodes = [Node((*[Edge(n)] * 50, Edge(n + 1, "run")), asks=asks) for n in range(20)]
    _, walker = walked(Graph([*nodes, Node((Edge(20),))]), WalkOptions(10, 100))
    assert (walker.statistics.depth, walker.statistics.generated) == (21, 10 * 21)
    assert walker.statistics.actions == {"run": 10 * 20}


@both_engines
def test_every_successor_is_checked(walked: Walked) -> None:
    graph = Graph([Node((*map(Edge, range(1, 51)),)), *[Node()] * 49, Node(broken=1)])
    _, walker = walked(graph, WalkOptions(1, 1))
    (finding,) = walker.findings
    assert (finding.path, finding.after) == ((state_of(0),), state_of(50))


def test_interpreted_and_compiled_walks_agree() -> None:
    runs = [walked(grid(9), WalkOptions(40, 30, 7), link=link)[1] for link in (interpret_program, compile_program)]
    assert statistics_of(runs[0]) == statistics_of(runs[1])
    assert statistics_of(runs[0]) != statistics_of(walked(grid(9), WalkOptions(40, 30, 8))[1])


@pytest.mark.parametrize("bad", [-1, 0x4321, 0x1111])
def test_walks_are_independent_of_thread_count(bad: int) -> None:
    runs = [counted(Counters(4, 9, bad), WalkOptions(3000, 40), threads=n, sizes=SMALL) for n in (1, 2, 4)]
    assert [(ended, statistics_of(walker), walker.findings) for ended, walker in runs] == [
        (runs[0][0], statistics_of(runs[0][1]), runs[0][1].findings)
    ] * 3
    assert (runs[0][1].findings == []) == (bad == -1)


def test_violating_walk_is_a_valid_path() -> None:
    ended, walker = walked(grid(5, broken=1), WalkOptions(10, 20))
    assert ended == ""
    (finding,) = walker.findings
    assert (finding.kind, finding.name, finding.after) == ("invariant", "i0", state_of(24))
    path = [*(state.shared[0] for state in finding.path or ()), 24]
    assert (path[0], path[-1], len(path)) == (0, 24, 9)
    assert all(b - a in (1, 5) for a, b in pairwise(path))


def test_loops_are_erased_from_path() -> None:
    graph = Graph([Node((Edge(1), Edge(2))), Node((Edge(0),)), Node(broken=1)])
    _, walker = walked(graph, WalkOptions(100, 50))
    (finding,) = walker.findings
    assert (finding.path, finding.after) == ((state_of(0),), state_of(2))


@pytest.mark.parametrize(
    ("node", "sort", "name"),
    [
        (Node((Edge(0, kind="assertion"),)), "assertion", "assertion"),
        (Node((Edge(0, "run", "error"),)), "error", "run"),
        (Node((Edge(0, broken=2),)), "step invariant", "s1"),
        (Node((Edge(0, error=True),)), "error", "s1"),
        (Node(error=True), "error", "i2"),
        (Node(broken=4), "invariant", "i2"),
    ],
)
@pytest.mark.parametrize("asks", [False, True])
def test_every_kind_of_finding_is_reported(node: Node, sort: str, name: str, asks: bool) -> None:
    ended, walker = walked(Graph([Node((Edge(1),), asks=asks), node]), WalkOptions(10, 20))
    assert ended == ""
    (finding,) = walker.findings
    assert (finding.kind, finding.name) == (sort, name)
    assert (finding.path or ())[0] == state_of(0)


def test_stuttering_step_can_violate_step_invariant() -> None:
    # With the SAME flag, the entry's state must be ignored.
    expected = {"TAG": (0, SAME | 2 << STEPS_AT), "TARGET": (1, 2)}
    _, walker = walked(
        Graph([Node((Edge(1),)), Node((Edge(1, broken=2),)), Node()], overrides=expected), WalkOptions(10, 20)
    )
    (finding,) = walker.findings
    assert (finding.kind, finding.name) == ("step invariant", "s1")
    assert (finding.before, finding.after) == (state_of(1), state_of(1))
    assert walker.statistics.distinct == 2


def test_initial_state_is_checked() -> None:
    _, walker = walked(Graph([Node(broken=1)]), WalkOptions(10, 20))
    (finding,) = walker.findings
    assert (finding.before, finding.path, finding.after) == (None, (), state_of(0))


def test_walks_stay_within_the_constraints() -> None:
    graph = Graph([Node((Edge(1), Edge(2), Edge(0))), Node(within=False, broken=1), Node((Edge(1),))])
    _, walker = walked(graph, WalkOptions(50, 20))
    assert walker.findings == []
    assert walker.statistics.distinct == 2


LIMITED: list[tuple[Limits, str]] = [
    (Limits(states=100), Stop.at_states(100)),
    (Limits(seconds=0.1), Stop.at_time(0.1)),
    (Limits(memory=2**20), Stop.at_memory(2**20)),
]


@pytest.mark.parametrize(("limits", "reason"), LIMITED)
def test_a_limit_ends_the_walks(limits: Limits, reason: str) -> None:
    ended, walker = counted(Counters(15, 15), WalkOptions(10**12, 200), limits, threads=2)
    assert ended == reason
    assert limits.states is None or walker.statistics.distinct == limits.states


def test_interrupt_preserves_statistics() -> None:
    def interrupt(statistics: Statistics) -> None:
        if statistics.generated > 1000:
            raise KeyboardInterrupt

    ended, walker = counted(Counters(15, 15), WalkOptions(10**12), threads=1, progress=interrupt)
    assert ended == INTERRUPTED
    assert walker.statistics.generated > 1000


def test_finding_survives_cancelled_second_pass() -> None:
    def random_walks(*given: Any) -> RandomWalks:
        if given[5] == 1:
            raise LimitExceeded(Stop.at_time(1))
        return RandomWalks(*given)

    counters = Counters(4, 9, 0x4321)
    model = native_model(counters.as_problem(), counters, compile_program(for_walks(counters)))
    walker = NativeWalker(model, Options(threads=2), WalkOptions(3000, 40), task=random_walks)
    ended = walker.run()
    assert ended.reason is StopReason.TIME
    (finding,) = walker.findings
    assert finding.path


def test_finding_survives_timeout_of_other_threads(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    def run_cancellable(*given: Any) -> None:
        cancellation.run_cancellable(*given)
        raise LimitExceeded(Stop.at_time(1))

    monkeypatch.setattr("quorate.checker.engines.native.walks.simulation.run_cancellable", run_cancellable)
    ended, walker = walked(grid(5, broken=1), WalkOptions(10, 20))
    assert ended.reason is StopReason.TIME
    assert [finding.name for finding in walker.findings] == ["i0"]


def test_cross_check_detects_wrong_code() -> None:
    with pytest.raises(SelfCheckFailed):
        walked(Graph([Node((Edge(0),)), Node()], overrides={"TARGET": (1, 0)}), WalkOptions(5, 5))
    with pytest.raises(SelfCheckFailed, match="none"):
        walked(Graph([Node((Edge(0),))], overrides={"TAG": (2, 0)}), WalkOptions(5, 5))


def test_undecided_state_requests_fallback() -> None:
    with pytest.raises(FallbackRequired):
        walked(Graph([Node((Edge(1),)), Node(unsure=True)]), WalkOptions(5, 5))
