"""Searches of toy models on both engines, and generated graphs for them."""

from __future__ import annotations

from dataclasses import replace
from typing import Any

from hypothesis import strategies as st

from quorate.checker.core import (
    Limits,
    Options,
)
from quorate.checker.engines.native.base.memory import SIZES, AllocationSizes
from quorate.checker.engines.native.explorer import NativeExplorer

from ..engine_toys import (
    Counters,
    Edge,
    Graph,
    GraphEvaluator,
    Link,
    Node,
    explore_by_reference,
    native_model,
)
from ..linking import compile_program

SMALL = AllocationSizes(slots=2, block=1)


def explore(
    graph: Graph,
    limits: Limits | None = None,
    link: Link = compile_program,
    sizes: AllocationSizes = SIZES,
    **options: Any,
) -> tuple[str, NativeExplorer, GraphEvaluator]:
    evaluator = GraphEvaluator(graph)
    settings = Options(limits or Limits(), **{"threads": 1, **options})
    explorer = NativeExplorer(native_model(graph.as_problem(evaluator), graph, link(graph)), settings, sizes)
    return explorer.run(), explorer, evaluator


def explorer_of(
    counters: Counters,
    limits: Limits | None = None,
    link: Link = compile_program,
    sizes: AllocationSizes = SIZES,
    **options: Any,
) -> NativeExplorer:
    settings = Options(limits or Limits(), **{"threads": 1, **options})
    return NativeExplorer(native_model(counters.as_problem(), counters, link(counters)), settings, sizes)


def counted(counters: Counters, limits: Limits | None = None, **options: Any) -> tuple[str, NativeExplorer]:
    explorer = explorer_of(counters, limits, **options)
    return explorer.run(), explorer


def assert_same(
    graph: Graph, limits: Limits | None = None, native: dict[str, Any] | None = None, **options: Any
) -> None:
    """Assert that both engines give the same stop reason, statistics, findings and paths."""
    ended, reference, evaluator = explore_by_reference(graph, limits, **options)
    also, explorer, judged = explore(graph, limits, **options, **(native or {}))
    assert also == ended
    for figure in ("distinct", "generated", "depth", "complete", "cut", "actions"):
        assert getattr(explorer.statistics, figure) == getattr(reference.statistics, figure), figure
    assert [_plain(f) for f in explorer.findings] == [_plain(f) for f in reference.findings]
    if explorer.statistics.complete:
        assert judged.unseen == evaluator.unseen


def _plain(finding: Any) -> tuple[object, ...]:
    return finding.kind, finding.name, finding.path, finding.before, finding.after, type(finding.cause)


@st.composite
def graphs(draw: st.DrawFn, events: bool = False, asks: bool = False) -> Graph:
    size = draw(st.integers(1, 25))
    some = st.sampled_from([0] * 12 + [1, 2, 3]) if events else st.just(0)
    rarely = st.sampled_from([False] * 30 + [True]) if events else st.just(False)
    kinds = ["state"] * 8 + (["assertion", "error"] if events else [])
    steps = st.builds(
        Edge,
        st.integers(0, size - 1),
        st.sampled_from(("go", "run")),
        st.sampled_from(kinds),
        some,
        rarely,
    )
    cuts = st.builds(Edge, st.just(0), st.sampled_from(("top", "side")), st.just("cut"))
    nodes = st.builds(
        Node,
        st.lists(st.one_of(steps, steps, steps, cuts), max_size=5).map(tuple),
        st.sampled_from((True, True, True, False)),
        some,
        rarely,
        st.sampled_from((0, 0, 0, 1, 2)),
        st.booleans() if asks else st.just(False),
    )
    found = draw(st.lists(nodes, min_size=size, max_size=size))
    start = draw(st.lists(st.integers(0, size - 1), min_size=1, max_size=3))
    canonical = draw(_canonical(size))
    first = canonical[start[0]] if canonical else start[0]
    found[first] = replace(found[first], within=True)  # guarantee an initial state
    return Graph(found, start, canonical, draw(st.integers(1, 3)))


@st.composite
def _canonical(draw: st.DrawFn, size: int) -> list[int]:
    """Draw [] for no symmetry, or a representative with an equal or lower index for each node."""
    if draw(st.booleans()):
        return []
    found: list[int] = []
    for n in range(size):
        below = [i for i in found if found[i] == i]
        found.append(draw(st.sampled_from([n, n, *below])))
    return found
