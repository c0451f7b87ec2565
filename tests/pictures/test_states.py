"""Drawing and merging of state graphs."""

from __future__ import annotations

from collections import Counter
from functools import cache
from itertools import combinations
from typing import Annotated, Any
from xml.etree import ElementTree

import networkx
import pytest

from quorate.checker.core import state_graph
from quorate.checker.plots.fields import flatten_state
from quorate.checker.plots.layers import Arrow, Box, LayeredLayout
from quorate.checker.plots.states import StateGraph
from quorate.models.classic.die_hard import DieHard
from quorate.models.language import ModelError, Protocol, Range, action, shared
from quorate.models.toys import ToyPaxos
from quorate.models.two_phase_commit import TwoPhaseCommit

from ..support.penned import Penned
from ..zoo.properties import Broken, Stumbling


class Asserting(Protocol):
    """An assertion fails in the last state."""

    n: Annotated[int, Range(0, 2)] = shared(0)

    @action
    def count(self) -> None:
        assert self.n < 2
        self.n += 1


SVG = "{http://www.w3.org/2000/svg}"


@cache
def graph_of(model: type[Protocol]) -> StateGraph:
    return state_graph(model(), (), 2000)


def render(graph: StateGraph) -> ElementTree.Element:
    return ElementTree.fromstring(graph.export("svg"))


def find_texts(picture: ElementTree.Element, mark: str) -> list[str]:
    """Return the text of each SVG group with the given class."""
    groups = (group for group in picture.iter(f"{SVG}g") if mark in group.get("class", "").split())
    return ["\n".join(text.text or "" for text in group.iter(f"{SVG}text")) for group in groups]


def test_diagram_marks_initial_and_violating_states() -> None:
    picture = render(graph_of(DieHard))
    assert len(find_texts(picture, "state")) == 16
    [start] = find_texts(picture, "initial")
    assert start.startswith("initial\nbig 0\nsmall 0")
    assert [text.splitlines()[:3] for text in find_texts(picture, "violated")] == [
        ["violates not_solved", "big 4", "small 3"],
        ["violates not_solved", "big 4", "small 0"],
    ]


def test_thick_arrows_lead_to_the_nearest_violation() -> None:
    way = find_texts(render(graph_of(DieHard)), "way")
    assert way == ["fill_big", "big_to_small", "empty_small", "big_to_small", "fill_big", "big_to_small"]


def test_self_loops_are_listed_in_the_node() -> None:
    [start] = find_texts(render(graph_of(DieHard)), "initial")
    assert start.partition("↻ ")[2].split() == ["empty_small,", "empty_big,", "small_to_big,", "big_to_small"]


def test_a_state_in_which_an_assertion_fails_is_marked() -> None:
    found = find_texts(render(graph_of(Asserting)), "violated")
    assert [text.splitlines()[0] for text in found] == ["violates an assertion in count"]


def test_a_violated_step_is_marked() -> None:
    graph = graph_of(Broken)
    assert "not_to_start" in {name for _, _, data in graph.edges(data=True) for name in data["violates"]}
    assert any("violates not_to_start" in text for text in find_texts(render(graph), "step"))


@pytest.mark.parametrize(
    ("model", "names"), [(DieHard, ["small"]), (ToyPaxos, ["decided"]), (TwoPhaseCommit, ["local", "decision"])]
)
def test_merging_preserves_transitions(model: Any, names: list[str]) -> None:
    graph = graph_of(model)
    values = {node: flatten_state(data["state"]) for node, data in graph.nodes(data=True)}
    group = {node: repr([value for field, value in had.items() if field.name in names]) for node, had in values.items()}
    merged, groups = graph.merged(*names), list(dict.fromkeys(group.values()))
    assert [data["states"] for _, data in merged.nodes(data=True)] == [*Counter(group.values()).values()]
    assert Counter({(a, b, d["action"]): d["steps"] for a, b, d in merged.edges(data=True)}) == Counter(
        (groups.index(group[a]), groups.index(group[b]), d["action"]) for a, b, d in graph.edges(data=True)
    )


def test_merged_node_counts_its_violations() -> None:
    merged = graph_of(DieHard).merged("small")
    assert {data["label"]: data["violates"] for _, data in merged.nodes(data=True)} == {
        "small 0": {"not_solved": 1},
        "small 1": {},
        "small 2": {},
        "small 3": {"not_solved": 1},
    }


def test_highlighted_path_in_a_merged_graph_is_a_real_run() -> None:
    # The merged graph has a shorter path, from `small 0` to `small 3`, that is not a real run.
    merged = graph_of(DieHard).merged("small")
    small = {node: data["label"].removeprefix("small ") for node, data in merged.nodes(data=True)}
    assert sorted(small[a] + small[b] for a, b in merged.graph["way"]) == ["00", "02", "03", "22", "23", "30"]
    assert "violates not_solved in 1" in find_texts(render(merged), "violated")[0]


def test_count_ignores_process_identities() -> None:
    merged = graph_of(ToyPaxos).merged("proposed", count=True)
    labels = [data["label"] for _, data in merged.nodes(data=True)]
    assert labels == ["2 × False", "1 × False\n1 × True", "2 × True"]  # noqa: RUF001  # as it is drawn
    assert sum(data["states"] for _, data in merged.nodes(data=True)) == len(graph_of(ToyPaxos))


@pytest.mark.parametrize("name", ["decided", "proposers.decided"])
def test_field_name_may_be_qualified(name: str) -> None:
    assert len(graph_of(ToyPaxos).merged(name)) == 4


def test_unknown_field_gets_a_suggestion() -> None:
    with pytest.raises(ModelError, match=r"unknown-field\].*ToyPaxos.*decide") as caught:
        graph_of(ToyPaxos).merged("decide")
    assert "decided" in caught.value.instead


def test_oversized_graph_suggests_merging() -> None:
    with pytest.raises(ModelError, match=r"too-many-to-draw\].*ToyPaxos.*1,386") as caught:
        graph_of(ToyPaxos).export("svg")
    assert "decided (4 nodes)" in caught.value.instead
    assert "ToyPaxos has 1,386 states" in graph_of(ToyPaxos)._repr_html_()


def test_model_text_is_escaped() -> None:
    hostile = "</text></svg><script>alert(1)</script>\x1b"
    graph = StateGraph(model=hostile, bounds=hostile)
    state = {"shared": {"name": hostile}, "processes": {}, "network": {"messages": []}, "faults": []}
    for node in (0, 1):
        graph.add_node(node, initial=not node, violates=[hostile], state={**state, "shared": {hostile: node}})
    graph.add_edge(0, 1, action=hostile, step=hostile, violates=[hostile])
    picture = render(graph)
    assert {element.tag for element in picture.iter()} <= {
        f"{SVG}{tag}" for tag in ("svg", "title", "style", "g", "rect", "path", "text")
    }
    assert any("<script>alert(1)" in text for text in find_texts(picture, "step"))
    assert "<script" not in graph._repr_html_()
    assert networkx.parse_graphml(graph.export("graphml")).number_of_edges() == 1


def test_dot_and_graphml_preserve_the_graph() -> None:
    graph = graph_of(TwoPhaseCommit).merged("decision")
    read = networkx.parse_graphml(graph.export("graphml"), force_multigraph=True)
    assert [data["label"] for _, data in read.nodes(data=True)] == [data["label"] for _, data in graph.nodes(data=True)]
    assert read.number_of_edges() == graph.number_of_edges()
    assert graph.export("dot").count(" -> ") == len({(a, b) for a, b in graph.edges() if a != b})


def test_part_of_a_graph_can_be_drawn() -> None:
    part = graph_of(DieHard).subgraph([3, 7, 11]).copy()
    assert len(find_texts(render(part), "state")) == 3


def test_constraint_excludes_states() -> None:
    assert len(state_graph(Penned(), (), 10)) == 1


def test_model_error_is_reported() -> None:
    with pytest.raises(ModelError, match="raised"):
        state_graph(Stumbling(), (), 100)


def test_layout_has_no_overlaps() -> None:
    boxes = [Box(60 + 10 * number, 20) for number in range(7)]
    arrows = [Arrow(a, b, Box(50, 20)) for a, b in combinations(range(7), 2)] + [Arrow(6, 0, Box(50, 20))]
    layout = LayeredLayout(
        boxes, [0, 1, 1, 1, 2, 2, 2], [a for a in arrows if (a.start, a.end) not in {(0, 4), (0, 5), (0, 6)}]
    )
    for one, other in combinations(layout.items, 2):
        beside = abs(one.x - other.x) >= (one.box.width + other.box.width) / 2
        assert beside or one.row[1] < other.row[0] or other.row[1] < one.row[0]
    assert all(
        item.x - item.box.width / 2 >= 0 and item.x + item.box.width / 2 <= layout.width for item in layout.items
    )


def test_layout_removes_avoidable_crossings() -> None:
    chains = [Arrow(0, 1, Box(9, 9)), Arrow(0, 2, Box(9, 9)), Arrow(1, 4, Box(9, 9)), Arrow(2, 3, Box(9, 9))]
    layout = LayeredLayout([Box(20, 20)] * 5, [0, 1, 1, 2, 2], chains)
    assert (layout.items[1].x < layout.items[2].x) == (layout.items[4].x < layout.items[3].x)


def test_the_only_field_of_a_process_is_named_unless_the_caption_names_it():
    graph = graph_of(ToyPaxos)
    assert graph.merged("proposed").nodes[0]["label"].splitlines()[0] == "proposers[0] False"
    assert "proposers[0] proposed False" in graph.merged("proposed", "network").nodes[0]["label"].splitlines()
